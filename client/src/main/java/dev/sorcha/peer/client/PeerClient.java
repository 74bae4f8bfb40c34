package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.Trust;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Client of a running node. Any thread may use it, and one client serves a whole application.
 *
 * <pre>{@code
 * try (PeerClient peer = PeerClient.builder().dataFolder(Path.of("peer-data")).build()) {
 *   Receipt receipt = peer.submit(bytes).toCompletableFuture().join();
 * }
 * }</pre>
 *
 * <p>While the node is away or overloaded, the client tries again. Every refusal is a {@link
 * PeerException} with a class of its own. Callbacks run on threads of the client. They may wait for
 * other receipts, or close the client.
 */
public final class PeerClient implements Peer {

  /** The time for the work that is under way when a client or a consumer closes. */
  static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private static final Pattern TRACE_CONTEXT = Pattern.compile("[!-~]{55,512}");

  private final NodeCalls calls;
  private final Retrier retrier;
  private final SubmissionBatcher submissions;
  private final PublishBatcher publications;
  private final Map<String, NamedSubscriber> subscribers = new ConcurrentHashMap<>();
  private final Map<AcknowledgerKey, Acknowledger> acknowledgers = new ConcurrentHashMap<>();
  private final Set<DeliverySubscription> subscriptions = ConcurrentHashMap.newKeySet();
  private final Set<RunningConsumer> consumers = ConcurrentHashMap.newKeySet();
  private final Set<PollingConsumer> pollers = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closed = new AtomicBoolean();

  private record AcknowledgerKey(String name, boolean shared) {}

  PeerClient(NodeCalls calls, Retrier retrier) {
    this.calls = calls;
    this.retrier = retrier;
    this.submissions = new SubmissionBatcher(calls, retrier);
    this.publications = new PublishBatcher(calls, retrier);
  }

  /** Returns a builder. It needs an address and a token, or the node's data folder. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public CompletionStage<Receipt> submit(byte[] transaction) {
    return submit(transaction, Wait.none());
  }

  @Override
  public CompletionStage<Receipt> submit(byte[] transaction, Wait wait) {
    return submit(transaction, wait, "");
  }

  @Override
  public CompletionStage<Receipt> submit(byte[] transaction, Wait wait, String traceparent) {
    // W3C Trace Context says to ignore an invalid value.
    return submissions.submit(
        transaction, wait, TRACE_CONTEXT.matcher(traceparent).matches() ? traceparent : "");
  }

  @Override
  public CompletionStage<Optional<byte[]>> find(String hash) {
    return retrier.retried(() -> emptyIfNotFound(calls.find(hash)));
  }

  @Override
  public CompletionStage<Optional<TransactionStatus>> status(String hash) {
    return retrier.retried(() -> emptyIfNotFound(calls.status(hash)));
  }

  private static <T> CompletableFuture<Optional<T>> emptyIfNotFound(CompletableFuture<T> call) {
    return call.handle((value, failure) -> {
      if (failure == null) {
        return Optional.of(value);
      }
      PeerException refusal = Api.refusal(failure);
      if (refusal instanceof PeerException.NotFound) {
        return Optional.empty();
      }
      throw refusal;
    });
  }

  @Override
  public Flow.Publisher<Delivery> deliveriesAfter(long cursor) {
    return publisher(cursor, "");
  }

  @Override
  public Flow.Publisher<Delivery> deliveriesAfter(long cursor, String hash) {
    if (!hash.matches("[0-9a-fA-F]{64}")) {
      throw new IllegalArgumentException("hash: '" + hash + "' (expected: 64 hex digits)");
    }
    return publisher(cursor, hash);
  }

  @Override
  public Flow.Publisher<Delivery> deliveriesWithEnvelopesAfter(long cursor) {
    return publisher(
        queryAfter(cursor, "").with(NodeCalls.Terms.DEFAULT.withEnvelopes(true)), gap -> {});
  }

  @Override
  public Consumer validate(
      Validator validator, java.util.function.Consumer<? super Throwable> onFatalError) {
    return start(
        new RunningValidator(
            calls, Objects.requireNonNull(validator), Objects.requireNonNull(onFatalError)));
  }

  @Override
  public NamedSubscriber subscriber(String name) {
    return subscribers.computeIfAbsent(requireName(name), it -> new NamedSubscriber(this, it));
  }

  @Override
  public Topic topic(String patterns) {
    return new Topic(this, patterns, Wait.none(), false);
  }

  @Override
  public CompletionStage<List<TopicStatistics>> topics() {
    return retrier.retried(calls::topics);
  }

  @Override
  public CompletionStage<TopicPage> topics(String patterns, String after, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: at least 1)");
    }
    return retrier.retried(() -> calls.topicPage(patterns, after, limit));
  }

  @Override
  public Values values(String topic) {
    return new Values(this, calls, retrier, topic, "");
  }

  @Override
  public Values values(String topic, String origin) {
    return new Values(this, calls, retrier, topic, Signers.requireOrigin(origin));
  }

  CompletionStage<PublishReceipt> publish(
      String topic, OutgoingMessage message, Wait wait, Duration linger) {
    return publications.publish(topic, message, wait, linger);
  }

  CompletionStage<Void> flush(String topic) {
    return retrier.unobserved().covering(topic, publications.flush(topic));
  }

  CompletionStage<Void> reject(String name, long position, String reason, boolean countsExcess) {
    return retrier.retried(
        () -> calls.reject(name, position, reason, countsExcess).thenRun(() -> {}));
  }

  CompletionStage<Void> countExpired(String name, long position) {
    return retrier.retried(() -> calls.countExpired(name, position).thenRun(() -> {}));
  }

  @Override
  public CompletionStage<List<SubscriberStatus>> subscribers() {
    return retrier.retried(calls::subscribers);
  }

  @Override
  public CompletionStage<Void> removeSubscriber(String name) {
    String valid = requireName(name);
    return retrier.retried(() -> calls.removeSubscriber(valid).thenRun(() -> {}));
  }

  @Override
  public CompletionStage<Optional<RemovedSubscriber>> removeSubscriberWithReport(String name) {
    String valid = requireName(name);
    return retrier.retried(() -> calls.removeSubscriberWithReport(valid));
  }

  @Override
  public CompletionStage<List<DeadLetterEntry>> deadLetters(long after) {
    return retrier.retried(() -> calls.deadLetters(after));
  }

  @Override
  public CompletionStage<Boolean> retryDeadLetter(String hash) {
    return retrier.retried(() -> calls.retryDeadLetter(hash));
  }

  @Override
  public CompletionStage<Boolean> discardDeadLetter(String hash) {
    return retrier.retried(() -> calls.discardDeadLetter(hash));
  }

  @Override
  public CompletionStage<Health> health() {
    return retrier.once(calls::health);
  }

  CompletionStage<Void> judge(String hash, Verdict verdict) {
    return retrier.retried(() -> calls.judge(hash, verdict).thenRun(() -> {}));
  }

  CompletableFuture<?> release(String name, long sequence, Duration delay) {
    return retrier.once(() -> calls.release(name, sequence, delay));
  }

  CompletableFuture<Boolean> extend(String name, long sequence) {
    return retrier.once(() -> calls.extend(name, sequence));
  }

  CompletionStage<Void> changeTopics(String name, String topics, boolean withStrangers) {
    CompletableFuture<Object> response =
        retrier.retried(() -> calls.changeTopics(name, topics, withStrangers));
    return response
        .<Void>handle((changed, failure) -> {
          if (failure != null
              && !(Api.refusal(failure) instanceof PeerException.NoSuchSubscriber)) {
            throw Api.refusal(failure);
          }
          return null;
        })
        .minimalCompletionStage();
  }

  CompletableFuture<Boolean> reportFailure(String name, long sequence, String error) {
    return retrier.once(() -> calls.reportFailure(name, sequence, error));
  }

  private static String requireName(String name) {
    if (!name.matches("[a-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "name: '" + name + "' (expected: 1 to 64 of a-z, 0-9, '.', '_' and '-')");
    }
    return name;
  }

  static long requireCursor(long cursor) {
    if (cursor < 0) {
      throw new IllegalArgumentException("cursor: " + cursor + " (expected: 0 or more)");
    }
    return cursor;
  }

  Acknowledger acknowledger(String name, boolean shared) {
    return acknowledgers.computeIfAbsent(
        new AcknowledgerKey(name, shared),
        key -> new Acknowledger(calls, retrier, key.name(), key.shared()));
  }

  ResumingSource source(NodeCalls.Query query) {
    return new ResumingSource(
        calls,
        query,
        sequence ->
            query
                .subscriber()
                .ifPresent(name -> acknowledger(name, query.isShared()).onRetry(sequence)));
  }

  Consumer start(RunningConsumer consumer) {
    consumers.add(consumer);
    var _ = consumer.ended().thenRun(() -> consumers.remove(consumer));
    if (closed.get()) {
      consumer.ended().complete(null);
      throw Retrier.closedError();
    }
    consumer.start();
    return consumer;
  }

  Consumer start(PollingConsumer poller) {
    pollers.add(poller);
    var _ = poller.ended().thenRun(() -> pollers.remove(poller));
    if (closed.get()) {
      poller.ended().complete(null);
      throw Retrier.closedError();
    }
    poller.start();
    return poller;
  }

  private Flow.Publisher<Delivery> publisher(long cursor, String hash) {
    return publisher(queryAfter(cursor, hash), gap -> {});
  }

  private static NodeCalls.Query queryAfter(long cursor, String hash) {
    return new NodeCalls.Query(Optional.empty(), requireCursor(cursor), hash, 0, Duration.ZERO);
  }

  /** Each subscription reads for itself. */
  Flow.Publisher<Delivery> publisher(
      NodeCalls.Query query, java.util.function.Consumer<? super Gap> onGap) {
    return subscriber -> {
      ResumingSource source = source(query);
      source.onGap(gap -> {
        onGap.accept(gap);
        source.confirm(gap);
      });
      DeliverySubscription subscription = new DeliverySubscription(source, subscriber);
      subscriptions.add(subscription);
      if (closed.get()) {
        subscription.fail(Retrier.closedError());
      }
      retrier
          .threads()
          .execute(() -> {
            try {
              subscription.run();
            } finally {
              subscriptions.remove(subscription);
            }
          });
    };
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    long deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    // An earlier interrupt must not cost the last acknowledgements.
    boolean interrupted = Thread.interrupted();
    publications.onClosing();
    consumers.forEach(RunningConsumer::stop);
    subscriptions.forEach(DeliverySubscription::complete);
    List<PollingConsumer> watches = pollers.stream().filter(ValueWatch.class::isInstance).toList();
    watches.forEach(PollingConsumer::stop);
    consumers.forEach(consumer -> consumer.close(deadlineNanos));
    watches.forEach(watch -> watch.close(deadlineNanos));
    try {
      for (DeliverySubscription subscription : subscriptions) {
        subscription.awaitHandler(deadlineNanos);
      }
      submissions.close(deadlineNanos);
      publications.close(deadlineNanos);
      for (Acknowledger acknowledger : acknowledgers.values()) {
        acknowledger.flush(deadlineNanos);
      }
    } catch (InterruptedException interruption) {
      interrupted = true;
    }
    // The last submissions may have waited for a validator of this client.
    pollers.forEach(poller -> poller.close(deadlineNanos));
    retrier.unsent().report("the client is closing");
    retrier.close();
    calls.onClientClosed();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    retrier.unobserved().requireNone();
  }

  /** Collects what a client needs. */
  public static final class Builder {

    private @Nullable URI api;
    private @Nullable String token;
    private @Nullable Path tokenFile;
    private @Nullable Path dataFolder;
    private @Nullable Path authorities;
    private Duration timeout = Retrier.DEFAULT_TIMEOUT;

    private Builder() {}

    /** Sets the address of the API, such as {@code http://127.0.0.1:5002}. */
    public Builder api(URI address) {
      this.api = address;
      return this;
    }

    /**
     * Sets the token. {@code sorcha-peer token add} makes one for an application. Surrounding white
     * space is ignored.
     */
    public Builder token(String text) {
      this.token = Access.requireToken(text);
      this.tokenFile = null;
      return this;
    }

    /**
     * Takes the token from a file instead. The client reads it again when the node refuses the
     * token, so it can be replaced while the application runs.
     */
    public Builder tokenFile(Path file) {
      this.tokenFile = file;
      this.token = null;
      return this;
    }

    /**
     * Takes address, token and certificate from the data folder of a node on this machine. The
     * client reads it again after the node was away or has refused the token. {@link #api}, {@link
     * #token} and {@link #tokenFile} override it.
     */
    public Builder dataFolder(Path folder) {
      this.dataFolder = folder;
      return this;
    }

    /**
     * Sets the certificates that may sign that of the API, in PEM. The default is those of the Java
     * runtime, and with {@link #dataFolder} the certificate that the node uses.
     */
    public Builder authorities(Path pem) {
      this.authorities = pem;
      return this;
    }

    /**
     * Sets the longest time for which a request is repeated, by default two minutes. Subscriptions
     * have no such limit.
     */
    public Builder patience(Duration longest) {
      this.timeout = longest;
      return this;
    }

    /**
     * Returns the client. It connects at the first request.
     *
     * @throws IOException if the certificates cannot be read
     * @throws IllegalStateException if address or token are missing
     */
    public PeerClient build() throws IOException {
      Path folder = dataFolder;
      URI address = api;
      String text = token;
      Path file = tokenFile == null && folder != null ? folder.resolve("api.token") : tokenFile;
      if ((address == null && folder == null) || (text == null && file == null)) {
        throw new IllegalStateException("set api and token, or dataFolder");
      }
      boolean needsFolder = address == null || (text == null && tokenFile == null);
      Access.Source source =
          () -> {
            String current = text == null ? Access.readToken(Objects.requireNonNull(file)) : text;
            if (!needsFolder) {
              return new Access(Objects.requireNonNull(address), current, Optional.empty());
            }
            Access found = Access.ofDataFolder(Objects.requireNonNull(folder), current);
            return address == null ? found : new Access(address, current, found.certificate());
          };
      Optional<SSLContext> trust =
          authorities == null ? Optional.empty() : Optional.of(Trust.authorities(authorities));
      Retrier retrier = new Retrier(timeout);
      Api http = new Api(source, trust, Api.TIMEOUT, retrier.threads());
      return new PeerClient(new HttpNodeCalls(http, retrier), retrier);
    }
  }
}
