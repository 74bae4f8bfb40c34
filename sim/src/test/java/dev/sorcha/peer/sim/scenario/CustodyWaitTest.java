package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application waits for the copies of other nodes. */
final class CustodyWaitTest {

  private static final int SUBMISSIONS = 20;

  /** Applications submit one after the other, each after the copies of the one before. */
  private static final class Submitter {

    private final Network network;
    private final boolean urgent;
    private final List<Duration> waits = new ArrayList<>();
    private long askedNanos;

    Submitter(int nodes, boolean urgent) {
      this.urgent = urgent;
      network =
          new Network(
              new Crowd(7, Sabotage.NONE)
                  .honest(nodes)
                  .cast("CustodyWaitTest", Duration.ofMinutes(15)),
              Sabotage.NONE);
      network.listen(this::onTold);
      BootstrapNode first =
          new BootstrapNode(network.nodes().getFirst().address(), Optional.empty());
      for (SimNode node : network.nodes()) {
        network.start(node, node == network.nodes().getFirst() ? List.of() : List.of(first));
      }
      network.agenda().at(Duration.ofSeconds(60).toNanos(), this::submit);
      network.runUntil(
          () -> waits.size() == SUBMISSIONS, Duration.ofSeconds(60 + 10 * SUBMISSIONS).toNanos());
    }

    private void submit() {
      SimNode node = network.nodes().get(1);
      Transaction transaction =
          Transaction.of(ByteBuffer.allocate(1_024).putInt(waits.size()).array());
      network.ledger().onSubmitted(transaction);
      node.receive(new Input.Submitted(transaction, "", urgent, network.replies().ask(node)));
      ReplyTo<Report.Copies> reply = network.replies().ask(node);
      askedNanos = network.agenda().nowNanos();
      node.receive(new Input.CopiesAsked(transaction.id(), 3, Duration.ofSeconds(10), reply));
    }

    private void onTold(ReplyTo<?> reply, Report report) {
      if (report instanceof Report.Accepted accepted) {
        network.ledger().onAccepted(accepted.id());
      } else if (report instanceof Report.Copies copies) {
        assertThat(copies.reached()).isTrue();
        assertThat(copies.peers()).hasSizeGreaterThanOrEqualTo(2);
        waits.add(Duration.ofNanos(network.agenda().nowNanos() - askedNanos));
        network.agenda().after(0, this::submit);
      }
    }

    Duration median() {
      assertThat(waits).hasSize(SUBMISSIONS);
      return waits.stream().sorted().toList().get(SUBMISSIONS / 2);
    }
  }

  @Test
  void awaitedCopiesDoNotWaitForRegularFlushes() {
    Duration urgent = new Submitter(3, true).median();
    Duration ordinary = new Submitter(3, false).median();

    assertThat(urgent).isLessThan(ordinary.dividedBy(3));
  }

  /** Returns how many nodes have a transaction whose origin crashed during its fsync. */
  private static long holdersAfterCrashDuringFsync(int copies) {
    Network network = new Submitter(3, true).network;
    network.listen((_, _) -> {});
    runFor(network, Duration.ofSeconds(5));
    SimNode origin = network.nodes().get(1);
    int before = network.statusOf(origin).seen();
    Transaction transaction = Transaction.of(new byte[] {1, 2, 3});
    network.ledger().onSubmitted(transaction);
    origin.stallDisk(Duration.ofSeconds(2));
    origin.receive(
        new Input.SubmittedBatch(
            List.of(transaction),
            "",
            copies,
            false,
            Duration.ofSeconds(10),
            false,
            Optional.empty(),
            network.replies().ask(origin)));
    network.agenda().after(Duration.ofSeconds(1).toNanos(), () -> network.crash(origin));
    runFor(network, Duration.ofSeconds(5));
    network.start(origin, List.of());
    runFor(network, Duration.ofSeconds(60));
    return network.nodes().stream().filter(node -> network.statusOf(node).seen() > before).count();
  }

  private static void runFor(Network network, Duration time) {
    network.runUntil(() -> false, network.agenda().nowNanos() + time.toNanos());
  }

  @Test
  @Tag("system")
  void peersGetAnAwaitedTransactionDuringItsFsyncAndReturnItAfterACrash() {
    assertThat(holdersAfterCrashDuringFsync(2)).isEqualTo(3);
    assertThat(holdersAfterCrashDuringFsync(0)).as("without a wait for copies").isZero();
  }

  @Test
  @Tag("system")
  void fewNodesOfManyAreAskedToFlushAtOnce() {
    Submitter many = new Submitter(30, true);
    assertThat(many.median()).isLessThan(Duration.ofMillis(200));
  }
}
