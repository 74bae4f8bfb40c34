package dev.sorcha.peer.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.members.StatementSet;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.support.ReleasedData;
import dev.sorcha.peer.topics.publishing.EnvelopeOutbox;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SizeLimitsTest {
  private static final PeerId HUB = new PeerId("1".repeat(64));
  private static final PeerId SHOP = new PeerId("2".repeat(64));

  private final StatementSet statements = new StatementSet();

  @TempDir Path folder;

  private static Statement admission(PeerId key, String name) {
    return new Statement(
        1,
        new Claim.Admission(
            key, key, name, false, Instant.EPOCH, "admin", name, Optional.empty(), Instant.EPOCH),
        name);
  }

  private SizeLimits start() {
    var _ = statements.addAll(List.of(admission(HUB, "hub"), admission(SHOP, "shop")));
    return new SizeLimits(folder, 10 << 20, () -> Optional.of(Roster.of(statements)));
  }

  @Test
  void releasedFileKeepsTheLimitOfAnAbsentHub() throws Exception {
    Path released = ReleasedData.unpack("c70fece", "stopped", folder);
    Roster roster = PrivateNetwork.of(released).orElseThrow().statements().roster();

    var limits = new SizeLimits(released, 10 << 20, () -> Optional.of(roster));

    assertThat(limits.update(Map.of(), Map.of()).nearby()).isEqualTo(400 << 10);
  }

  @Test
  void limitOfAnAbsentMemberOutlastsARestartUntilTheMemberIsRemoved() {
    var _ = start().update(Map.of(SHOP, 8_000, HUB, 10 << 20), Map.of());
    assertThat(start().update(Map.of(), Map.of())).isEqualTo(new SizeLimits.Lowest(8_000, 8_000));

    var _ =
        statements.addAll(
            List.of(Statement.of(new Removal(SHOP, "shop", "closed", Instant.EPOCH, "removal"))));
    assertThat(start().update(Map.of(), Map.of()).anywhere()).isEqualTo(SizeLimits.HIGH);
  }

  @Test
  void limitBehindAHubCountsUntilItIsRaisedAndIsNotPassedOn() {
    var _ = start().update(Map.of(HUB, 10 << 20), Map.of(HUB, 8_000));

    // A summary may lack the limit.
    assertThat(start().update(Map.of(), Map.of(HUB, 0)))
        .isEqualTo(new SizeLimits.Lowest(SizeLimits.HIGH, 8_000));
    assertThat(start().update(Map.of(), Map.of(HUB, 90_000)).anywhere()).isEqualTo(90_000);
  }

  @Test
  void outsiderCannotTurnPackingOffAndIsNotRemembered() {
    SizeLimits limits = start();

    assertThat(limits.update(Map.of(new PeerId("3".repeat(64)), 1), Map.of()).anywhere())
        .isEqualTo(SizeLimits.MIN_OF_OUTSIDERS);
    assertThat(limits.update(Map.of(), Map.of()).anywhere()).isEqualTo(SizeLimits.HIGH);
  }

  @Test
  void limitOfALeafDoesNotCount() {
    PeerId till = new PeerId("3".repeat(64));
    var claim = (Claim.Admission) admission(till, "till").claim();
    var _ = statements.addAll(List.of(new Statement(1, claim.asLeaf(LeafRights.NONE), "till")));

    assertThat(start().update(Map.of(), Map.of(till, 1)).anywhere()).isEqualTo(SizeLimits.HIGH);
    assertThat(start().update(Map.of(), Map.of(SHOP, 1)).anywhere()).isOne();
  }

  @Test
  void envelopesGrowOnlyIfTheLimitsOfAllMembersAreKnown() {
    Map<PeerId, Integer> high = Map.of(SHOP, 10 << 20);
    assertThat(start().packingLimit(HUB, Map.of(), Map.of(SHOP, 0)))
        .isEqualTo(EnvelopeOutbox.BASE_PACKED_BYTES);
    assertThat(new SizeLimits(folder, 10 << 20, Optional::empty).packingLimit(HUB, high, Map.of()))
        .isEqualTo(EnvelopeOutbox.BASE_PACKED_BYTES);
    assertThat(start().packingLimit(HUB, high, Map.of())).isEqualTo(SizeLimits.HIGH);
    assertThat(start().packingLimit(HUB, Map.of(), Map.of(SHOP, 300_000))).isEqualTo(300_000);
  }
}
