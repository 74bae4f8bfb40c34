package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Findings about peers that do not admit this node, or that are too old for it. */
final class AdmissionRules {

  private static final String JOIN =
      "ask for an invitation, stop this node, and run 'sorcha-peer network join' with it";

  private static final int MAX_NAMED = 3;

  private AdmissionRules() {}

  static List<Finding> of(Facts facts) {
    Facts.Sightings seen = facts.sightings();
    List<Finding> found = new ArrayList<>();
    if (seen.removed().isPresent()) {
      Removal removal = seen.removed().get();
      found.add(
          new Finding(
              FindingCode.NETWORK_REMOVED,
              "this node was removed from the network at " + Text.plain(removal.describe()),
              removal
                  .successor()
                  .flatMap(_ -> remedyForReplacedKey(facts))
                  .orElse(FindingCode.NETWORK_REMOVED.remedy())));
    }
    if (!seen.otherNetwork().isEmpty()) {
      found.add(new Finding(FindingCode.NETWORK_OTHER, Text.plain(seen.otherNetwork())));
    }
    seen.refusal()
        .map(refusal ->
            new Finding(
                FindingCode.NETWORK_REFUSED,
                Text.count(seen.refusedBy(), "peer")
                    + " refused this node in the last 15 min: "
                    + Wording.ofRefusal(Text.plain(refusal.detail())),
                remedy(refusal, facts)))
        .ifPresent(found::add);
    if (!seen.tooOld().isEmpty()) {
      found.add(tooOld(seen.tooOld(), facts));
    }
    return found;
  }

  private static Finding tooOld(List<Facts.OldPeer> peers, Facts facts) {
    String named =
        peers.reversed().stream()
            .limit(MAX_NAMED)
            .map(it -> facts.names().label(it.id()) + " runs " + Text.plain(it.agent()))
            .collect(Collectors.joining(", "));
    return new Finding(
        FindingCode.PEER_TOO_OLD,
        "this node refused " + Text.count(peers.size(), "peer") + " in the last 15 min: " + named);
  }

  /** A member whose key was replaced still exists, so an ordinary invitation does not help it. */
  private static Optional<String> remedyForReplacedKey(Facts facts) {
    return facts
        .membership()
        .map(membership ->
            membership.authority().isEmpty()
                ? "if this node was restored from a backup that predates a change of its key, run"
                    + " 'sorcha-peer network change-key' here, and take a new backup"
                : "unless another machine has taken this one's place, ask for an invitation made"
                    + " with --replace, stop this node, and run 'sorcha-peer network join' with"
                    + " it");
  }

  private static String remedy(NodeEvent.Excluded refusal, Facts facts) {
    boolean hasOwnAuthority = facts.machine().ownAuthority().certificateFile().isPresent();
    return switch (refusal.why()) {
      case NOT_A_MEMBER ->
          hasOwnAuthority
              ? "ask their operators to add this node's authority to Security.TrustedCAs, or add"
                  + " its intermediate certificates to the file of Security.CertificatePath"
              : JOIN
                  + "; if the network has its own authority, set Security.CertificatePath instead";
      case REMOVED ->
          Removal.isReplacementQuotedIn(refusal.detail())
              ? remedyForReplacedKey(facts).orElse(JOIN)
              : JOIN;
      case NOT_LISTED -> "ask their operators to add this node's ID to Security.AllowedPeers";
      case EXPIRED ->
          "check the clocks of both machines; if they are right, "
              + MachineRules.remedyForExpiry(facts);
      case NOT_YET_VALID -> "set the clocks of both machines by NTP";
      case OTHER_NETWORK -> FindingCode.NETWORK_OTHER.remedy();
      case REVOKED ->
          "the authority has revoked this node's certificate, or its issuer's; ask it for a new"
              + " one, and put that into the file of Security.CertificatePath";
      case WRONG_USAGE, WEAK_KEY, BROKEN_CHAIN ->
          hasOwnAuthority
              ? "ask your authority for a certificate without this fault, and put it into the file"
                  + " of Security.CertificatePath"
              : FindingCode.NETWORK_REFUSED.remedy();
    };
  }
}
