package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TrustedPeerLimitsTest {

  @Test
  void onlyAClosedNodeRaisesTheDefault() throws ConfigException {
    NodeSettings defaults = configured(Map.of());

    assertThat(TrustedPeerLimits.apply(defaults, true).limits())
        .isEqualTo(LimitsConfig.DEFAULT.withBytes(6_400_000_000L));
    assertThat(TrustedPeerLimits.apply(defaults, false).limits()).isEqualTo(LimitsConfig.DEFAULT);
  }

  @Test
  void configuredLimitStaysEvenIfItEqualsTheDefault() throws ConfigException {
    NodeSettings settings = configured(Map.of("PeerService__Limits__BytesPerMinute", "100MB"));

    assertThat(TrustedPeerLimits.apply(settings, true).limits().bytes()).isEqualTo(100_000_000);
  }

  @Test
  void limitThatAProgramHasSetStays() {
    NodeSettings settings =
        NodeSettings.defaults("elm", Path.of("elm"))
            .with(changes -> changes.limits = LimitsConfig.DEFAULT.withBytes(5_000_000));

    assertThat(TrustedPeerLimits.apply(settings, true).limits().bytes()).isEqualTo(5_000_000);
  }

  @Test
  void onlyAClosedNodeWithoutMaxQueueSizeHasNoLimitOfEntries() throws ConfigException {
    NodeSettings defaults = configured(Map.of());
    NodeSettings set = configured(Map.of("PeerService__OfflineMode__MaxQueueSize", "10000"));

    assertThat(TrustedPeerLimits.apply(defaults, true).outbox().maxEntries())
        .isEqualTo(OutboxConfig.ANY_NUMBER);
    assertThat(TrustedPeerLimits.apply(defaults, false).outbox().maxEntries()).isEqualTo(10_000);
    assertThat(TrustedPeerLimits.apply(set, true).outbox().maxEntries()).isEqualTo(10_000);
  }

  private static NodeSettings configured(Map<String, String> environment) throws ConfigException {
    return Configuration.of(environment, new ConfigOptions()).settings();
  }
}
