package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A topic, or several of them for reading. The messages of one node in one topic are delivered in
 * the order of their publication. It is immutable, and any thread may use it.
 *
 * <pre>{@code
 * peer.topic("stock.eu").publish(bytes);
 * peer.topic("stock.*").subscriber("shop").consume(m -> apply(m.origin().name(), m.bytes()));
 * }</pre>
 */
public final class Topic {

  private static final String NAME = "(?=[^,]{1,128}(,|$))[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*";
  private static final Pattern SINGLE = Pattern.compile(NAME);
  private static final Pattern PATTERN = Pattern.compile("\\*|" + NAME + "(\\.\\*)?");
  private static final Duration MAX_LINGER = Duration.ofHours(1);

  private final PeerClient client;
  private final String patterns;
  private final boolean isSingle;
  private final Wait wait;
  private final boolean withStrangers;
  private final Signers signers;
  private final Duration linger;
  private final List<Accept> accepted;

  Topic(PeerClient client, String patterns, Wait wait, boolean withStrangers) {
    this(client, patterns, wait, withStrangers, Signers.ANY, Duration.ZERO, List.of());
  }

  private Topic(
      PeerClient client,
      String patterns,
      Wait wait,
      boolean withStrangers,
      Signers signers,
      Duration linger,
      List<Accept> accepted) {
    this.client = client;
    this.patterns = requirePatterns(patterns);
    this.isSingle = SINGLE.matcher(this.patterns).matches();
    this.wait = wait;
    this.withStrangers = withStrangers;
    this.signers = signers;
    this.linger = linger;
    this.accepted = accepted;
  }

  static boolean isName(String text) {
    return SINGLE.matcher(text).matches();
  }

  private static String requirePatterns(String patterns) {
    List<String> all = Stream.of(patterns.split(",", -1)).map(String::strip).toList();
    if (!all.stream().allMatch(PATTERN.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "topic: '%s' (expected: up to 128 ASCII letters, digits, '_' and '-' with single dots between words, a prefix such as stock.*, or several of these with commas)"
              .formatted(patterns));
    }
    return String.join(",", all);
  }

  /** Publishes a payload without headers; see {@link #publish(OutgoingMessage)}. */
  public CompletionStage<PublishReceipt> publish(byte[] payload) {
    return publish(OutgoingMessage.of(payload));
  }

  /** Publishes a text in UTF-8; see {@link #publish(OutgoingMessage)}. */
  public CompletionStage<PublishReceipt> publish(String text) {
    return publish(OutgoingMessage.of(text));
  }

  /**
   * Publishes a message after those of this client's earlier calls. Equal payloads are separate
   * messages, and the client's retries never make a second one. Blocks while 64 MiB wait for the
   * node, unless hardly any of them belong to this topic.
   *
   * @return completes when the node has the message on its disk. If it fails, so do the messages of
   *     this topic that were waiting behind it: check {@link PeerException#isNotSent} before you
   *     discard one. After a {@linkplain PeerException#isTemporary temporary} failure the outcome
   *     is unknown
   * @throws IllegalStateException if this is a pattern or several topics
   */
  public CompletionStage<PublishReceipt> publish(OutgoingMessage message) {
    return client.publish(requireSingle(), Objects.requireNonNull(message), wait, linger);
  }

  private String requireSingle() {
    if (!isSingle) {
      throw new IllegalStateException("cannot publish in '" + patterns + "': name one topic");
    }
    return patterns;
  }

  /**
   * Returns this topic with a time for which its messages gather in memory, so that they share an
   * envelope. Do not wait for one receipt before you publish the next message. A full batch, a
   * message of this topic without a linger time, {@link #flush} and closing the client send them at
   * once.
   *
   * @param time from zero, which is the default, to one hour
   */
  public Topic withLinger(Duration time) {
    if (time.isNegative() || time.compareTo(MAX_LINGER) > 0) {
      throw new IllegalArgumentException("linger: " + time + " (expected: 0 to 1 hour)");
    }
    return new Topic(client, patterns, wait, withStrangers, signers, time, accepted);
  }

  /**
   * Sends the messages that this client has {@linkplain #withLinger gathered} in this topic.
   *
   * @return completes when the topic's messages that are on their way have been published, and
   *     fails if one of them does
   * @throws IllegalStateException if this is a pattern or several topics
   */
  public CompletionStage<Void> flush() {
    return client.flush(requireSingle());
  }

  /**
   * Returns this topic with a wait for other nodes before each receipt. Later messages are sent
   * meanwhile, so they may be published although they fail together with an earlier one.
   */
  public Topic withWait(Wait copies) {
    return new Topic(
        client, patterns, Objects.requireNonNull(copies), withStrangers, signers, linger, accepted);
  }

  /** Returns this topic with the messages of keys that were never allowed to publish them, too. */
  public Topic withStrangers() {
    return new Topic(client, patterns, wait, true, signers, linger, accepted);
  }

  /**
   * Returns this topic with only the messages of some origins, in place of an earlier choice. Its
   * readers fail if the node knows no member of such a name.
   *
   * @param origins 1 to 64 certified names of members, or full IDs
   */
  public Topic fromOrigins(String... origins) {
    return new Topic(
        client, patterns, wait, withStrangers, signers.from(origins), linger, accepted);
  }

  /** Returns this topic with only the messages whose key was valid when they reached the node. */
  public Topic validKeysOnly() {
    return new Topic(
        client, patterns, wait, withStrangers, signers.withValidKeys(), linger, accepted);
  }

  /** Returns this topic with readers that accept these, in place of an earlier choice. */
  public Topic accepting(Accept... kinds) {
    return new Topic(client, patterns, wait, withStrangers, signers, linger, List.of(kinds));
  }

  NodeCalls.Query selectedBy(NodeCalls.Query query) {
    return query
        .reading(signers.addedTo(patterns), withStrangers)
        .with(query.terms().alsoAccepting(accepted.toArray(Accept[]::new)));
  }

  /**
   * Returns a subscriber whose cursor the node keeps. It keeps its topics and filters until {@link
   * TopicSubscriber#changeTopics} changes them.
   *
   * @param name as for {@link Peer#subscriber}
   */
  public TopicSubscriber subscriber(String name) {
    return new TopicSubscriber(client.subscriber(name).topics(this));
  }

  /**
   * Returns the messages after a cursor that the application keeps, and then each new one, like
   * {@link Peer#deliveriesAfter}. It includes those whose {@linkplain Message#order order} is not
   * {@code NEXT}, but expired and retired ones only if it {@linkplain #accepting accepts} them.
   *
   * @param position that of the last message that the application has handled; 0 for the oldest
   */
  public Flow.Publisher<Message> messagesAfter(long position) {
    return messagesAfter(position, gap -> {});
  }

  /**
   * Returns the same messages, and reports a gap without waiting for the next one.
   *
   * @param onGap gets a gap that no message follows yet. The next message has it too
   */
  public Flow.Publisher<Message> messagesAfter(
      long position, java.util.function.Consumer<? super Gap> onGap) {
    NodeCalls.Query query =
        new NodeCalls.Query(
            Optional.empty(), PeerClient.requireCursor(position), "", 0, Duration.ZERO);
    Flow.Publisher<Delivery> deliveries =
        client.publisher(selectedBy(query), Objects.requireNonNull(onGap));
    return subscriber ->
        deliveries.subscribe(new Unwrapping(Objects.requireNonNull(subscriber), onGap));
  }

  /** Also drops the messages that have expired since the node sent them. */
  private final class Unwrapping implements Flow.Subscriber<Delivery> {

    private final Flow.Subscriber<? super Message> target;
    private final java.util.function.Consumer<? super Gap> onGap;
    private Flow.@Nullable Subscription subscription;

    Unwrapping(
        Flow.Subscriber<? super Message> target, java.util.function.Consumer<? super Gap> onGap) {
      this.target = target;
      this.onGap = onGap;
    }

    @Override
    public void onSubscribe(Flow.Subscription opened) {
      subscription = opened;
      target.onSubscribe(opened);
    }

    @Override
    public void onNext(Delivery delivery) {
      Message message = delivery.message().orElseThrow();
      if (message.isExpired() && !accepted.contains(Accept.EXPIRED)) {
        message.gap().ifPresent(onGap);
        Objects.requireNonNull(subscription).request(1);
      } else {
        target.onNext(message);
      }
    }

    @Override
    public void onError(Throwable failure) {
      target.onError(failure);
    }

    @Override
    public void onComplete() {
      target.onComplete();
    }
  }
}
