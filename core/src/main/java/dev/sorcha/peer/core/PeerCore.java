package dev.sorcha.peer.core;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LiveSettings;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.membership.Membership;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.refill.Refills;
import dev.sorcha.peer.core.summary.Summaries;
import dev.sorcha.peer.core.trace.Traces;
import dev.sorcha.peer.core.tunnel.Relays;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The protocol of one node: {@link #step} takes an input and returns the effects to carry out.
 *
 * <p>The switch in {@link #handle} is the table of contents of the protocol. Only this class and
 * its parts know several state machines.
 *
 * <p>One thread at a time may call this class, with times that never go back. The same inputs,
 * times and seed give the same effects. Protocol violations of peers are data; an exception from
 * here is a defect, after which the state must not be used.
 */
public final class PeerCore {

  /** The longest pause that a peer can ask for. A guess: ten times the period of its limits. */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  private final NodeConfig config;
  private final Membership membership;
  private final Links links;
  private final Liveness liveness;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final Reconcile reconcile;
  private final Guard guard;
  private final Budgets budgets;
  private final Traces traces;
  private final Summaries summaries;
  private final Refills refills = new Refills();
  private final Dialling dialling;
  private final OwnAddressing addressing;
  private final Presence presence;
  private final Exclusions exclusions;
  private final Contacts contacts;
  private final Calls calls;
  private final Operator operator;
  private final NearLinks near;
  private final Visits visits;
  private final Submissions submissions;
  private final Transactions transactions;
  private final Imports imports;
  private final Repairing repairing;
  private final CatchUp catchUp;
  private final ArchiveLinks archives;
  private final Relaying relaying;

  /**
   * @param random the only source of chance; the same seed repeats a run
   */
  public PeerCore(NodeConfig config, RandomGenerator random) {
    this.config = config;
    this.membership =
        new Membership(
            config.membership(), config.self(), config.listenPort(), config.pinsKeys(), random);
    this.links = new Links(config.link(), config.self().id(), random);
    this.liveness = new Liveness(config.link(), config.membership().metered(), links, random);
    this.gossip = new Gossip(config.gossip(), membership::known, random);

    this.large = new LargeBodies(config, gossip, membership, links, liveness);
    Members members = new Members(config.self().id());
    Relays relays = new Relays(config.self().id());
    KnownPeers around = new KnownPeers(membership, links, members, relays);
    this.outbox = new Outbox(config.outbox(), around, random);
    this.guard = new Guard(config.guard(), members::isRemoved);
    this.budgets = new Budgets(config.limits());
    gossip.storeChecks().limit(config.limits().bytes());
    this.traces = new Traces(config.trace());
    this.dialling = new Dialling(config, membership, links, guard);
    this.addressing = new OwnAddressing(config, membership, links, liveness, budgets, dialling);
    this.summaries =
        new Summaries(
            config.self().id(),
            new SummaryPeers(links, members, liveness, addressing, config.membership().metered()),
            random);
    this.catchUp =
        new CatchUp(
            config,
            new CatchUpPeers(membership, links, members, dialling, summaries),
            gossip,
            large,
            outbox,
            budgets,
            liveness,
            random);
    this.reconcile = catchUp.reconcile();
    this.presence =
        new Presence(
            membership, links, guard, gossip, large, outbox, catchUp, around, addressing, dialling);
    this.exclusions = new Exclusions(config.self().id(), members, membership, links, presence);
    this.contacts =
        new Contacts(
            config,
            membership,
            links,
            liveness,
            guard,
            budgets,
            addressing,
            dialling,
            presence,
            exclusions);
    this.calls =
        new Calls(config, membership, links, liveness, guard, addressing, dialling, presence);
    this.operator = new Operator(membership, links, liveness, guard, dialling, presence);
    this.near = new NearLinks(config.link(), links, membership, dialling, presence);
    this.archives = new ArchiveLinks(config.link(), links, dialling, presence, catchUp.reader());
    this.visits = new Visits(config, links, dialling, presence, random);
    this.submissions =
        new Submissions(config, links, gossip, large, outbox, reconcile, around, exclusions);
    this.relaying =
        new Relaying(
            config.self().id(),
            links,
            members,
            guard,
            around,
            relays,
            outbox.custody().relayed(),
            new CopyConfirmations(
                gossip, large, catchUp.reader(), config.gossip().maxTransactionBytes()));
    this.imports = new Imports(gossip, large);
    this.repairing = new Repairing(membership, gossip, refills, large, this::bodySources);
    this.transactions =
        new Transactions(
            config,
            membership,
            links,
            gossip,
            large,
            outbox,
            catchUp,
            submissions,
            presence,
            exclusions,
            visits,
            guard,
            budgets);
  }

  /** Handles one input and returns its effects, in order. */
  public List<Effect> step(Input input, Instant now) {
    Effects out = new Effects(links);
    handle(input, now, out);
    traces.onStepped(out.written(), now);
    return out.written();
  }

  /**
   * Checks the invariants of the state machines. Tests call it between steps. It changes nothing,
   * and takes time in proportion to the state in memory.
   *
   * @throws IllegalStateException if one is broken
   */
  public void checkInvariants() {
    gossip.checkInvariants();
    outbox.checkInvariants();
    catchUp.checkInvariants();
  }

  private void handle(Input input, Instant now, Effects out) {
    switch (input) {
      case Input.Started started -> onStarted(started, now, out);
      case Input.Reconfigured(var settings) -> onReconfigured(settings, now, out);
      case Input.Submitted submitted -> submissions.onSubmitted(submitted, now, out);
      case Input.SubmittedBatch batch -> submissions.onSubmitted(batch, now, out);
      case Input.SubmittedStaged staged -> submissions.onSubmitted(staged, now, out);
      case Input.CopiesAsked asked -> outbox.onCopiesAsked(asked, now, out);
      case Input.StatusAsked(var id, var replyTo) ->
          submissions.onStatusAsked(id, replyTo, now, out);
      case Input.NodeAsked(var replyTo) -> out.tell(replyTo, new Report.Status(status(now)));
      case Input.RefreshAsked(var only, var replyTo) ->
          operator.onRefreshAsked(only, replyTo, now, out);
      case Input.RemovalAsked(var peer, var replyTo) -> {
        summaries.forget(peer);
        operator.onRemovalAsked(peer, replyTo, now, out);
      }

      case Input.BanAsked(var peer, var time, var reason, var replyTo) ->
          operator.onBanAsked(peer, time, reason, replyTo, now, out);
      case Input.UnbanAsked(var peer, var replyTo) ->
          operator.onUnbanAsked(peer, replyTo, now, out);
      case Input.BansAsked(var replyTo) ->
          out.tell(replyTo, new Report.Bans(guard.bans(now), true));
      case Input.AddressAsked(var fresh, var replyTo) ->
          addressing.onAddressAsked(fresh, replyTo, now, out);

      case Input.TraceAsked(var id, var replyTo) ->
          traces.onAsked(id, askable(), replyTo, now, out);
      case Input.SummariesAsked(var replyTo) -> out.tell(replyTo, summaries.report(now));
      case Input.SummaryMade made -> summaries.onMade(made, now, out);
      case Input.RefillAsked(var id, var replyTo) ->
          refills.onAsked(id, bodySources(), replyTo, out);

      case Input.OfRelay ofRelay -> relaying.onInput(ofRelay, now, out);

      case Input.Imported imported -> imports.onImported(imported, out);
      case Input.ImportedLarge imported -> imports.onImported(imported, out);

      case Input.OutboxAsked(var after, var limit, var replyTo) ->
          outbox.list(after, limit, now, out, (page, _, next) -> next.tell(replyTo, page));
      case Input.DeadLettersAsked(var match, var after, var limit, var replyTo) ->
          out.tell(replyTo, outbox.deadLetters(match, after, limit));
      case Input.RetryAsked(var match, var replyTo) ->
          outbox.onRetryAsked(match, replyTo, now, out);
      case Input.DiscardAsked(var match, var replyTo) ->
          outbox.onDiscardAsked(match, replyTo, now, out);
      case Input.DrainAsked(var timeout, var replyTo) ->
          outbox.onDrainAsked(timeout, replyTo, now, out);

      case Input.LinkUp up -> contacts.onLinkUp(up, now, out);
      case Input.LinkDown(var link, var reason) -> {
        contacts.onLinkDown(link, reason, now, out);
        relaying.onLinkDown(link, now, out);
      }
      case Input.DialAnswered answered -> calls.onDialAnswered(answered, now, out);
      case Input.DialFailed failed -> contacts.onDialFailed(failed, now, out);
      case Input.FrameArrived(var link, var frame, var ours) ->
          onFrame(link, frame, ours, now, out);

      case Input.Received(var from, var request, var replyTo) ->
          onReceived(from, request, replyTo, now, out);
      case Input.Answered(var from, var response) -> onAnswered(from, response, now, out);
      case Input.CallFailed(var to, var request, var failure) ->
          onCallFailed(to, request, failure, now, out);
      case Input.Offended(var peer, var offence, var detail) ->
          presence.onOffence(peer, offence, detail, now, out);

      case Input.BytesRead(var peer, var bytes) -> {
        liveness.onRead(peer, bytes, now);
        budgets.onRead(peer, bytes, now, out).ifPresent(pause -> out.stopReading(peer, pause));
      }
      case Input.LineBusy(var peer) -> outbox.custody().onBusy(peer, now);

      case Input.Vouched vouched -> {
        exclusions.onVouched(vouched, now, out);
        relaying.onVouched(vouched.peer());
      }
      case Input.Excluded(var peer, var byPeer, var why, var detail) ->
          out.publish(new NodeEvent.Excluded(peer, byPeer, why, detail));
      case Input.StatementsKnown(var statements) -> {
        exclusions.onStatements(StatementPage.of(statements), Optional.empty(), now, out);
        relaying.onPeersChanged();
      }

      case Input.Appended(var ids) -> submissions.onAppended(ids, now, out);
      case Input.Committed(var answers) -> onCommitted(answers, now, out);
      case Input.Accepted accepted -> submissions.onAccepted(accepted, now, out);
      case Input.Kept kept -> onKept(kept, now, out);
      case Input.Flushed() -> {
        transactions.onFlushed();
        imports.onFlushed(out);
      }
      case Input.SaveFailed(var change, var detail) -> {
        transactions.onSaveFailed(change, detail, now, out);
        imports.onNotSaved(change, Report.Refusal.STORAGE_ERROR, detail, out);
      }
      case Input.SaveRefused(var change, var code, var detail) -> {
        transactions.onSaveRefused(change, code, detail, now, out);
        imports.onNotSaved(change, code, detail, out);
      }
      case Input.Suspended(var subscriber, var after, var through) ->
          out.publish(new NodeEvent.SubscriberSuspended(subscriber, after, through));
      case Input.OfRepair ofRepair -> repairing.onInput(ofRepair, now, out);
      case Input.Judged judged -> transactions.onJudged(judged, out);
      case Input.Loaded(var id, var body, var reader) ->
          transactions.onLoaded(id, body, reader, now, out);
      case Input.LoadFailed(var id, var reader) -> gossip.server().onLoadFailed(id, reader, out);

      case Input.StoredChecked(var stored) -> gossip.storeChecks().onChecked(stored, now, out);
      case Input.BacklogAnswered response -> submissions.onBacklogAnswered(response, now, out);
      case Input.BodiesLoaded(var ids, var bodies) ->
          submissions.onBodiesLoaded(ids, bodies, now, out);
      case Input.Staged(var id, var chunkIndex) -> {
        large.onStaged(id, chunkIndex, catchUp.reader().firstSeen(id), now, out);
        imports.onStaged(id, out);
      }
      case Input.ChunkLoaded loaded -> transactions.onChunkLoaded(loaded, now, out);
      case Input.ChunkLeft(var peer) -> large.onChunkLeft(peer, out);
      case Input.ContentsLoaded loaded -> transactions.onContentsLoaded(loaded, now, out);
      case Input.OfHistory ofHistory -> catchUp.onInput(ofHistory, now, out);
      case Input.Served(var peer, var id) -> submissions.onFetchedByCall(peer, id, now, out);

      case Input.LookedUp(var findings) -> addressing.onLookedUp(findings, now, out);
      case Input.TimerFired(var timer) -> onTimer(timer, now, out);
      case Input.NetworkChanged() -> {
        links.ladder().onNetworkChanged(now, out);
        addressing.onNetworkChanged(now, out);
      }
      case Input.BatchEnded() -> {
        contacts.onBatchEnded(now, out);
        relaying.onBatchEnded(now, out);
        repairing.onBatchEnded(now, out);
        large.onBatchEnded(now, out);
        catchUp.onBatchEnded(now, out);
        gossip.takeOverflowed().forEach(peer -> onOverflow(peer, now, out));
        reconcile.onBatchEnded(now, out);
        submissions.write(now, out);
        outbox.onBatchEnded(now, out);
      }
      case Input.Stopping() -> {
        submissions.write(now, out);
        outbox.onStopping(out);
        summaries.onStopping(now, out);
        contacts.onStopping(out);
      }
    }
  }

  private void onCommitted(List<Input.OfStore> answers, Instant now, Effects out) {
    for (Input.OfStore answer : answers) {
      // The two common answers skip the long switch, whose cases are tried one by one.
      if (answer instanceof Input.Kept kept) {
        onKept(kept, now, out);
      } else if (answer instanceof Input.Accepted accepted) {
        submissions.onAccepted(accepted, now, out);
      } else {
        handle(answer, now, out);
      }
    }
  }

  private void onKept(Input.Kept kept, Instant now, Effects out) {
    transactions.onKept(kept, imports.isSaving(kept.id()), now, out);
    imports.onKept(kept.id(), kept.flushed(), kept.already(), out);
  }

  /** Announcements of this peer, or to it, were dropped at a bound. */
  private void onOverflow(PeerId peer, Instant now, Effects out) {
    reconcile.onOverflow(peer, now);
    // Answers count as announcements, too. To a node that joins late, an honest peer gives
    // thousands.
    if (gossip.pulls().isFullOf(peer) && !guard.isInGoodStanding(peer, now)) {
      int maxAnnounced = gossip.maxAnnounced();
      budgets.onMet(peer, Limit.ANNOUNCEMENTS, maxAnnounced, now, out);
    }
  }

  private void onTimer(Timer timer, Instant now, Effects out) {
    switch (timer) {
      case Timer.BootstrapDue() -> dialling.onBootstrapDue(now, out);
      case Timer.DiscoveryDue() -> membership.onDiscoveryDue(now, out);
      case Timer.RoundExpired(var number) -> membership.onRoundExpired(number, now, out);
      case Timer.NewsDue() -> membership.onNewsDue(out);
      case Timer.RefreshDue() -> membership.checks().onRefreshDue(now, out);
      case Timer.FeelerDue() -> {
        membership.onFeelerDue(now, out);
        dialling.onFeelerDue(now, out);
      }
      case Timer.DepartedDue() -> membership.checks().onDepartedDue(now, out);
      case Timer.PeersSaveDue() -> contacts.onPeersSaveDue(out);
      case Timer.LinksDue() -> {
        contacts.onLinksDue(now, out);
        guard.onDue(now, out);
      }
      case Timer.ReachExpired(var peer) -> contacts.onReachExpired(peer, now, out);
      case Timer.ProbeExpired() -> contacts.onProbeExpired(now, out);
      case Timer.AddressDue() -> addressing.onAddressDue(now, out);
      case Timer.DialBackDue() -> addressing.onDialBackDue(now, out);
      case Timer.DialDue() -> dialling.onDue(now, out);
      case Timer.NearDue() -> near.onDue(now, out);
      case Timer.VisitDue() -> visits.onDue(now, out);
      case Timer.ClimbDue() -> dialling.onClimbDue(now, out);
      case Timer.PollExpired(var peer, var turn) -> calls.onPollExpired(peer, turn, now, out);
      case Timer.PollDue(var peer) -> links.onPollDue(peer, now, out);
      case Timer.RetryDue() -> links.onRetryDue(now, out);
      case Timer.HelloExpired(var link) -> contacts.onHelloExpired(link, now, out);
      case Timer.PullExpired(var id, var peer) ->
          transactions.onPullExpired(peer, id, liveness, now, out);
      case Timer.PullsSwept() -> gossip.announcements().onSwept(now, out);
      case Timer.TransfersDue() -> large.onDue(now, out);
      case Timer.GossipDue() -> gossip.onGossipDue(now);
      case Timer.RoundDue() -> gossip.onRoundDue(now, out);
      case Timer.ReannounceDue() -> submissions.onDue(now, out);
      case Timer.DrainExpired() -> outbox.onDrainExpired(now, out);
      case Timer.CopiesExpired() -> outbox.copyCallers().expire(now, out);
      case Timer.TraceExpired(var number) -> traces.onExpired(number, out);
      case Timer.SummariesDue() -> summaries.onDue(now, out);
      case Timer.TunnelsDue() -> relaying.onDue(now, out);
      case Timer.RefillExpired(var number, var peer) -> refills.onExpired(number, peer, out);
      case Timer.HistoryDue() -> {
        catchUp.onDue(now, out);
        archives.onDue(now, out);
      }
      case Timer.ReconcileDue() -> transactions.onReconcileDue(now, out);
    }
  }

  private void onStarted(Input.Started started, Instant now, Effects out) {
    guard.onStarted(started.stored().reputations(), now, out);
    gossip.onStarted(started.stored().held());
    catchUp.onStarted(started.stored().history(), now);
    contacts.onStarted(started, now, out);
    near.onStarted(out);
    visits.onStarted(out);
    submissions.onStarted(started.stored(), now, out);
  }

  private void onReconfigured(LiveSettings settings, Instant now, Effects out) {
    links.onReconfigured(settings.maxInbound());
    gossip.onReconfigured(settings.fanout(), settings.rounds(), settings.limits().announced());
    budgets.onReconfigured(settings.limits());
    gossip.storeChecks().limit(settings.limits().bytes());
    outbox.onReconfigured(settings.maxQueued(), settings.attempts());
    membership.onReconfigured(settings.bootstrap(), settings.minHealthyPeers(), now, out);
  }

  // Links.

  private void onFrame(LinkId link, Frame frame, boolean ours, Instant now, Effects out) {
    Optional<PeerId> sender = contacts.onFrame(link, frame, ours, now, out);
    if (frame instanceof Frame.Hello) {
      relaying.onHello(link);
    }
    if (sender.isEmpty()) {
      return;
    }
    PeerId from = sender.get();
    switch (frame) {
      case Frame.Hello hello -> throw new AssertionError("handled by contacts");
      case Frame.Announce(var entries, var wantsCustody, var urgent) -> {
        if (urgent) {
          transactions.onUrgent(from, entries.stream().map(Announcement::id).toList(), now, out);
        }
        transactions.onAnnounce(from, entries, wantsCustody, now, out);
      }
      case Frame.Get(var ids) -> {
        List<TxId> served = gossip.server().onGet(from, ids, out);
        served.forEach(id -> submissions.onFetchedByStream(from, id, now, out));
      }
      case Frame.Body(var claimed, var transaction) -> {
        if (!refills.onBody(from, claimed, transaction, out) && !exclusions.isReadOnly(from)) {
          transactions.onBody(from, claimed, transaction, now, out);
        }
      }
      case Frame.Credit(var eager, var bytes) -> gossip.onCredit(from, eager, bytes);
      case Frame.Push(var entries, var wantsCustody) ->
          transactions.onPush(from, entries, wantsCustody, now, out);
      case Frame.NotFound(var ids) -> {
        for (TxId id : ids) {
          refills.onNotFound(from, id, out);
          transactions.onNotServed(from, id, false, now, out);
        }
      }
      case Frame.Stored(var ids, var held) -> outbox.custody().onStored(from, ids, now, out);
      case Frame.Declined(var ids, var reason) ->
          ids.forEach(id -> outbox.custody().onDeclined(from, id, reason, now, out));
      case Frame.AskPeers(var max) -> membership.lists().onAskPeers(from, max, now, out);
      case Frame.Peers peers ->
          contacts.onPeers(from, links.streams().hostOf(link), peers, now, out);
      case Frame.Ping(var number) -> out.sendOn(link, Dialect.OURS, new Frame.Pong(number));
      case Frame.Pong(var number) -> contacts.onPong(link, from, number, now);
      case Frame.AskReach(var target) -> contacts.onAskReach(from, target, now, out);
      case Frame.Reach(var target, var reached) -> contacts.onReach(target, reached);
      case Frame.AskDialBack(var port) -> addressing.onAskDialBack(link, from, port, now, out);
      case Frame.DialedBack(var outcome, var seenAt) ->
          addressing.onDialedBack(from, outcome, seenAt, now, out);
      case Frame.Goodbye(var reason) -> contacts.onGoodbye(link, from, reason, now, out);
      case Frame.Members members -> {
        exclusions.onFrame(from, members, now, out);
        relaying.onPeersChanged();
      }
      case Frame.Recon recon -> transactions.onRecon(from, recon, now, out);
      case Frame.Trace.Ask(var id) ->
          gossip.checkStored(
              from, id, now, out, (held, at, next) -> traces.onAsk(from, id, held, at, next));
      case Frame.Trace.Told told -> traces.onTold(from, told, now, out);
      case Frame.Summary summary -> summaries.onFrame(from, summary, now, out);
      case Frame.Linked linked -> relaying.onLinked(from, linked, now, out);
      case Frame.Tunnel tunnel -> relaying.onFrame(link, from, tunnel, now, out);
      case Frame.Large chunked -> transactions.onLarge(from, chunked, now, out);
      case Frame.History history -> transactions.onHistory(from, history, now, out);
    }
  }

  /** Peers with a link that understand our frames. */
  private List<PeerId> askable() {
    return links.reachable().stream()
        .filter(
            peer ->
                links.route(peer) instanceof Router.Route.Stream(var link, var dialect)
                    && dialect == Dialect.OURS)
        .toList();
  }

  /** Peers that can be asked for a stored body: by our frames, or by the calls of a fallback. */
  private List<PeerId> bodySources() {
    return links.reachable().stream()
        .filter(
            peer ->
                !(links.route(peer) instanceof Router.Route.Stream(_, var dialect))
                    || dialect == Dialect.OURS)
        .toList();
  }

  // Unary calls.

  private void onReceived(
      Caller from, Request request, ReplyTo<Response> replyTo, Instant now, Effects out) {
    presence.onCalledBy(from);
    Optional<Duration> wait = mustWait(from.id(), request, now, out);
    if (wait.isPresent()) {
      out.respond(replyTo, new Response.Later(request, wait.get()));
      return;
    }
    boolean banned = guard.isBanned(from.id(), now);
    switch (request) {
      case Request.Notify notify -> {
        if (banned || exclusions.isReadOnly(from.id()) || !calls.canReach(from.id(), now, out)) {
          gossip.checkStored(
              from.id(),
              notify.announcement().id(),
              now,
              out,
              (held, _, next) ->
                  next.respond(replyTo, new Response.Ack(notify, held, false, Optional.of(false))));
        } else {
          gossip.announcements().onNotify(from.id(), notify, replyTo, now, out);
          outbox.custody().onAnnounced(from.id(), notify.announcement().id(), now, out);
        }
      }
      case Request.Get get -> {
        if (banned) {
          out.respond(replyTo, new Response.NotFound(get));
        } else if (gossip.server().onGet(from.id(), get, replyTo, out)) {
          submissions.onFetchedByCall(from.id(), get.id(), now, out);
        }
      }
      case Request.PostPart part -> {
        out.respond(replyTo, new Response.PartPosted(part, !banned));
        if (!banned) {
          transactions.onPart(from.id(), part, part.chunkIndex(), part.chunk(), now, out);
        }
      }
      case Request.OfChunks chunks -> large.onAsked(from.id(), chunks, replyTo, banned, out);
      case Request.ListPeers list ->
          out.respond(
              replyTo,
              banned
                  ? new Response.Peers(list, List.of(), 0)
                  : membership.lists().answer(from.id(), list, now));
      case Request.Register register -> calls.onRegister(from, register, replyTo, now, out);
      case Request.Ping ping ->
          out.respond(
              replyTo,
              new Response.Pong(
                  ping, membership.state(), outbox.isDraining() || dialling.isStopping()));
      case Request.Removals asked ->
          out.respond(
              replyTo,
              banned ? new Response.Removals(asked, List.of()) : exclusions.onAsked(asked));
      case Request.Statements call ->
          out.respond(
              replyTo,
              banned
                  ? Response.Statements.none(call)
                  : exclusions.onCalled(from.id(), call, now, out));
      case Request.Poll poll -> calls.onPoll(from, poll, replyTo, now, out);
      case Request.Post post
          when !banned && refills.onBody(from.id(), post.id(), post.body(), out) ->
          out.respond(replyTo, new Response.Posted(post, true));
      case Request.Post post ->
          out.respond(
              replyTo,
              banned || exclusions.isReadOnly(from.id())
                  ? new Response.Posted(post, false)
                  : transactions.onPost(from.id(), post, now, out));
    }
    membership.onContact(from.id(), now);
  }

  /** Counts a call. Returns the time until another try, if the peer is at a limit. */
  private Optional<Duration> mustWait(PeerId from, Request request, Instant now, Effects out) {
    boolean isAnswer =
        (request instanceof Request.Post post
                && (gossip.pulls().wasAsked(from, post.id()) || refills.isAsked(from, post.id())))
            || (request instanceof Request.PostPart part && large.isAsked(from, part.id()));
    boolean isCounted = request instanceof Request.Stream stream && stream.isForGet();
    if (isAnswer || isCounted) {
      return Optional.empty();
    }
    Optional<Duration> wait = budgets.take(from, Limit.REQUESTS, now, out);
    return wait.isEmpty() && request instanceof Request.Register
        ? budgets.take(from, Limit.REGISTRATIONS, now, out)
        : wait;
  }

  private void onAnswered(PeerId from, Response response, Instant now, Effects out) {
    if (response instanceof Response.Later(var request, var wait)) {
      onPostponed(from, request, wait, now, out);
      return;
    }
    switch (response) {
      case Response.Ack ack -> submissions.onAck(from, ack, now, out);
      case Response.Found(var get, var transaction) -> {
        if (!refills.onBody(from, get.id(), transaction, out)) {
          transactions.onFound(from, get, transaction, now, out);
        }
      }
      case Response.NotFound(var get) -> {
        refills.onNotFound(from, get.id(), out);
        gossip.bodies().onNotServed(from, get.id(), out);
      }
      case Response.Part(var request, var chunkIndex, var size, var chunk) ->
          transactions.onPart(from, request, chunkIndex, chunk, now, out);
      case Response.NoPart(var request) -> large.onCallFailed(from, request, "not there", now, out);
      case Response.Contents contents -> {}
      case Response.PartPosted(var part, var taken) -> {
        if (taken && part.chunkIndex() + 1 == Chunk.countOf(part.sizeBytes())) {
          submissions.onFetchedByCall(from, part.id(), now, out);
        }
      }
      case Response.Peers(var list, var peers, var total, var unidentified, _) -> {
        String host = membership.addressOf(from).map(PeerAddress::host).orElse("");
        membership.lists().onUnidentified(from, host, unidentified, now);
        contacts.onPeers(from, host, new Frame.Peers(peers, total), now, out);
      }
      case Response.Registered registered -> links.startPolling(from, now, out);
      case Response.Pong _, Response.Later _ -> {}
      case Response.Removals answer -> exclusions.onAnswered(from, answer, now, out);
      case Response.Statements answer -> exclusions.onAnswered(from, answer, now, out);
      case Response.News news -> transactions.onNews(from, news, now, out);
      case Response.Posted(var post, var taken) -> {
        if (taken) {
          submissions.onFetchedByCall(from, post.id(), now, out);
        }
      }
    }
    calls.onAnswered(from, response, now, out);
  }

  /** A peer asks this node to repeat a call after a while. */
  private void onPostponed(PeerId to, Request request, Duration said, Instant now, Effects out) {
    Duration wait = said.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : said;
    switch (request) {
      case Request.Get(var id) -> gossip.onPostponed(to, id, wait, now);
      case Request.OfChunks chunks -> large.onPostponed(to, chunks, wait, now, out);
      case Request.Notify _, Request.Register _, Request.Poll _ -> {
        if (!links.onPostponed(to, request, wait, now, out)) {
          onCallFailed(to, request, busy(wait), now, out);
        }
      }
      // Repeated anyway, or asked for again.
      case Request.ListPeers _,
          Request.Ping _,
          Request.Post _,
          Request.Removals _,
          Request.Statements _ ->
          onCallFailed(to, request, busy(wait), now, out);
    }
  }

  private static Failure busy(Duration wait) {
    return new Failure(Failure.Kind.BUSY, "asks to wait for " + wait.toSeconds() + " s");
  }

  private void onCallFailed(PeerId to, Request request, Failure failure, Instant now, Effects out) {
    switch (request) {
      case Request.Get(var id) -> {
        refills.onNotFound(to, id, out);
        gossip.bodies().onNotServed(to, id, out);
      }
      // The outbox announces own submissions again until custody. Other peers announce the rest,
      // too.
      case Request.Notify notify -> {
        gossip.onNotified(to);
        links.retry(to, request, failure, now, out);
      }
      case Request.Register register -> links.retry(to, request, failure, now, out);
      case Request.Poll poll -> links.onPollFailed(to, failure, out);
      case Request.ListPeers _, Request.Ping _, Request.Post _, Request.PostPart _ -> {}
      case Request.Removals _, Request.Statements _ -> {}
      case Request.OfChunks chunks -> large.onCallFailed(to, chunks, failure.toString(), now, out);
    }
    calls.onCallFailed(to, request, failure, now, out);
  }

  private List<Usage> usages() {
    List<Usage> all = new ArrayList<>(gossip.usages());
    all.addAll(large.usages());
    all.addAll(exclusions.usages());
    all.addAll(
        List.of(
            membership.lists().usage(),
            reconcile.usage(),
            links.usage(),
            addressing.usage(),
            guard.usage(),
            budgets.usage(),
            catchUp.server().usage(),
            outbox.copyCallers().usage(),
            refills.usage(),
            relaying.usage(),
            summaries.usage()));
    return all;
  }

  private NodeStatus status(Instant now) {
    return new NodeStatus(
        config.self().id(),
        membership.state(),
        membership.stateReason(),
        outbox.queue(),
        gossip.pulls().size(),
        gossip.seen().size(),
        membership.network(now),
        membership.discovery(),
        membership.view(links::pathOf).stream()
            .map(
                view ->
                    view.with(
                        links.ladder().view(view.info().id()), guard.scoreOf(view.info().id())))
            .toList(),
        budgets.limited(now),
        usages(),
        catchUp.history(),
        catchUp.status(now));
  }
}
