package dev.sorcha.peer.sinks;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Subject of a JetStream stream. Each message has the hash as its ID, by which the server drops
 * repetitions within the stream's duplicate window. After a longer outage the newest messages tell
 * what is there. An item that must be stored again within the window gets a suffix after its hash.
 *
 * <p>No message may overtake one that was lost or refused. On a stream with one replica, a batch is
 * sent at once and each message names its predecessor. A replicated stream records an ID before it
 * checks that condition, and then takes the repetition of a refused message for a duplicate. There,
 * each message waits for the acknowledgement of the one before.
 */
final class NatsSink implements Sink {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration ANSWER = Duration.ofSeconds(30);

  /** The server's error code for a message that names another one than the last. */
  private static final int OTHER_LAST_MESSAGE = 10070;

  /** The server's error code for a message above the stream's {@code max_msg_size}. */
  private static final int MESSAGE_TOO_LARGE = 10054;

  /** The server's error code for an ID whose message is not replicated yet; since 2.11. */
  private static final int DUPLICATE_IN_PROGRESS = 10158;

  /** The pauses between these attempts double from 1 ms, which makes two seconds in all. */
  private static final int MAX_ATTEMPTS = 12;

  private final Connection connection;
  private final JetStream stream;
  private final String subject;
  private final StreamTails tails = new StreamTails();
  private final Optional<Written> written;

  /** Empty if this account may only publish, or no stream covered the subject. */
  private final Optional<String> streamName;

  private boolean mayReadStreamInfo = true;

  /**
   * @param properties of the NATS client, such as {@code servers}
   */
  NatsSink(String subject, Map<String, String> properties)
      throws IOException, InterruptedException {
    this.subject = subject;
    this.connection = Nats.connect(options(properties));
    this.stream = connection.jetStream();
    this.streamName = findStream();
    this.written = streamName.isPresent() ? newest(streamName.get()) : Optional.empty();
  }

  /**
   * @throws RuntimeException if the client cannot use these properties
   */
  static Options options(Map<String, String> properties) {
    Properties all = new Properties();
    all.putAll(properties);
    // A lost connection is a failure of the sink, which reports it and tries again.
    return new Options.Builder(all).noReconnect().errorListener(new ErrorListener() {}).build();
  }

  private Optional<String> findStream() {
    try {
      return connection.jetStreamManagement().getStreamNames(subject).stream().findFirst();
    } catch (IOException | JetStreamApiException | IllegalStateException unknown) {
      return Optional.empty();
    }
  }

  /**
   * Reads the newest messages without their data. Empty if this account may only publish; after a
   * lost connection the next write fails, too.
   */
  private Optional<Written> newest(String name) throws InterruptedException {
    try {
      JetStreamManagement streams = connection.jetStreamManagement();
      long last = streams.getLastMessage(name, subject).getSeq();
      ConsumerConfiguration newest =
          ConsumerConfiguration.builder()
              .deliverPolicy(DeliverPolicy.ByStartSequence)
              .startSequence(Math.max(1, last - Written.MAX + 1))
              .headersOnly(true)
              .build();
      JetStreamSubscription messages =
          stream.subscribe(
              subject,
              PushSubscribeOptions.builder().stream(name)
                  .ordered(true)
                  .configuration(newest)
                  .build());
      Written.Builder marks = new Written.Builder();
      for (Message next = messages.nextMessage(TIMEOUT);
          next != null;
          next = next.metaData().streamSequence() < last ? messages.nextMessage(TIMEOUT) : null) {
        note(next, marks);
      }
      messages.unsubscribe();
      return Optional.of(marks.build());
    } catch (IOException | JetStreamApiException | IllegalStateException unknown) {
      return Optional.empty();
    }
  }

  /** Ignores a message of another program. */
  private void note(Message stored, Written.Builder marks) {
    Headers headers = Objects.requireNonNullElseGet(stored.getHeaders(), Headers::new);
    String id = headers.getFirst(NatsJetStreamConstants.MSG_ID_HDR);
    long sequence = number(headers, SEQUENCE);
    if (id != null && id.matches("[0-9a-f]{64}(-\\d+)?") && sequence > 0) {
      marks.add(Written.Mark.of(sequence, id), number(headers, REWOUND_AT));
      tails.add(headers, stored.metaData().streamSequence());
    }
  }

  /** Returns 0 if the header is absent or no number. */
  static long number(Headers headers, String name) {
    String text = headers.getFirst(name);
    return text != null && text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  @Override
  public int maxBatchSize() {
    return Written.MAX;
  }

  @Override
  public Optional<Written> written() {
    return written;
  }

  @Override
  public void write(List<Item> transactions, Written after)
      throws IOException, JetStreamApiException, InterruptedException {
    // After a rewind, each response decides whether the item is sent again before the next one.
    int stored =
        transactions.size() > 1
                && transactions.getFirst().delivery().rewoundAt() == 0
                && hasOneReplica()
            ? publishChain(transactions)
            : 0;
    for (Item each : transactions.subList(stored, transactions.size())) {
      publish(each);
    }
  }

  /** Asks for every batch, because an operator can add replicas at any time. */
  private boolean hasOneReplica() {
    if (streamName.isEmpty() || !mayReadStreamInfo) {
      return false;
    }
    try {
      StreamInfo info = connection.jetStreamManagement().getStreamInfo(streamName.get());
      return info.getConfiguration().getReplicas() == 1;
    } catch (IOException | JetStreamApiException unknown) {
      // A request that the account may not make ends with a timeout, so it is not repeated.
      mayReadStreamInfo = false;
      return false;
    }
  }

  /**
   * Sends messages without waiting, and returns how many of the first ones were stored. The rest
   * are then sent singly, where the missing header also leaves more room below the size limits.
   */
  private int publishChain(List<Item> transactions) throws IOException, InterruptedException {
    List<CompletableFuture<PublishAck>> answers = new ArrayList<>();
    List<Headers> sent = new ArrayList<>();
    Optional<Item> before = Optional.empty();
    for (Item each : transactions) {
      Headers headers = headers(each);
      before.ifPresent(
          it -> headers.add(NatsJetStreamConstants.EXPECTED_LAST_MSG_ID_HDR, it.hash()));
      if (size(headers, each) > connection.getMaxPayload()) {
        break;
      }
      answers.add(stream.publishAsync(subject, headers, each.bytes()));
      sent.add(headers);
      before = Optional.of(each);
    }
    int kept = 0;
    while (kept < answers.size() && isKept(answers.get(kept), sent.get(kept))) {
      kept++;
    }
    return kept;
  }

  /**
   * Returns when the stream has stored the message. Another node may be writing the same
   * transaction at this moment, and the server cannot confirm it until that copy is replicated.
   */
  private void publish(Item transaction)
      throws IOException, JetStreamApiException, InterruptedException {
    for (int attempt = 1; !tryPublish(transaction, ""); attempt++) {
      if (attempt == MAX_ATTEMPTS) {
        throw new IOException(
            "the stream knows the ID of "
                + transaction.name()
                + " but has not stored it; it accepts the ID again after its duplicate window");
      }
      TimeUnit.MILLISECONDS.sleep(1L << (attempt - 1));
    }
  }

  private boolean tryPublish(Item transaction, String suffix)
      throws IOException, JetStreamApiException {
    Headers headers =
        headers(transaction).put(NatsJetStreamConstants.MSG_ID_HDR, transaction.hash() + suffix);
    long size = size(headers, transaction);
    // The server would close the connection, which looks like an outage.
    if (size > connection.getMaxPayload()) {
      throw tooLarge(
          transaction, size, "the server's max_payload of " + connection.getMaxPayload());
    }
    try {
      PublishAck stored = stream.publish(subject, headers, transaction.bytes());
      Optional<Long> again = suffixFor(headers, stored).filter(_ -> suffix.isEmpty());
      return again.isPresent()
          ? tryPublish(transaction, "-" + again.get())
          : confirm(headers, stored);
    } catch (JetStreamApiException refusal) {
      if (refusal.getApiErrorCode() == DUPLICATE_IN_PROGRESS) {
        return false;
      }
      if (refusal.getApiErrorCode() == MESSAGE_TOO_LARGE) {
        throw tooLarge(transaction, size, "the stream's max_msg_size");
      }
      throw refusal;
    }
  }

  /** Returns the suffix for an item that the server has dropped, but must store again. */
  private Optional<Long> suffixFor(Headers headers, PublishAck response) {
    if (!response.isDuplicate() || !isStored(response)) {
      return Optional.empty();
    }
    long rewoundAt = number(headers, REWOUND_AT);
    return rewoundAt == 0 ? tails.olderAfter(headers, response.getSeqno()) : Optional.of(rewoundAt);
  }

  private boolean confirm(Headers headers, PublishAck response) {
    if (isStored(response)) {
      tails.add(headers, response.getSeqno());
    }
    return isStored(response);
  }

  /** The size limits of NATS include the headers. */
  private static long size(Headers headers, Item transaction) {
    return (long) headers.serializedLength() + transaction.bytes().length;
  }

  private static DestinationException tooLarge(Item transaction, long size, String limit) {
    return DestinationException.unfit(
        "%s has %s bytes with its headers, which is more than %s"
            .formatted(transaction.name(), size, limit));
  }

  /** Version 2.10 reports a duplicate with sequence 0 if it has seen the ID but stored nothing. */
  private static boolean isStored(PublishAck acknowledgement) {
    return acknowledgement.getSeqno() > 0;
  }

  private static Headers headers(Item transaction) {
    Headers headers = new Headers();
    transaction.headers().forEach(headers::add);
    transaction
        .message()
        .map(MessageFormat::brokerHeaders)
        .orElse(Map.of())
        .forEach((name, value) -> headers.add(name, encoded(value)));
    return headers.add(NatsJetStreamConstants.MSG_ID_HDR, transaction.hash());
  }

  /**
   * The client takes only ASCII. Some servers look for their own headers by a search of the whole
   * header block, so a value must not contain their prefix either.
   */
  private static String encoded(String value) {
    return MessageFormat.percentEncoded(value).replace("Nats-", "Nats%2D");
  }

  /**
   * Waits for the server's answer. Returns false if a message of another program came before this
   * one, or if this one is too large. The server then refuses all that follow, too.
   */
  private boolean isKept(CompletableFuture<PublishAck> answer, Headers headers)
      throws IOException, InterruptedException {
    try {
      PublishAck stored = answer.get(ANSWER.toSeconds(), TimeUnit.SECONDS);
      return suffixFor(headers, stored).isEmpty() && confirm(headers, stored);
    } catch (ExecutionException refused) {
      for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
        if (cause instanceof JetStreamApiException refusal
            && (refusal.getApiErrorCode() == OTHER_LAST_MESSAGE
                || refusal.getApiErrorCode() == MESSAGE_TOO_LARGE)) {
          return false;
        }
      }
      throw new IOException(refused.getCause());
    } catch (TimeoutException silent) {
      throw new IOException(
          "the server did not answer within " + ANSWER.toSeconds() + " s", silent);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
