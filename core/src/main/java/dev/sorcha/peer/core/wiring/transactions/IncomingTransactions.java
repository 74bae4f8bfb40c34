package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.fallback.Refetches;
import dev.sorcha.peer.core.gossip.BodyVerdict;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.transfer.Transfers;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.catchup.CatchUp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles transactions of peers: {@link Gossip} fetches and spreads them, {@link LargeBodies}
 * fetches large ones, and {@link Reconcile} finds those whose announcement was lost. {@link
 * Submissions} handles own ones.
 */
public final class IncomingTransactions {

  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final CatchUp catchUp;
  private final Senders senders;
  private final Reconcile reconcile;

  public IncomingTransactions(
      Gossip gossip, LargeBodies large, Outbox outbox, CatchUp catchUp, Senders senders) {
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.catchUp = catchUp;
    this.senders = senders;
    this.reconcile = catchUp.reconcile();
  }

  /** A peer announces own submissions whose submitters wait for the copy of this node. */
  public void onUrgent(PeerId from, List<TxId> ids, Instant now, Effects out) {
    if (!ids.isEmpty()
        && !senders.isReadOnly(from)
        && (gossip.acks().isUrgentFlushDue() || senders.mayUrgeFlush(from, now, out))) {
      ids.forEach(gossip.acks()::onUrgent);
    }
  }

  public void onAnnounce(
      PeerId from, List<Announcement> entries, boolean wantsCustody, Instant now, Effects out) {
    if (senders.isReadOnly(from)) {
      refuse(from, entries.stream().map(Announcement::id).toList(), wantsCustody, out);
    } else {
      gossip.onAnnounce(from, entries, wantsCustody, now, out);
      entries.forEach(entry -> outbox.custody().onAnnounced(from, entry.id(), now, out));
    }
  }

  /**
   * Refuses transactions of a read-only peer. It gets the reason for its own submissions, which
   * wait for custody. Transactions of others are dropped without a word: they arrive from others.
   */
  private static void refuse(PeerId from, List<TxId> ids, boolean wantsCustody, Effects out) {
    if (wantsCustody) {
      out.send(from, new Frame.Declined(ids, DeclineReason.READ_ONLY));
      ids.forEach(
          id -> out.publish(new NodeEvent.AnnouncementIgnored(id, from, "the peer is read-only")));
    }
  }

  /**
   * Treats transactions found by reconciliation as announcements of the peer. A read-only peer only
   * learns what it lacks.
   */
  public void onRecon(PeerId from, Frame.Recon frame, Instant now, Effects out) {
    Frame.Recon taken = senders.isReadOnly(from) ? frame.withoutOffers() : frame;
    Reconcile.Heard heard = reconcile.onFrame(from, taken, now, out);
    switch (heard.how()) {
      case WANTED -> gossip.onReconciled(from, heard.entries(), now, out);

      case AWAITED -> {}
    }
    heard.entries().forEach(entry -> outbox.custody().onAnnounced(from, entry.id(), now, out));
  }

  /** A body arrived in answer to a request, or without one. */
  void onBody(PeerId from, TxId claimed, Transaction transaction, Instant now, Effects out) {
    boolean isUnasked = gossip.bodies().isUnasked(from, claimed, transaction);
    boolean isTaken = isUnasked && senders.takeUnaskedBody(from, now, out).isEmpty();
    BodyVerdict verdict =
        isTaken
            ? gossip.bodies().onUnasked(from, transaction, now, out)
            : gossip.onBody(from, claimed, transaction, now, out);
    onVerdict(verdict, from, claimed, transaction, now, out);
  }

  public void onPush(
      PeerId from, List<Pushed> entries, boolean wantsCustody, Instant now, Effects out) {
    if (senders.isReadOnly(from)) {
      refuse(from, entries.stream().map(Pushed::claimed).toList(), wantsCustody, out);
    } else {
      List<TxId> urgent = new ArrayList<>();
      for (Pushed entry : entries) {
        if (entry.urgent()) {
          urgent.add(entry.claimed());
        }
      }
      onUrgent(from, urgent, now, out);
      for (Pushed entry : entries) {
        onPushed(from, entry, wantsCustody, now, out);
      }
    }
  }

  private void onPushed(
      PeerId from, Pushed pushed, boolean wantsCustody, Instant now, Effects out) {
    BodyVerdict verdict = gossip.bodies().onPushed(from, pushed, wantsCustody, now, out);
    onVerdict(verdict, from, pushed.claimed(), pushed.transaction(), now, out);
    if (verdict != BodyVerdict.WRONG_BYTES) {
      outbox.custody().onAnnounced(from, pushed.claimed(), now, out);
    }
  }

  private void onVerdict(
      BodyVerdict verdict,
      PeerId from,
      TxId claimed,
      Transaction transaction,
      Instant now,
      Effects out) {
    boolean wasInvited = verdict == BodyVerdict.NEW;
    if ((wasInvited || verdict == BodyVerdict.UNASKED)
        && !gossip.bodies().defers(claimed, from, wasInvited)) {
      senders.onNewTransaction(from, wasInvited, now, out);
    }
    if (verdict == BodyVerdict.WRONG_BYTES) {
      gossip.refetches().onWrongBytes(from, claimed);
      String detail = "bytes of " + transaction.id() + " as " + claimed;
      senders.onOffence(from, Offence.WRONG_BYTES, detail, now, out);
    }
  }

  public void onPullExpired(PeerId peer, TxId id, LineActivity line, Instant now, Effects out) {
    if (!gossip.pulls().isAsked(peer, id)) {
      return;
    }
    if (gossip.pulls().isOnItsWay(peer, id, senders.isMember(peer), line, now)) {
      out.schedule(gossip.pulls().extension(peer, id, now), new Timer.PullExpired(id, peer));
    } else {
      onNotServed(peer, id, true, now, out);
    }
  }

  void onNotServed(PeerId from, TxId id, boolean silent, Instant now, Effects out) {
    gossip.bodies().onNotServed(from, id, out);
    if (!silent) {
      gossip.refetches().onRefused(from, id);
    }
    if (gossip.pulls().isWithheld(id)) {
      senders.onWithheld(now, out);
    }
    if (reconcile.onNotServed(from, id, silent, now, out)) {
      onFalseClaims(from, now, out);
    }
  }

  void onGetFailed(PeerId from, TxId id, boolean isRefusal, Effects out) {
    gossip.bodies().onNotServed(from, id, out);
    if (isRefusal) {
      gossip.refetches().onRefused(from, id);
    }
  }

  public void onRefetchDue(Instant now, Effects out) {
    Refetches.Fetcher fetcher =
        new Refetches.Fetcher() {
          @Override
          public boolean has(TxId id) {
            return gossip.holdings().has(id);
          }

          @Override
          public boolean isFetching(TxId id) {
            return gossip.isFetching(id) || large.transfers().hasSource(id);
          }

          @Override
          public boolean isBanned(PeerId peer) {
            return senders.isBanned(peer, now);
          }

          @Override
          public void fetchAgain(PeerId from, Announcement what) {
            gossip.fetchAgain(from, what, now, out);
          }
        };
    gossip.refetches().onDue(fetcher, now, out);
  }

  public void onReconcileDue(Instant now, Effects out) {
    reconcile.onTick(now, out).forEach(peer -> onFalseClaims(peer, now, out));
    reconcile.overdue(now).forEach((peer, entries) -> gossip.onOverdue(peer, entries, now, out));
  }

  private void onFalseClaims(PeerId peer, Instant now, Effects out) {
    senders.onOffence(
        peer, Offence.FALSE_CLAIM, "announces transactions that it does not serve", now, out);
  }

  /** A body that was called for arrived. */
  public void onFound(
      PeerId from, Request.Get get, Transaction transaction, Instant now, Effects out) {
    if (transaction.size() > Frame.MAX_WHOLE && transaction.id().equals(get.id())) {
      // The announcement gave no size. A body this large is fetched again, in chunks.
      gossip.bodies().onNotServed(from, get.id(), out);
      Announcement what = new Announcement(get.id(), transaction.size());
      gossip.onAnnounce(from, List.of(what), false, now, out);
    } else {
      onBody(from, get.id(), transaction, now, out);
    }
  }

  public void onLarge(PeerId from, Frame.Large frame, Instant now, Effects out) {
    blame(large.onFrame(from, frame, now, out), now, out);
  }

  public void onPart(
      PeerId from,
      Request.OfChunks request,
      int chunkIndex,
      Chunk chunk,
      Instant now,
      Effects out) {
    blame(large.transfers().onPart(from, request, chunkIndex, chunk, now, out), now, out);
  }

  public void onHistory(PeerId from, Frame.History frame, Instant now, Effects out) {
    catchUp
        .onFrame(from, frame, now, out)
        .ifPresent(detail -> senders.onOffence(from, Offence.WRONG_BYTES, detail, now, out));
  }

  private void blame(List<Transfers.Fault> faults, Instant now, Effects out) {
    for (Transfers.Fault fault : faults) {
      senders.onOffence(fault.peer(), Offence.WRONG_BYTES, fault.detail(), now, out);
    }
  }

  /** Announcements of this peer, or to it, were dropped at a limit. */
  public void onOverflow(PeerId peer, Instant now, Effects out) {
    reconcile.onOverflow(peer, now);
    if (gossip.pulls().isFloodedBy(peer, now)) {
      senders.onTooManyAnnouncements(peer, gossip.maxAnnounced(), now, out);
    }
  }
}
