package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Submits transactions at a steady rate, each at a node that the seed selects. The load is open: a
 * slow answer does not delay later submissions.
 */
public final class DemoLoad {

  /** Time limit for an answer, because a killed node gives none. */
  private static final int ANSWER_SECONDS = 20;

  private final DemoNetwork network;
  private final DemoLedger ledger;
  private final Random random;
  private final AtomicInteger answered = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger unanswered = new AtomicInteger();
  private volatile String lastRefusal = "";
  private volatile boolean stopped;

  public DemoLoad(DemoNetwork network, DemoLedger ledger, long seed) {
    this.network = network;
    this.ledger = ledger;
    this.random = new Random(seed);
  }

  /** Generates different transactions of this size. */
  public static Iterator<byte[]> generated(int count, int sizeBytes, long seed) {
    Random random = new Random(seed);
    return IntStream.range(0, count).mapToObj(i -> body(i, sizeBytes, random)).iterator();
  }

  /** Random bytes that begin with a number, if it fits, so that all bodies differ. */
  private static byte[] body(int number, int sizeBytes, Random random) {
    byte[] bytes = new byte[sizeBytes];
    random.nextBytes(bytes);
    if (sizeBytes >= Integer.BYTES) {
      ByteBuffer.wrap(bytes).putInt(number);
    }
    return bytes;
  }

  /**
   * Submits until all transactions are sent, the time is over, or {@link #stop} is called.
   *
   * @param rate transactions per second
   * @return number of submissions
   */
  public int run(Iterator<byte[]> bodies, double rate, Duration timeout) {
    long begin = System.nanoTime();
    int count = 0;
    while (!stopped && bodies.hasNext() && System.nanoTime() - begin < timeout.toNanos()) {
      long due = begin + (long) (count * 1e9 / rate);
      while (System.nanoTime() < due && !stopped) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      submit(Transaction.of(bodies.next()));
      count++;
    }
    return count;
  }

  /** Ends the submissions. */
  void stop() {
    stopped = true;
  }

  private void submit(Transaction transaction) {
    List<DemoNetwork.Numbered> living = network.living();
    DemoNetwork.Numbered origin = living.get(random.nextInt(living.size()));
    var _ =
        origin
            .node()
            .submit(transaction)
            .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
            .whenComplete((report, problem) -> {
              if (report instanceof Report.Accepted(var id, var sequence, var already)) {
                ledger.accepted(id, origin.number(), System.nanoTime());
              } else if (network.isDead(origin.number())) {
                // As with any node, the result of this submission is unknown.
                unanswered.incrementAndGet();
              } else {
                refused.incrementAndGet();
                lastRefusal = report != null ? report.toString() : String.valueOf(problem);
              }
              answered.incrementAndGet();
            });
  }

  /** Submissions that were accepted or refused, or will get no answer. */
  int answered() {
    return answered.get();
  }

  /** Submissions to nodes that were killed before they answered. */
  int unanswered() {
    return unanswered.get();
  }

  int refused() {
    return refused.get();
  }

  String lastRefusal() {
    return lastRefusal;
  }
}
