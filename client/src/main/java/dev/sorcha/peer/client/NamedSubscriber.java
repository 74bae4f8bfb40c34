package dev.sorcha.peer.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A subscriber whose cursor the node keeps under a name. The node sends 256 transactions beyond the
 * last acknowledged one, and repeats these after an interruption. Any thread may use it.
 */
public final class NamedSubscriber {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  private final PeerClient client;
  private final Api api;
  private final String name;

  /** The acknowledgement to be sent next; null if there is none. */
  private @Nullable Acknowledgement next;

  /** The acknowledgement that is on its way; null if there is none. */
  private @Nullable Acknowledgement sending;

  /** Completes after all earlier acknowledgements. */
  private CompletableFuture<Void> newest = CompletableFuture.completedFuture(null);

  private boolean closed;

  private static final class Acknowledgement {
    private final CompletableFuture<Void> written = new CompletableFuture<>();
    private long sequence;
  }

  NamedSubscriber(PeerClient client, Api api, String name) {
    this.client = client;
    this.api = api;
    this.name = name;
  }

  /** Returns the name. */
  public String name() {
    return name;
  }

  /**
   * Returns the deliveries after the last acknowledged one; for a new name, those after the node's
   * newest. A second reader of the same name ends the first one with {@link
   * PeerException.SubscriberTaken}. A suspended subscriber is resumed, if the token has the right
   * {@code operate}; the bytes of some deliveries may be missing then, and the next delivery has
   * the {@linkplain Delivery#gap gap}.
   */
  public Flow.Publisher<Delivery> deliveries() {
    return client.publisher(Optional.of(name), -1, "");
  }

  /**
   * Returns the deliveries after the last acknowledged one.
   *
   * @param cursor beginning for a new name; 0 for the first transaction that the node has
   */
  public Flow.Publisher<Delivery> deliveriesAfter(long cursor) {
    return client.publisher(Optional.of(name), PeerClient.requireCursor(cursor), "");
  }

  /**
   * Acknowledges a delivery and all before it. Many calls become few requests, so a consumer may
   * acknowledge each delivery. {@link PeerClient#close} waits for them.
   *
   * @return completes when the node has the cursor on its disk. Fails with {@link
   *     PeerException.NotSent} if the node restarted meanwhile: it sends the delivery again.
   */
  public CompletionStage<Void> acknowledge(long sequence) {
    Acknowledgement mine;
    synchronized (this) {
      if (closed) {
        return CompletableFuture.failedStage(new IllegalStateException("the client is closed"));
      }
      if (next == null) {
        next = new Acknowledgement();
        newest = next.written;
      }
      mine = next;
      mine.sequence = Math.max(mine.sequence, sequence);
    }
    send();
    return mine.written.minimalCompletionStage();
  }

  /** Waits until the node has answered every acknowledgement made so far. */
  void awaitAcknowledgements(long deadlineNanos) throws InterruptedException {
    CountDownLatch answered = new CountDownLatch(1);
    synchronized (this) {
      var unused = newest.whenComplete((none, failure) -> answered.countDown());
    }
    // The caller abandons what is still open.
    var unused = answered.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /** Fails the acknowledgements that the node has not answered, and refuses further ones. */
  void abandon() {
    List<Acknowledgement> open;
    synchronized (this) {
      closed = true;
      open = Stream.of(sending, next).filter(Objects::nonNull).toList();
      next = null;
    }
    if (!open.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "the node did not confirm the last acknowledgements of {0} and may deliver them again",
          name);
    }
    for (Acknowledgement each : open) {
      each.written.completeExceptionally(new CancellationException("the client closed"));
    }
  }

  private void send() {
    Acknowledgement sent;
    synchronized (this) {
      sent = next;
      if (sending != null || sent == null) {
        return;
      }
      sending = sent;
      next = null;
    }
    byte[] body = ("{\"sequence\":" + sent.sequence + "}").getBytes(StandardCharsets.US_ASCII);
    var unused =
        api.retried(() -> api.post("/api/v1/subscribers/" + name + "/ack", body))
            .whenComplete(
                (answer, failure) -> {
                  synchronized (this) {
                    sending = null;
                  }
                  send();
                  if (failure == null) {
                    sent.written.complete(null);
                  } else {
                    sent.written.completeExceptionally(Api.refusal(failure));
                  }
                });
  }
}
