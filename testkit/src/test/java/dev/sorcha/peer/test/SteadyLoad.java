package dev.sorcha.peer.test;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Applications that submit small transactions all the time, one at each of several nodes. */
final class SteadyLoad implements AutoCloseable {

  private static final long PAUSE_MILLIS = 200;

  private final Queue<TxId> accepted = new ConcurrentLinkedQueue<>();
  private final List<Thread> applications = new ArrayList<>();
  private volatile boolean stopped;

  /** Submits at a node, also after its restart. */
  void at(TestNode node) {
    int number = applications.size();
    applications.add(Thread.ofVirtual().start(() -> submit(node, new Random(number))));
  }

  private void submit(TestNode node, Random random) {
    while (!stopped) {
      byte[] bytes = new byte[300];
      random.nextBytes(bytes);
      Transaction transaction = Transaction.of(bytes);
      try {
        Report answer = node.peer().submit(transaction).get(2, TimeUnit.SECONDS);
        if (answer instanceof Report.Accepted) {
          accepted.add(transaction.id());
        }
        Thread.sleep(PAUSE_MILLIS);
      } catch (ExecutionException | TimeoutException restarting) {
        // Without an answer there is no promise.
      } catch (InterruptedException over) {
        return;
      }
    }
  }

  /**
   * Waits until each of these nodes holds every transaction that was accepted before this call.
   *
   * @return their number
   */
  int awaitHeld(TestNetwork network, List<TestNode> nodes) {
    List<TxId> promised = List.copyOf(accepted);
    for (TestNode node : nodes) {
      List<TxId> missing = new ArrayList<>(promised);
      network.await(() -> {
        missing.removeIf(id -> node.find(id).isPresent());
        return missing.isEmpty();
      });
    }
    return promised.size();
  }

  @Override
  public void close() {
    stopped = true;
    applications.forEach(Thread::interrupt);
  }
}
