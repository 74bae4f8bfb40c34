package dev.sorcha.peer.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the node's updates for dashboards and charts. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class NodeSamplerTest {

  private static final long START = 1_000_000;
  private static final Duration SOON = Duration.ofSeconds(20);

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final AtomicLong time = new AtomicLong(START);

  private NodeSampler sampler(Duration period) {
    return new NodeSampler(node.services(), () -> Instant.ofEpochMilli(time.get()), period);
  }

  @Test
  @Tag("system")
  void statusOfABusyCoreKeepsItsTime() throws Exception {
    try (NodeSampler sampler = sampler(Duration.ofMillis(10))) {
      sampler.enter();
      sampler.start();
      assertThat(sampler.after(0, SOON).orElseThrow().statusAt()).isEqualTo(START);

      node.core.overload();
      long begun = sampler.after(0, SOON).orElseThrow().number();
      // The pending sample may still have an answer.
      long over = sampler.after(begun + 1, SOON).orElseThrow().number();
      time.addAndGet(7_000);

      NodeSampler.Snapshot snapshot = sampler.after(over + 1, SOON).orElseThrow();
      assertThat(snapshot.at()).isEqualTo(START + 7_000);
      assertThat(snapshot.statusAt()).isEqualTo(START);
    }
  }

  @Test
  void openingADashboardAddsNoSampleToCharts() throws Exception {
    try (NodeSampler sampler = sampler(Duration.ofMinutes(1))) {
      sampler.start();
      await().atMost(SOON).until(() -> sampler.history().seconds().size() == 1);

      time.addAndGet(2);
      sampler.enter();

      assertThat(sampler.after(0, SOON).orElseThrow().at()).isEqualTo(START + 2);
      assertThat(sampler.history().seconds()).hasSize(1);
    }
  }
}
