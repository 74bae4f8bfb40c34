package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Counts how often the timer for catching up wakes a node. */
final class IdleModeTest {
  private record Pending(long second, Timer timer) {}

  private final List<Pending> timers = new ArrayList<>();
  private long second;

  @Test
  void idleLeafTicksOnlyWithTheChecksOfItsLinks() {
    assertThat(ticksIn(600, settled(true))).isZero();
  }

  @Test
  void fullMemberKeepsTicking() {
    assertThat(ticksIn(600, settled(false))).isEqualTo(600);
  }

  @Test
  void newsRestoresOneTickASecondEveryTime() {
    TestNode leaf = settled(true);
    for (int round = 0; round < 5; round++) {
      leaf.sends(peer(1), new Frame.History.More());
      leaf.sends(peer(1), new Frame.History.More());

      assertThat(ticksIn(20, leaf)).isEqualTo(20);
      assertThat(ticksIn(61, leaf)).isLessThan(8);
    }
  }

  private TestNode settled(boolean isLeaf) {
    NodeConfig config = NodeConfig.defaults(info(500));
    TestNode node = new TestNode(config.withMembership(config.membership().withIsLeaf(isLeaf)));
    node.starts(StoredState.EMPTY);
    node.dialledUp(1);
    node.written();
    node.fired(new Timer.LinksDue());
    node.fired(new Timer.HistoryDue());
    ticksIn(30, node);
    return node;
  }

  /** Runs the node's timers, while its peer and its health checks do their routine. */
  private long ticksIn(int seconds, TestNode node) {
    long ticks = 0;
    for (int left = seconds; left > 0; left--) {
      node.sends(peer(1), new Frame.Ping(second));
      node.sends(peer(1), new Frame.Members.Digest(0));
      node.status();
      for (Effect effect : node.written()) {
        if (effect instanceof Effect.Schedule(var delay, var timer)) {
          timers.add(new Pending(second + delay.toSeconds(), timer));
        }
      }
      second++;
      node.passes(Duration.ofSeconds(1));
      List<Pending> due = timers.stream().filter(it -> it.second() <= second).toList();
      timers.removeAll(due);
      due.forEach(it -> node.fired(it.timer()));
      ticks += due.stream().filter(it -> it.timer() instanceof Timer.HistoryDue).count();
    }
    return ticks;
  }
}
