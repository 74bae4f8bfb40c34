package dev.sorcha.peer.node.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the default settings, a hub gets the next snapshot before it prunes the last one. */
@Tag("system")
final class TableRepeatIT {

  @Test
  void ownerRepeatsItsSnapshotWithinAShortRetention(@TempDir Path folder) throws Exception {
    try (Chain chain = new Chain(folder)) {
      Site hub = chain.addHub("hub");
      Site office = chain.addHub("office");
      office.stop();
      office.configure(it -> {
        it.topics = it.topics.withValues(List.of(Chain.PRICES));
        it.cacheTtl = Duration.ofSeconds(4);
      });
      office.start();

      var written = office.client().call("PUT", "/values/prices", "{\"values\":{\"tea\":\"250\"}}");

      assertThat(written.statusCode()).as(written.body()).isEqualTo(200);
      hub.waitUntil("gets a repeat", () -> hub.storedMessages(Chain.PRICES).size() > 1);
    }
  }
}
