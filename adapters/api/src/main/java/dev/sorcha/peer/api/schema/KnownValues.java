package dev.sorcha.peer.api.schema;

import dev.sorcha.peer.api.service.admin.PeerState;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.StoreUsage;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.health.ArchiveAgreement;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.MemberHealth;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.core.health.SiteVersions;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.Placement;
import dev.sorcha.peer.values.ValueRule;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The values of the JSON members that name a state, for the OpenAPI document. */
public final class KnownValues {

  /** With {@code enum}, a generated client would refuse a value that a later version adds. */
  public static final String KEYWORD = "x-extensible-enum";

  private static final List<String> PEER_STATE =
      with(words(PeerState.values()), "silent", "gone", "left", "revoked");
  private static final List<String> PEER_STATUS = with(PEER_STATE, "slow", "refused");

  private static final Map<String, List<String>> BY_MEMBER =
      Map.ofEntries(
          Map.entry("Address.verdict", words(AddressView.Verdict.values())),
          Map.entry("Finding.severity", words(Severity.values())),
          Map.entry("HealthAnswer.verdict", words(HealthVerdict.Word.values())),
          Map.entry("HopsHop.state", words(HopState.values())),
          Map.entry("Invitation.state", words(InvitationStatus.State.values())),
          Map.entry("LoggedEvent.severity", words(Severity.values())),
          Map.entry("Network.trust", words(SecuritySettings.Trust.values())),
          Map.entry("NetworkRow.status", with(PEER_STATUS, "removed")),
          Map.entry("NetworkStatusArchives.state", words(ArchiveAgreement.State.values())),
          Map.entry("NetworkStatusLink.state", words(NetworkOverview.LinkState.values())),
          Map.entry("NetworkStatusMember.severity", with(words(Severity.values()), "ok")),
          Map.entry("NetworkStatusMember.state", words(MemberHealth.State.values())),
          Map.entry("NetworkStatusProblem.severity", words(Severity.values())),
          Map.entry("NetworkStatusSites.state", words(SiteVersions.State.values())),
          Map.entry("NodeBackfill.phase", words(NodeStatus.HistoryPhase.values())),
          Map.entry("NodeStatus.state", words(NetworkState.values())),
          Map.entry("NodeStatus.verdict", words(HealthVerdict.Word.values())),
          Map.entry("Peer.presence", words(NodeStatus.Presence.values())),
          Map.entry("Peer.state", PEER_STATE),
          Map.entry("Peer.status", PEER_STATUS),
          Map.entry("ScoreboardRow.verdict", List.of("pass", "fail", "unknown")),
          Map.entry("StorageRetention.limitedBy", words(StoreUsage.PruningCause.values())),
          Map.entry(
              "SubscriberRow.state", List.of("suspended", "stuck", "connected", "disconnected")),
          Map.entry("TopicMessage.keyStatus", words(KeyStatus.values())),
          Map.entry("TopicMessage.order", words(Placement.Kind.values())),
          Map.entry("TopicSigner.standing", words(Origin.Standing.values())),
          Map.entry("ValueTableRow.role", words(ValueRule.Role.values())));

  private KnownValues() {}

  static Optional<List<String>> of(String schema, String member) {
    return Optional.ofNullable(BY_MEMBER.get(schema + "." + member));
  }

  private static List<String> words(Enum<?>[] values) {
    return Stream.of(values)
        .map(value -> value.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .toList();
  }

  private static List<String> with(List<String> words, String... more) {
    return Stream.concat(words.stream(), Stream.of(more)).toList();
  }
}
