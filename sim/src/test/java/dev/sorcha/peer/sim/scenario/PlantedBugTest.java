package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimulationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Proves that the simulator detects failures: each of these runs must fail. */
@Tag("long")
class PlantedBugTest {

  private static final Scenario SCENARIO = Runs.calm(20, 5);

  @Test
  void detectsBodyCorruptedOnDisk() {
    fails(
        "delivers bytes whose hash is not",
        new Sabotage() {
          @Override
          public byte[] onDisk(int node, byte[] body) {
            byte[] written = body.clone();
            written[written.length / 2] ^= node == 7 ? (byte) 1 : 0;
            return written;
          }
        });
  }

  /** So every other simulation shows that no node bans an honest one. */
  @Test
  void detectsBlameOfHonestPeers() {
    fails(
        "node 7 blames node",
        new Sabotage() {
          @Override
          public Optional<Frame> onWire(int to, Frame frame) {
            return to == 7 && frame instanceof Frame.Push(var entries, var wantsCustody)
                ? Optional.of(new Frame.Push(entries.stream().map(this::damaged).toList(), true))
                : Optional.of(frame);
          }

          private Pushed damaged(Pushed entry) {
            return new Pushed(
                entry.claimed(), Transaction.of(new byte[] {1, 2, 3}), entry.hops(), 0);
          }
        });
  }

  @Test
  void detectsNodeWithoutAnnouncements() {
    fails(
        "deliveries are missing",
        new Sabotage() {
          @Override
          public Optional<Frame> onWire(int to, Frame frame) {
            boolean news =
                frame instanceof Frame.Announce
                    || frame instanceof Frame.Push
                    || frame instanceof Frame.Recon;
            return to == 7 && news ? Optional.empty() : Optional.of(frame);
          }
        });
  }

  @Test
  void detectsMissingReplicationAcks() {
    fails(
        "outbox entries never came into custody",
        new Sabotage() {
          @Override
          public Optional<Frame> onWire(int to, Frame frame) {
            return frame instanceof Frame.Stored ? Optional.empty() : Optional.of(frame);
          }
        });
  }

  @Test
  void detectsStoreThatNeverAnswers() {
    fails(
        "are accepted",
        new Sabotage() {
          @Override
          public boolean isUntold(int node) {
            return true;
          }
        });
  }

  @Test
  void detectsRemovalThatDoesNotSpread() {
    MembersScript script =
        new MembersScript(20, 3, 4, Duration.ofSeconds(31), Duration.ofSeconds(93));
    Sabotage sabotage =
        new Sabotage() {
          @Override
          public Optional<Frame> onWire(int to, Frame frame) {
            return frame instanceof Frame.Members ? Optional.empty() : Optional.of(frame);
          }
        };
    assertThatThrownBy(() -> script.run(sabotage, Runs.silent()))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("removed member 16 has a link");
  }

  @Test
  void detectsRemovalThatMissesALaterKey() {
    MembersScript script =
        new MembersScript(20, 3, 4, Duration.ofSeconds(31), Duration.ofSeconds(93));
    Sabotage sabotage =
        new Sabotage() {
          @Override
          public Optional<Frame> onWire(int to, Frame frame) {
            if (!(frame instanceof Frame.Members.Statements(var page))) {
              return Optional.of(frame);
            }
            // An admission is what ties a member's later key to its first one.
            List<Statement> rest =
                page.statements().stream()
                    .filter(it -> !(it.claim() instanceof Claim.Admission))
                    .toList();
            return Optional.of(new Frame.Members.Statements(new StatementPage(rest, page.more())));
          }
        };
    assertThatThrownBy(() -> script.run(sabotage, Runs.silent()))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("removed member 18 has a link");
  }

  @Test
  void detectsLimitedHonestPeer() {
    Sabotage sabotage =
        new Sabotage() {
          @Override
          public LimitsConfig configured(LimitsConfig defaults) {
            return defaults.withBytes(1_000);
          }
        };
    Scenario scenario =
        new Scenario(5, 1, 4, 100_000, 0, 0, Duration.ZERO, 0, 0, Scenario.SETTLING);
    assertThatThrownBy(() -> Runs.run(scenario, sabotage))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("LimitReached");
  }

  private static void fails(String with, Sabotage sabotage) {
    assertThatThrownBy(() -> Runs.run(SCENARIO, sabotage))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining(with)
        .hasMessageContaining("the last lines of the trace")
        .hasMessageEndingWith(
            "Run again with: ./sorcha-peer simulate"
                + " --nodes 20 --seed 5 --transactions 20 --size 1024");
  }
}
