package dev.sorcha.peer.topics.publishing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PackingLimitTest {
  @Test
  void loadThatAThinLineCarriesKeepsEnvelopesSmall() {
    var limit = new PackingLimit();
    for (int second = -50; second < 50; second++) {
      long now = Duration.ofSeconds(second).toNanos();
      limit.onAccepted(1_000_000, now);

      assertThat(limit.bytes(now)).isEqualTo(PackingLimit.MIN_BYTES);
    }
  }

  @Test
  void envelopesGrowDuringABurstAndAreSmallAfterAPause(@TempDir Path folder) throws Exception {
    try (var node = new PublishingNode(folder, "mill", 1)) {
      List<Integer> sizes = burst(node, 200);
      assertThat(sizes.subList(0, 8)).allMatch(size -> size < PackingLimit.MIN_BYTES);
      assertThat(Collections.max(sizes)).isBetween(480_000, 512 << 10);

      node.pass(Duration.ofSeconds(15));
      assertThat(Collections.max(burst(node, 10))).isLessThan(PackingLimit.MIN_BYTES);
    }
  }

  private static List<Integer> burst(PublishingNode node, int requests)
      throws InterruptedException {
    node.envelopes.clear();
    String text = "x".repeat(60_000);
    for (int i = 1; i < requests; i++) {
      var _ = node.request("stock", "", text);
    }
    assertThat(node.publish("stock", "", text)).isInstanceOf(PublishResult.Published.class);
    return node.envelopes.stream().map(Transaction::size).toList();
  }
}
