package dev.sorcha.peer.node;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applications that submit over HTTP until the node stops, each with one pending transaction. They
 * log every submission before sending it, and every answer.
 */
final class Submitters implements AutoCloseable {

  private static final Pattern SEQUENCE = Pattern.compile("\"sequence\"\\s*:\\s*(\\d+)");

  /** Codes of refusals without effect. After any other failure the outcome is unknown. */
  private static final Pattern REFUSAL =
      Pattern.compile("\"code\"\\s*:\\s*\"(QUEUE_FULL|DISK_LOW|SHUTTING_DOWN)\"");

  /** Polls for a transaction from a peer, which may never arrive if the link is down. */
  private static final int LOOKS = 1_000;

  private final SubmitLog log;
  private final ApiClient api;
  private final List<Thread> clients = new ArrayList<>();
  private final AtomicInteger repeated = new AtomicInteger();
  private volatile boolean stopped;

  Submitters(NodeProcess node, SubmitLog log) throws IOException {
    this.log = log;
    this.api = node.client();
  }

  /** Starts this number of clients, which send random bytes up to this size. */
  void start(int count, int maxBytes, long seed) {
    for (int i = 0; i < count; i++) {
      Random random = new Random(seed * 31 + i);
      clients.add(Thread.ofVirtual().start(() -> submitUntilGone(random, maxBytes)));
    }
  }

  private void submitUntilGone(Random random, int maxBytes) {
    try {
      while (!stopped) {
        byte[] bytes = new byte[16 + random.nextInt(maxBytes - 15)];
        random.nextBytes(bytes);
        submit(bytes);
      }
    } catch (UncheckedIOException killed) {
      // The pending submission stays unanswered in the log.
    }
  }

  /** Starts clients whose transactions reach the node from a peer just before. */
  void startAfter(PeerNode peer, int count, int maxBytes, long seed) {
    for (int i = 0; i < count; i++) {
      Random random = new Random(seed * 31 + i);
      clients.add(
          Thread.ofVirtual()
              .start(() -> {
                try {
                  while (!stopped) {
                    byte[] bytes = new byte[16 + random.nextInt(maxBytes - 15)];
                    random.nextBytes(bytes);
                    submitAfter(peer, bytes);
                  }
                } catch (UncheckedIOException killed) {
                  // The pending submission stays unanswered in the log.
                }
              }));
    }
    // On a slow machine the crash could otherwise come before the first such submission.
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(() -> repeated() > 0);
  }

  /**
   * Submits a transaction at a peer, waits until the node has received it, and submits it at the
   * node.
   *
   * @return the HTTP status of the node's answer
   */
  int submitAfter(PeerNode peer, byte[] bytes) {
    Transaction transaction = Transaction.of(bytes);
    log.onSent(transaction.id(), bytes);
    Nodes.submit(peer, transaction);
    awaitArrival(transaction);
    int status = submit(bytes);
    if (status == HttpURLConnection.HTTP_OK) {
      repeated.incrementAndGet();
    }
    return status;
  }

  /** Returns the number of accepted submissions that the node already had from a peer. */
  int repeated() {
    return repeated.get();
  }

  private void awaitArrival(Transaction transaction) {
    String path = "/api/v1/transactions/" + transaction.id().hex();
    try {
      for (int i = 0; i < LOOKS && !stopped; i++) {
        if (api.get(path, HttpResponse.BodyHandlers.discarding()).statusCode()
            == HttpURLConnection.HTTP_OK) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(2);
      }
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    } catch (InterruptedException stopping) {
      throw new AssertionError(stopping);
    }
  }

  /** Resubmits unanswered transactions, which must be accepted without duplicates. */
  void sendAgain(Map<?, byte[]> unanswered) {
    unanswered.values().forEach(this::submit);
  }

  /**
   * Submits a transaction and logs the answer.
   *
   * @return the HTTP status
   */
  int submit(byte[] bytes) {
    Transaction transaction = Transaction.of(bytes);
    log.onSent(transaction.id(), bytes);
    try {
      HttpResponse<String> answer = api.post("/api/v1/transactions", bytes);
      Matcher sequence = SEQUENCE.matcher(answer.body());
      if (answer.statusCode() < 300 && sequence.find()) {
        log.onAcknowledged(transaction.id(), Long.parseLong(sequence.group(1)));
      } else if (REFUSAL.matcher(answer.body()).find()) {
        log.onRefused(transaction.id());
      }
      return answer.statusCode();
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    } catch (InterruptedException stopping) {
      throw new AssertionError(stopping);
    }
  }

  /** Waits until all clients have their last answer or detect the stopped node. */
  @Override
  public void close() {
    stopped = true;
    try {
      for (Thread client : clients) {
        client.join();
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
