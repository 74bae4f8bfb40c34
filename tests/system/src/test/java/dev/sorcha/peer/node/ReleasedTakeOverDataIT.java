package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.PrivateNetwork;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import tools.jackson.databind.JsonNode;

/** The data that a member wrote with commit 1f40920, after it had taken over as the authority. */
@Tag("system")
final class ReleasedTakeOverDataIT extends ReleasedPrivateData {

  /** Shortly after the data was written. The invitations expire 30 days later. */
  private static final Instant WRITTEN = Instant.parse("2026-12-28T04:00:00Z");

  ReleasedTakeOverDataIT() {
    super("1f40920", "77c74a29d429350fc2d83f981419b8dc618466fd28b8b49532afdf499a74dc21");
  }

  @Override
  Path backup() {
    return data.resolve("backup.tar.gz");
  }

  @Override
  void assertOwnState(PeerNode node) throws Exception {
    assertThat(read(node, "subscribers").path("subscribers"))
        .extracting(row -> text(row, "name"), row -> text(row, "acknowledged"))
        .containsExactlyInAnyOrder(
            tuple("billing", "5"), tuple("audit", "20"), tuple("workers", "3"));
    assertThat(Nodes.gapBetween(node, 18, 19).stream())
        .extracting(Gap::after, Gap::through, gap -> gap.cause().word())
        .containsExactly(tuple(18L, 18L, "too_large"));
    assertThat(read(node, "bans").path("bans"))
        .extracting(
            row -> text(row, "id").substring(0, 8),
            row -> text(row, "reason"),
            row -> row.path("until").isNull())
        .containsExactly(tuple("d3757568", "floods", true));
    assertMembers(node);
    await().atMost(Nodes.SOON).untilAsserted(() -> assertInvitations(node));
  }

  private void assertMembers(PeerNode node) throws Exception {
    JsonNode network = read(node, "network");
    assertThat(text(network, "name")).isEqualTo("acme");
    assertThat(text(network, "issues")).as("is the authority").isEqualTo("true");
    assertThat(read(node, "network/members").path("members"))
        .extracting(
            row -> text(row, "name"),
            row -> text(row, "id").substring(0, 8),
            row -> text(row, "role").equals("read-only"),
            row -> row.path("removed").isNumber(),
            row -> text(row, "reason"))
        .containsExactlyInAnyOrder(
            tuple("first", "17080e09", false, true, "disk lost"),
            tuple("lab-2", "77c74a29", false, false, ""),
            tuple("lab-3", "b2415119", true, true, "laptop stolen"),
            tuple("site-1", "c8ea8137", false, false, ""));
  }

  /** Reads the folder instead of the API, whose response depends on today's date. */
  private void assertInvitations(PeerNode node) throws Exception {
    Roster roster =
        PrivateNetwork.of(root.resolve(node.name())).orElseThrow().statements().roster();
    boolean isRestored = node.name().equals("restored");
    assertThat(roster.invitations())
        .extracting(
            one -> one.terms().name(),
            one -> one.terms().uses(),
            one -> one.usedBy().size(),
            one -> one.withdrawal().isPresent(),
            one -> one.isOpen(WRITTEN))
        .containsExactlyInAnyOrder(
            tuple("lab-2", 1, 1, false, false),
            tuple("lab-3", 1, 1, false, false),
            tuple("spare", 1, 0, true, false),
            tuple("site", 3, 1, isRestored, !isRestored));
    Invitation site = Invitation.parse(Invitation.read(data.resolve("invitation.txt")));
    assertThat(site.network()).isEqualTo("acme");
    assertThat(site.issuer()).isEqualTo(node.id());
  }
}
