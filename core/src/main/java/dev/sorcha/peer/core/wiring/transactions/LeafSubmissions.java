package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.members.MembershipControl;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.LeafComparisons;
import dev.sorcha.peer.core.topics.LeafIntake;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles the announcements and bodies of leaves. Until a leaf's admission is known, they are
 * ignored, and its outbox repeats them. A leaf waits for a silent hub without end, so whatever this
 * node will never take must be declined.
 */
public final class LeafSubmissions {

  private final Members members;
  private final MembershipControl membership;
  private final LeafIntake intake;
  private final LeafComparisons comparisons;
  private final Gossip gossip;
  private final IncomingTransactions incoming;
  private final Senders senders;

  public LeafSubmissions(
      Members members,
      MembershipControl membership,
      LeafIntake intake,
      LeafComparisons comparisons,
      Gossip gossip,
      IncomingTransactions incoming,
      Senders senders) {
    this.members = members;
    this.membership = membership;
    this.intake = intake;
    this.comparisons = comparisons;
    this.gossip = gossip;
    this.incoming = incoming;
    this.senders = senders;
  }

  /**
   * Gossip never hears of an oversized transaction, because it would report a gap to all readers.
   */
  public void onAnnounce(PeerId leaf, Frame.Announce announce, Instant now, Effects out) {
    if (members.rightsOf(leaf).isEmpty()) {
      return;
    }
    List<Announcement> taken = new ArrayList<>();
    List<TxId> tooLarge = new ArrayList<>();
    for (Announcement entry : announce.entries()) {
      if (intake.isTooLarge(entry.sizeBytes())) {
        tooLarge.add(entry.id());
      } else {
        taken.add(entry);
      }
    }
    if (!tooLarge.isEmpty()) {
      out.send(leaf, new Frame.Declined(tooLarge, DeclineReason.TOO_LARGE));
    }
    if (announce.urgent()) {
      incoming.onUrgent(leaf, taken.stream().map(Announcement::id).toList(), now, out);
    }
    gossip.onAnnounce(leaf, taken, /* wantsCustody= */ true, now, out);
  }

  /** A body that gossip has requested has arrived. */
  void onBody(PeerId leaf, Frame.Body body, Instant now, Effects out) {
    TxId id = body.claimed();
    if (gossip.holdings().isSaving(id)) {
      return;
    }
    gossip.pulls().onLeafServed(leaf, id, body.transaction().size(), now);
    Optional<LeafIntake.Refusal> refusal =
        intake.refusalOf(
            leaf,
            members.rightsOf(leaf).orElse(LeafRights.NONE),
            comparisons
                .requestedOrigin(leaf, id)
                .flatMap(members::memberOf)
                .map(member -> new LeafIntake.Origin(member.keys(), member.leaf())),
            id,
            body.transaction());
    if (refusal.isEmpty()) {
      incoming.onBody(leaf, id, body.transaction(), now, out);
      return;
    }
    gossip.pulls().onDeclined(leaf, id);
    comparisons.onUnobtainable(leaf, id);
    if (refusal.get().reason() == DeclineReason.TOPIC_NOT_GRANTED) {
      // The leaf believes this refusal only from a hub that has the same statements.
      membership.sendDigest(leaf, out);
    }
    out.send(leaf, new Frame.Declined(List.of(id), refusal.get().reason()));
    out.publish(new NodeEvent.AnnouncementIgnored(id, leaf, refusal.get().reason().words()));
    refusal
        .get()
        .offence()
        .ifPresent(it -> senders.onOffence(leaf, it, "an invalid envelope for " + id, now, out));
  }

  /** The comparison of a leaf's streams fetches through gossip. */
  void onNotFound(PeerId peer, TxId id) {
    comparisons.onUnobtainable(peer, id);
  }

  /** Applies the same checks to a body that was requested after a hint. */
  boolean takesHinted(PeerId leaf, Frame.Body body, Instant now, Effects out) {
    TxId id = body.claimed();
    Optional<LeafIntake.Refusal> refusal =
        intake.refusalOf(
            leaf, members.rightsOf(leaf).orElse(LeafRights.NONE), id, body.transaction());
    refusal
        .flatMap(LeafIntake.Refusal::offence)
        .ifPresent(it -> senders.onOffence(leaf, it, "an invalid envelope for " + id, now, out));
    return refusal.isEmpty();
  }
}
