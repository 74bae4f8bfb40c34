package dev.sorcha.peer.core;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.PieceFor;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.gossip.BodyVerdict;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.membership.Membership;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.transfer.Transfers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles transactions of peers: {@link Gossip} fetches and spreads them, {@link LargeBodies}
 * fetches large ones, {@link Reconcile} finds those whose announcement was lost. {@link
 * Submissions} handles own ones.
 */
final class Transactions {

  private final NodeConfig config;
  private final Membership membership;
  private final Links links;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final Reconcile reconcile;
  private final CatchUp catchUp;
  private final Submissions submissions;
  private final Presence presence;
  private final Exclusions exclusions;
  private final Visits visits;
  private final Guard guard;
  private final Budgets budgets;
  private final PolledBacklogs polled;

  Transactions(
      NodeConfig config,
      Membership membership,
      Links links,
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      CatchUp catchUp,
      Submissions submissions,
      Presence presence,
      Exclusions exclusions,
      Visits visits,
      Guard guard,
      Budgets budgets) {
    this.config = config;
    this.membership = membership;
    this.links = links;
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.reconcile = catchUp.reconcile();
    this.catchUp = catchUp;
    this.submissions = submissions;
    this.presence = presence;
    this.exclusions = exclusions;
    this.visits = visits;
    this.guard = guard;
    this.budgets = budgets;
    this.polled = new PolledBacklogs(gossip, config.gossip().recentOnLinkUp());
  }

  // The store.

  /**
   * A transaction from a peer is on disk.
   *
   * <p>An archive's store knows more IDs than gossip, so gossip may fetch an old transaction again.
   * If it offered that as its newest, archives would pass it around for ever, and other nodes would
   * deliver it again.
   *
   * @param isImported whether it comes from a file, in which case the operator decides what is
   *     offered
   */
  void onKept(Input.Kept kept, boolean isImported, Instant now, Effects out) {
    TxId id = kept.id();
    boolean isOld =
        !isImported
            && kept.laterRecords() >= gossip.seen().maxOffered()
            && !gossip.holdings().isSeen(id);
    gossip.onKept(id);
    if (kept.flushed()) {
      gossip.acks().onFlushed();
    }
    large.onKept(id, now, out);
    if (isOld) {
      gossip.seen().gone(id);
    }
    catchUp.onKept(id, now, out);
  }

  /** An fsync has returned. */
  void onFlushed() {
    gossip.acks().onFlushed();
  }

  void onSaveRefused(
      Change.OfBody change, Report.Refusal code, String detail, Instant now, Effects out) {
    if (change instanceof Change.Accept(var transaction, _)) {
      submissions.onNotSaved(transaction.id(), code, detail, now, out);
    } else if (change instanceof Change.Large.Accept(var id, var size, var stage)) {
      submissions.onNotSaved(id, code, detail, now, out);
    } else {
      onSaveFailed(change, detail, now, out);
    }
  }

  void onSaveFailed(Change.OfBody change, String detail, Instant now, Effects out) {
    switch (change) {
      case Change.Accept(var transaction, _) ->
          submissions.onNotSaved(transaction.id(), Report.Refusal.STORAGE_ERROR, detail, now, out);
      case Change.Keep(var transaction, var from, _, _, _) -> {
        gossip.onSaveFailed(transaction.id(), detail, out);
        catchUp.reader().onSaveFailed(transaction.id(), detail, now, out);
      }
      case Change.Large.Accept(var id, var size, var stage) ->
          submissions.onNotSaved(id, Report.Refusal.STORAGE_ERROR, detail, now, out);
      case Change.Large.Stage stage -> {
        large.onSaveFailed(stage.id(), detail, out);
        catchUp.reader().onSaveFailed(stage.id(), detail, now, out);
      }
      case Change.Large.Keep(var id, var size, var from, _, _) ->
          large.onSaveFailed(id, detail, out);
    }
  }

  /**
   * Stops spreading a transaction that a local subscriber rejects, if the configuration says so. An
   * own submission is spread regardless: its submitter has a promise.
   */
  void onJudged(Input.Judged judged, Effects out) {
    boolean stops =
        judged.rejected() && config.gossip().obeysVerdicts() && !outbox.isPromised(judged.id());
    if (stops) {
      gossip.onRejected(judged.id());
    } else {
      gossip.holdings().tolerate(judged.id(), judged.sizeBytes());
    }
    if (!judged.accepted()) {
      out.publish(new NodeEvent.Rejected(judged.id(), judged.subscriber(), judged.reason(), stops));
    }
  }

  void onLoaded(TxId id, Optional<Transaction> body, LoadFor reader, Instant now, Effects out) {
    gossip.server().onLoaded(id, body, reader, out);
    if (body.isPresent()) {
      switch (reader) {
        case LoadFor.Peer(var peer) -> submissions.onFetchedByStream(peer, id, now, out);
        case LoadFor.Call(var from, var replyTo, var get) ->
            submissions.onFetchedByCall(from, id, now, out);
      }
    } else {
      reconcile.onPruned(id);
      outbox.custody().onDamaged(id, now, out);
    }
  }

  void onContentsLoaded(Input.ContentsLoaded loaded, Instant now, Effects out) {
    large.onContentsLoaded(loaded.id(), loaded.manifest(), loaded.reader(), out);
    if (loaded.manifest().isEmpty()) {
      reconcile.onPruned(loaded.id());
      outbox.custody().onDamaged(loaded.id(), now, out);
    }
  }

  void onChunkLoaded(Input.ChunkLoaded loaded, Instant now, Effects out) {
    boolean last = large.onChunkLoaded(loaded, out);
    loaded
        .chunk()
        .ifPresent(_ -> outbox.custody().onChunkFetched(loaded.id(), loaded.chunkIndex()));
    if (last && loaded.reader() instanceof PieceFor.Call(var from, var replyTo, var request)) {
      submissions.onFetchedByCall(from, loaded.id(), now, out);
    }
  }

  // Announcements and bodies.

  /** A peer announces own submissions whose submitters wait for the copy of this node. */
  void onUrgent(PeerId from, List<TxId> ids, Instant now, Effects out) {
    if (!ids.isEmpty() && !exclusions.isReadOnly(from) && mayHurry(from, now, out)) {
      ids.forEach(gossip.acks()::onUrgent);
    }
  }

  /** Beyond its limit, the bodies of a peer wait for the regular flush. */
  private boolean mayHurry(PeerId from, Instant now, Effects out) {
    return gossip.acks().isHurrying()
        || budgets.takeFlush(from, guard.isInGoodStanding(from, now), now, out);
  }

  void onAnnounce(
      PeerId from, List<Announcement> entries, boolean wantsCustody, Instant now, Effects out) {
    if (exclusions.isReadOnly(from)) {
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
  void onRecon(PeerId from, Frame.Recon frame, Instant now, Effects out) {
    Frame.Recon taken = exclusions.isReadOnly(from) ? frame.withoutOffers() : frame;
    Reconcile.Heard heard = reconcile.onFrame(from, taken, now, out);
    switch (heard.how()) {
      case WANTED -> gossip.onAnnounce(from, heard.entries(), false, now, out);

      case AWAITED -> {}
    }
    heard.entries().forEach(entry -> outbox.custody().onAnnounced(from, entry.id(), now, out));
  }

  /** A body arrived in answer to a request, or without one. */
  void onBody(PeerId from, TxId claimed, Transaction transaction, Instant now, Effects out) {
    boolean isUnasked = gossip.bodies().isUnasked(from, claimed, transaction);
    boolean isTaken = isUnasked && mustWait(from, now, out).isEmpty();
    onBody(from, claimed, transaction, isTaken, now, out);
  }

  /**
   * A peer posts a body. Beyond its limit the body counts as an announcement, unless this node
   * could not fetch it: then the peer must wait.
   */
  Response onPost(PeerId from, Request.Post post, Instant now, Effects out) {
    boolean isUnasked = gossip.bodies().isUnasked(from, post.id(), post.body());
    Optional<Duration> wait = isUnasked ? mustWait(from, now, out) : Optional.empty();
    if (wait.isPresent() && links.route(from) instanceof Router.Route.None) {
      return new Response.Later(post, wait.get());
    }
    boolean isTaken = isUnasked && wait.isEmpty();
    return new Response.Posted(post, onBody(from, post.id(), post.body(), isTaken, now, out));
  }

  /** Counts a body without a request. */
  private Optional<Duration> mustWait(PeerId from, Instant now, Effects out) {
    return budgets.takeBody(from, guard.isInGoodStanding(from, now), now, out);
  }

  /**
   * @param isTaken whether to take a body that nobody asked for
   * @return whether the bytes match the claimed ID and the node has them
   */
  private boolean onBody(
      PeerId from,
      TxId claimed,
      Transaction transaction,
      boolean isTaken,
      Instant now,
      Effects out) {
    BodyVerdict verdict =
        isTaken
            ? gossip.bodies().onUnasked(from, transaction, now, out)
            : gossip.onBody(from, claimed, transaction, now, out);
    onVerdict(verdict, from, claimed, transaction, now, out);
    return switch (verdict) {
      case NEW, UNASKED, DUPLICATE -> true;
      case UNSOLICITED, WRONG_BYTES -> false;
    };
  }

  void onPush(PeerId from, List<Pushed> entries, boolean wantsCustody, Instant now, Effects out) {
    if (exclusions.isReadOnly(from)) {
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
    if (verdict == BodyVerdict.NEW || verdict == BodyVerdict.UNASKED) {
      membership.onNewTransaction();
      visits.onLearned(from);
    }
    if (verdict == BodyVerdict.NEW) {
      presence.onDelivered(from, now, out);
    }
    if (verdict == BodyVerdict.WRONG_BYTES) {
      String detail = "bytes of " + transaction.id() + " as " + claimed;
      presence.onOffence(from, Offence.WRONG_BYTES, detail, now, out);
    }
  }

  void onPullExpired(PeerId peer, TxId id, LineActivity line, Instant now, Effects out) {
    if (!gossip.pulls().isAsked(peer, id)) {
      return;
    }
    if (gossip.pulls().isOnItsWay(peer, id, exclusions.isPresentMember(peer), line, now)) {
      out.schedule(gossip.pulls().extension(peer, id, now), new Timer.PullExpired(id, peer));
    } else {
      onNotServed(peer, id, true, now, out);
    }
  }

  void onNotServed(PeerId from, TxId id, boolean silent, Instant now, Effects out) {
    gossip.bodies().onNotServed(from, id, out);
    if (reconcile.onNotServed(from, id, silent, now, out)) {
      onFalseClaims(from, now, out);
    }
  }

  void onReconcileDue(Instant now, Effects out) {
    reconcile.onTick(now, out).forEach(peer -> onFalseClaims(peer, now, out));
    reconcile.overdue(now).forEach((peer, entries) -> gossip.onOverdue(peer, entries, now, out));
  }

  private void onFalseClaims(PeerId peer, Instant now, Effects out) {
    presence.onOffence(
        peer, Offence.FALSE_CLAIM, "announces transactions that it does not serve", now, out);
  }

  /** A body that was called for arrived. */
  void onFound(PeerId from, Request.Get get, Transaction transaction, Instant now, Effects out) {
    if (transaction.size() > Frame.MAX_WHOLE && transaction.id().equals(get.id())) {
      // The announcement gave no size. A body this large is fetched again, in chunks.
      gossip.bodies().onNotServed(from, get.id(), out);
      Announcement what = new Announcement(get.id(), transaction.size());
      gossip.onAnnounce(from, List.of(what), false, now, out);
    } else {
      onBody(from, get.id(), transaction, now, out);
    }
  }

  void onLarge(PeerId from, Frame.Large frame, Instant now, Effects out) {
    blame(large.onFrame(from, frame, catchUp.server(), now, out), now, out);
  }

  void onPart(
      PeerId from,
      Request.OfChunks request,
      int chunkIndex,
      Chunk chunk,
      Instant now,
      Effects out) {
    blame(large.onPart(from, request, chunkIndex, chunk, now, out), now, out);
  }

  void onHistory(PeerId from, Frame.History frame, Instant now, Effects out) {
    catchUp
        .onFrame(from, frame, now, out)
        .ifPresent(detail -> presence.onOffence(from, Offence.WRONG_BYTES, detail, now, out));
  }

  private void blame(List<Transfers.Fault> faults, Instant now, Effects out) {
    for (Transfers.Fault fault : faults) {
      presence.onOffence(fault.peer(), Offence.WRONG_BYTES, fault.detail(), now, out);
    }
  }

  void onNews(PeerId from, Response.News news, Instant now, Effects out) {
    if (!exclusions.isReadOnly(from)) {
      polled.onNews(from, news, out);
    }
    onAnnounce(from, news.entries(), false, now, out);
    gossip.server().onGet(from, news.wanted(), out);
    news.parts().forEach(ask -> large.onAskedInNews(from, ask, out));
    links.onNews(from, news, now, out);
  }
}
