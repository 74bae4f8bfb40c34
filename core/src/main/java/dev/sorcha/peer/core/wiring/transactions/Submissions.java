package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.MembershipControl;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles own submissions: {@link Outbox} keeps them until enough peers have custody, {@link
 * Gossip} announces them. {@link IncomingTransactions} handles those of peers.
 */
public final class Submissions {

  private final NodeConfig config;
  private final Links links;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final Reconcile reconcile;
  private final KnownPeers knownPeers;
  private final MembershipControl membership;

  public Submissions(
      NodeConfig config,
      Links links,
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      Reconcile reconcile,
      KnownPeers knownPeers,
      MembershipControl membership) {
    this.config = config;
    this.links = links;
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.reconcile = reconcile;
    this.knownPeers = knownPeers;
    this.membership = membership;
  }

  public void onStarted(StoredState stored, Instant now, Effects out) {
    outbox.onStarted(stored, now, out);
  }

  public void onSubmitted(Input.Submitted submitted, Instant now, Effects out) {
    Transaction transaction = submitted.transaction();
    refusal(transaction.id(), transaction.size(), submitted.afterFsync(), now)
        .ifPresentOrElse(
            refused -> out.tell(submitted.replyTo(), refused),
            () -> outbox.intake().onSubmitted(submitted, now, out));
  }

  public void onSubmitted(Input.SubmittedStaged staged, Instant now, Effects out) {
    refusal(staged.id(), staged.sizeBytes(), false, now)
        .ifPresentOrElse(
            refused -> out.tell(staged.replyTo(), refused),
            () -> outbox.intake().onSubmitted(staged, now, out));
  }

  public void onSubmitted(Input.SubmittedBatch batch, Instant now, Effects out) {
    outbox.intake().onSubmitted(batch, it -> refusal(it.id(), it.size(), false, now), now, out);
  }

  /** Returns why this node cannot take a submission, however much room it has. */
  private Optional<Report.Refused> refusal(
      TxId id, int sizeBytes, boolean isEnvelope, Instant now) {
    int max = config.gossip().maxTransactionBytes();
    Report.Refused refused = null;
    if (membership.isChangingKey(now)) {
      String detail =
          "this node's key was replaced; it takes submissions once it runs with a new key";
      refused = new Report.Refused(id, Report.Refusal.SHUTTING_DOWN, detail);
    } else if (membership.isRemoved(config.self().id())) {
      String detail = "this node was removed from its network: submit to a member";
      refused = new Report.Refused(id, Report.Refusal.READ_ONLY, detail);
    } else if (!config.roles().distributes()) {
      String detail = "this node is read-only: submit at a node with the role Full";
      refused = new Report.Refused(id, Report.Refusal.READ_ONLY, detail);
    } else if (config.membership().isLeaf() && !isEnvelope) {
      String detail =
          "this node is a leaf, which takes no plain transactions: publish in one of its topics";
      refused = new Report.Refused(id, Report.Refusal.READ_ONLY, detail);
    } else if (sizeBytes == 0) {
      String detail = "the transaction is empty";
      refused = new Report.Refused(id, Report.Refusal.EMPTY, detail);
    } else if (sizeBytes > max) {
      String detail = sizeBytes + " bytes (expected: <= " + max + ")";
      refused = new Report.Refused(id, Report.Refusal.TOO_LARGE, detail);
    }
    return Optional.ofNullable(refused);
  }

  /** Sends new submissions to peers while their fsync runs. */
  public void onAppended(List<TxId> ids, Instant now, Effects out) {
    if (links.reachable().isEmpty()) {
      return;
    }
    for (TxId id : ids) {
      if (!gossip.holdings().has(id)) {
        outbox.intake().onAppended(id, now, out).ifPresent(gossip.holdings()::onOwnAppended);
      }
    }
  }

  void onNotSaved(TxId id, Report.Refusal code, String detail, Instant now, Effects out) {
    if (outbox.intake().onNotSaved(id, code, detail, now, out)) {
      gossip.onSaveFailed(id, detail, out);
    }
  }

  /** An own submission is on disk. */
  public void onAccepted(Input.Accepted accepted, Instant now, Effects out) {
    TxId id = accepted.id();
    outbox.onAccepted(accepted, now, out).ifPresent(own -> serve(own, now, out));
    reconcile.onKnown(id, now, out);
  }

  /** Serves a submission even if its bytes had been pruned. */
  private void serve(Outbox.Own own, Instant now, Effects out) {
    TxId id = own.what().id();
    if (own.wasAppended()) {
      gossip.onOwnFlushed(id);
    }
    own.body()
        .map(gossip::onAccepted)
        .orElseGet(() -> large.onAccepted(own.what(), out))
        .forEach(peer -> outbox.custody().onAnnounced(peer, id, now, out));
  }

  public void onStatusAsked(
      TxId id, ReplyTo<Report.TransactionStatus> replyTo, Instant now, Effects out) {
    gossip.checkStored(
        id,
        now,
        out,
        (held, at, next) ->
            outbox.whenLoaded(id, at, next, (_, last) -> last.tell(replyTo, statusOf(id, held))));
  }

  private Report.TransactionStatus statusOf(TxId id, boolean held) {
    return outbox
        .statusOf(id, held)
        .with(large.transfers().arriving(id), large.server().sentOf(id));
  }

  public void onBodiesLoaded(List<TxId> ids, List<Transaction> bodies, Instant now, Effects out) {
    Map<TxId, Transaction> read = new LinkedHashMap<>();
    bodies.forEach(body -> read.put(body.id(), body));
    for (TxId id : ids) {
      Optional<Transaction> body = Optional.ofNullable(read.get(id));
      gossip.broadcast().onOfferRead(id, body, outbox.custody().holders(id), now, out);
    }
  }

  /**
   * Sends the announcements of this batch. Due outbox entries go first, so that they travel in the
   * same lists. Those of a node that has become read-only wait until it is full again.
   */
  public void write(Instant now, Effects out) {
    if (config.roles().distributes()) {
      offer(now, out);
    }
    gossip
        .onBatchEnded(now, out)
        .forEach(told -> outbox.custody().onTold(told.peer(), told.ids(), now));
  }

  private void offer(Instant now, Effects out) {
    for (Outbox.Offer offer :
        outbox
            .custody()
            .offers(now, (what, backlog) -> gossip.broadcast().takesOffer(what, backlog, now))) {
      gossip.onPending(offer.what(), offer.wasDamaged());
      if (offer.first()) {
        List<PeerId> holders = outbox.custody().holders(offer.what().id());
        gossip.broadcast().onAwaited(offer.what().id(), offer.urged());
        gossip.broadcast().onOffered(offer.what(), holders, now, out);
        // Holders need no body, but their acks may count towards custody.
        tellAll(offer.what(), holders);
      } else {
        tellAll(offer.what(), links.reachable());
      }
    }
  }

  public void onDue(Instant now, Effects out) {
    knownPeers.forget();
    List<PeerId> linkedPeers =
        links.reachable().stream()
            .filter(
                it -> links.route(it) instanceof Router.Route.Stream || knownPeers.acknowledges(it))
            .toList();
    for (Outbox.Reannouncement reannouncement : outbox.custody().onDue(linkedPeers, now, out)) {
      reannouncement.peers().forEach(peer -> gossip.onReminderDue(reannouncement.what(), peer));
    }
  }

  private void tellAll(Announcement own, List<PeerId> peers) {
    for (PeerId peer : peers) {
      if (!outbox.custody().isWantedFrom(peer, own.id())) {
        continue;
      }
      if (outbox.custody().hasFailed(own.id())) {
        gossip.onRetried(own, peer);
      } else {
        gossip.onReannounced(own, peer);
      }
    }
  }

  public void onStored(PeerId from, List<TxId> ids, Instant now, Effects out) {
    gossip.onSettled(from, ids);
    outbox.custody().onStored(from, ids, now, out);
  }

  public void onDeclined(PeerId from, Frame.Declined declined, Instant now, Effects out) {
    List<TxId> ids = declined.ids();
    DeclineReason reason = declined.reason();
    gossip.onSettled(from, ids);
    if (reason == DeclineReason.TOPIC_NOT_GRANTED && membership.differsFrom(from)) {
      // The hub may lack a new grant. It is asked again while the statements are exchanged.
      return;
    }
    ids.forEach(id -> outbox.custody().onDeclined(from, id, reason, declined.detail(), now, out));
  }

  // Custody of peers without our frames.

  /** A legacy peer has no custody message: a completed fetch counts. */
  public void onFetchedByStream(PeerId peer, TxId id, Instant now, Effects out) {
    outbox.custody().onFetched(peer, id, now);
    if (hasLegacyStream(peer)) {
      outbox.custody().onStored(peer, id, now, out);
    }
  }

  boolean hasLegacyStream(PeerId peer) {
    return links.route(peer) instanceof Router.Route.Stream(_, var dialect)
        && dialect == Dialect.LEGACY;
  }

  public void onFetchedByCall(PeerId peer, TxId id, Instant now, Effects out) {
    outbox.custody().onFetched(peer, id, now);
    if (knownPeers.cannotAcknowledge(peer)) {
      outbox.custody().onStored(peer, id, now, out);
    }
  }

  public void onAck(PeerId from, Response.Ack ack, Instant now, Effects out) {
    gossip.onAck(from, ack);
    TxId id = ack.request().announcement().id();
    knownPeers.setConfirming(from, ack.durable().isPresent());
    if (links.streams().speaksOurs(from)) {
      return;
    }
    if (ack.durable().orElse(false)) {
      outbox.custody().onStored(from, id, now, out);
    } else if (ack.alreadyKnown() && ack.durable().isEmpty()) {
      outbox.custody().onKnownToLegacyPeer(from, id, now, out);
    } else if (ack.durable().isEmpty()
        && outbox.custody().hasUncountedFetch(from, id, ack.willRequest())) {
      outbox.custody().onStored(from, id, now, out);
    } else if (!ack.alreadyKnown() && !ack.willRequest()) {
      outbox.custody().onDeclined(from, id, DeclineReason.OTHER, "", now, out);
    }
  }
}
