package dev.sorcha.peer.core;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LiveSettings;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.LeafLinks;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.members.MembershipControl;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.refill.LeafRepairs;
import dev.sorcha.peer.core.refill.Refills;
import dev.sorcha.peer.core.summary.Summaries;
import dev.sorcha.peer.core.topics.Envelopes;
import dev.sorcha.peer.core.topics.HubChoice;
import dev.sorcha.peer.core.topics.IdleMode;
import dev.sorcha.peer.core.topics.LeafIntake;
import dev.sorcha.peer.core.trace.Traces;
import dev.sorcha.peer.core.tunnel.Relays;
import dev.sorcha.peer.core.wiring.bodies.Imports;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.bodies.Repairing;
import dev.sorcha.peer.core.wiring.catchup.CatchUp;
import dev.sorcha.peer.core.wiring.connections.ArchiveLinks;
import dev.sorcha.peer.core.wiring.connections.AuditConnections;
import dev.sorcha.peer.core.wiring.connections.Conditions;
import dev.sorcha.peer.core.wiring.connections.HubLinks;
import dev.sorcha.peer.core.wiring.connections.LinkedPeers;
import dev.sorcha.peer.core.wiring.connections.NearLinks;
import dev.sorcha.peer.core.wiring.connections.PeerCommands;
import dev.sorcha.peer.core.wiring.connections.PeerLifecycle;
import dev.sorcha.peer.core.wiring.connections.TransactionPeers;
import dev.sorcha.peer.core.wiring.connections.UnaryPeers;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import dev.sorcha.peer.core.wiring.dialling.OwnAddressing;
import dev.sorcha.peer.core.wiring.dialling.SummaryPeers;
import dev.sorcha.peer.core.wiring.relaying.CopyConfirmations;
import dev.sorcha.peer.core.wiring.relaying.Relaying;
import dev.sorcha.peer.core.wiring.transactions.BodyRequests;
import dev.sorcha.peer.core.wiring.transactions.IncomingTransactions;
import dev.sorcha.peer.core.wiring.transactions.LeafSubmissions;
import dev.sorcha.peer.core.wiring.transactions.Senders;
import dev.sorcha.peer.core.wiring.transactions.StoreResults;
import dev.sorcha.peer.core.wiring.transactions.Submissions;
import dev.sorcha.peer.core.wiring.transactions.TraceQuestions;
import dev.sorcha.peer.core.wiring.transactions.UnaryTransactions;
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
 * the packages in {@code wiring} know several state machines.
 *
 * <p>One thread at a time may call this class, with times that never go back. The same inputs,
 * times and seed give the same effects. Protocol violations of peers are data; an exception from
 * here is a defect, after which the state must not be used.
 */
public final class PeerCore {

  /** The longest pause that a peer can ask for. A guess: ten times the period of its limits. */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  private final NodeConfig config;
  private final PeerDirectory directory;
  private final Links links;
  private final Liveness liveness;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final Reconcile reconcile;
  private final Guard guard;
  private final Budgets budgets;
  private final Traces traces;
  private final TraceQuestions traceQuestions;
  private final Summaries summaries;
  private final Refills refills;
  private final LeafRepairs leafRepairs;
  private final Dialling dialling;
  private final OwnAddressing addressing;
  private final PeerLifecycle lifecycle;
  private final MembershipControl membership;
  private final LinkedPeers linkedPeers;
  private final UnaryPeers unaryPeers;
  private final PeerCommands commands;
  private final NearLinks near;
  private final AuditConnections audits;
  private final Submissions submissions;
  private final Senders senders;
  private final IncomingTransactions incoming;
  private final LeafSubmissions fromLeaves;
  private final BodyRequests requests;
  private final UnaryTransactions unaryTransactions;
  private final StoreResults stored;
  private final Imports imports;
  private final Repairing repairing;
  private final CatchUp catchUp;
  private final ArchiveLinks archives;
  private final Relaying relaying;
  private final Conditions conditions;
  private final HubLinks hubs;
  private final IdleMode idle;

  private boolean hasDisk = true;

  /** Also true if the node needs none. */
  private boolean hasValidator = true;

  /** The core of a node that takes no messages from leaves. */
  public PeerCore(NodeConfig config, RandomGenerator random) {
    this(config, Envelopes.NONE, random);
  }

  /**
   * @param random the only source of chance; the same seed repeats a run
   */
  public PeerCore(NodeConfig config, Envelopes envelopes, RandomGenerator random) {
    this.config = config;
    this.directory =
        new PeerDirectory(
            config.membership(), config.self(), config.listenPort(), config.pinsKeys(), random);
    Members members = new Members(config.self().id());
    boolean isLeaf = config.membership().isLeaf();
    this.idle = new IdleMode(isLeaf);
    int maxLeaves = config.roles().distributes() && !isLeaf ? LeafLinks.MAX_PER_HUB : 0;
    this.links =
        new Links(
            config.link(),
            config.self().id(),
            new LeafLinks(isLeaf, members::isLeaf, maxLeaves),
            random);
    links.streams().setOffersHints(config.sendsHints());
    this.liveness =
        new Liveness(config.link(), config.membership().isOutboundOnly(), links, random);
    this.gossip = new Gossip(config.gossip(), directory::known, random);

    this.large = new LargeBodies(config, gossip, directory, links, liveness);
    this.leafRepairs = new LeafRepairs(links, liveness, members::keysOfLeaf);
    this.refills = new Refills(links, liveness, gossip.pulls()::isAsked, leafRepairs::onWanted);

    Relays relays = new Relays(config.self().id());
    KnownPeers knownPeers = new KnownPeers(directory, links, members, relays, isLeaf);
    gossip.broadcast().setDependents(knownPeers::dependsOnAnnouncements);
    this.outbox = new Outbox(config.outbox(), !config.priority().isEmpty(), knownPeers, random);
    this.guard = new Guard(config.guard(), members::isRemoved);
    directory.lists().setBans(guard::isBanned);
    this.budgets = new Budgets(config.limits());
    gossip.storeChecks().limit(config.limits().bytes());
    this.traces = new Traces(config.trace());
    HubChoice hubChoice = new HubChoice(config.membership().maxLinks(), random);
    this.dialling = new Dialling(config, directory, links, guard, hubChoice);
    this.addressing = new OwnAddressing(config, directory, links, liveness, budgets, dialling);
    this.summaries =
        new Summaries(
            config.self().id(),
            new SummaryPeers(links, members, liveness, addressing, config.membership().metered()),
            random);
    this.catchUp =
        new CatchUp(
            config,
            directory,
            links,
            members,
            knownPeers,
            dialling,
            summaries,
            gossip,
            large,
            outbox,
            budgets,
            liveness,
            random);
    this.reconcile = catchUp.reconcile();
    this.traceQuestions =
        new TraceQuestions(traces, links, members, gossip, catchUp, !config.pinsKeys());
    this.lifecycle =
        new PeerLifecycle(
            directory,
            links,
            guard,
            new TransactionPeers(links, gossip, large, outbox, catchUp),
            knownPeers,
            addressing,
            dialling);
    this.membership = new MembershipControl(config.self().id(), members, lifecycle);
    this.conditions =
        new Conditions(config.self().id(), links, knownPeers, membership, gossip, outbox, catchUp);
    this.linkedPeers =
        new LinkedPeers(
            config,
            directory,
            links,
            liveness,
            guard,
            budgets,
            addressing,
            dialling,
            lifecycle,
            membership);
    this.unaryPeers =
        new UnaryPeers(config, directory, links, liveness, guard, addressing, dialling, lifecycle);
    this.commands = new PeerCommands(directory, links, liveness, guard, dialling, lifecycle);
    this.near = new NearLinks(config.link(), links, directory, dialling, lifecycle);
    this.hubs = new HubLinks(hubChoice, links, dialling, lifecycle);
    this.archives = new ArchiveLinks(config.link(), links, dialling, lifecycle, catchUp.reader());
    this.audits = new AuditConnections(config, gossip, links, dialling, lifecycle, random);
    this.submissions =
        new Submissions(config, links, gossip, large, outbox, reconcile, knownPeers, membership);
    this.relaying =
        new Relaying(
            config.self().id(),
            links,
            members,
            guard,
            knownPeers,
            relays,
            outbox.custody().relayed(),
            new CopyConfirmations(
                gossip, large, catchUp.reader(), config.gossip().maxTransactionBytes()));
    this.imports = new Imports(gossip, large);
    this.repairing =
        new Repairing(
            directory,
            links,
            members,
            gossip,
            outbox,
            refills,
            leafRepairs,
            large,
            this::bodySources);
    this.senders = new Senders(knownPeers, guard, budgets, directory, lifecycle, audits);
    this.incoming = new IncomingTransactions(gossip, large, outbox, catchUp, senders);
    this.fromLeaves =
        new LeafSubmissions(
            members,
            membership,
            new LeafIntake(envelopes, members::keysOfLeaf, config.gossip().maxTransactionBytes()),
            catchUp.recovery().comparisons(),
            gossip,
            incoming,
            senders);
    this.requests =
        new BodyRequests(
            links,
            catchUp.hints(),
            leafRepairs,
            refills,
            gossip.pulls(),
            incoming,
            fromLeaves,
            senders);
    this.unaryTransactions = new UnaryTransactions(gossip, outbox, submissions, senders);
    this.stored =
        new StoreResults(gossip, large, outbox, catchUp, submissions, imports, senders, links);
  }

  /** Handles one input and returns its effects, in order. */
  public List<Effect> step(Input input, Instant now) {
    Effects out = new Effects(links);
    handle(input, now, out);
    traces.onStepped(out.written(), now);
    idle.onStepped(input, now, out);
    return out.written();
  }

  /** Whether this is a leaf to which nothing has happened for a while. */
  public boolean isIdle() {
    return idle.isIdle();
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
          commands.onRefreshAsked(only, replyTo, now, out);
      case Input.RemovalAsked(var peer, var replyTo) -> {
        summaries.forget(peer);
        commands.onRemovalAsked(peer, replyTo, now, out);
      }

      case Input.BanAsked(var peer, var time, var reason, var replyTo) ->
          commands.onBanAsked(peer, time, reason, replyTo, now, out);
      case Input.UnbanAsked(var peer, var replyTo) ->
          commands.onUnbanAsked(peer, replyTo, now, out);
      case Input.BansAsked(var replyTo) ->
          out.tell(replyTo, new Report.Bans(guard.bans(now), true));
      case Input.AddressAsked(var fresh, var replyTo) ->
          addressing.onAddressAsked(fresh, replyTo, now, out);

      case Input.TraceAsked asked -> traceQuestions.onAsked(asked, now, out);
      case Input.SummariesAsked(var replyTo) -> out.tell(replyTo, summaries.report(now));
      case Input.NeighboursAsked(var replyTo) -> out.tell(replyTo, catchUp.neighbours(now));
      case Input.InquiryAsked asked -> catchUp.onInquiryAsked(asked, now, out);
      case Input.SummaryMade made -> summaries.onMade(made, now, out);
      case Input.RefillAsked(var id, var replyTo) -> {
        Optional<Transaction> arrived = gossip.holdings().beingSaved(id);
        if (arrived.isPresent()) {
          out.tell(replyTo, new Report.Refilled(id, arrived));
        } else {
          refills.onAsked(id, bodySources(), replyTo, now, out);
        }
      }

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

      case Input.LinkUp up -> linkedPeers.onLinkUp(up, now, out);
      case Input.LinkDown(var link, var reason) -> {
        linkedPeers.onLinkDown(link, reason, now, out);
        relaying.onLinkDown(link, now, out);
        conditions.onLinksChanged();
      }
      case Input.DialAnswered answered -> unaryPeers.onDialAnswered(answered, now, out);
      case Input.DialFailed failed -> linkedPeers.onDialFailed(failed, now, out);
      case Input.FrameArrived(var link, var frame, var ours) ->
          onFrame(link, frame, ours, now, out);

      case Input.Received(var from, var request, var replyTo) ->
          onReceived(from, request, replyTo, now, out);
      case Input.Answered(var from, var response) -> onAnswered(from, response, now, out);
      case Input.CallFailed(var to, var request, var failure) ->
          onCallFailed(to, request, failure, now, out);
      case Input.Offended(var peer, var offence, var detail) ->
          lifecycle.onOffence(peer, offence, detail, now, out);

      case Input.BytesRead(var peer, var bytes) -> {
        liveness.onRead(peer, bytes, now);
        budgets.onRead(peer, bytes, now, out).ifPresent(pause -> out.stopReading(peer, pause));
      }
      case Input.SendQueueAdvanced(var peer) -> {
        liveness.onSendQueueAdvanced(peer, now);
        catchUp.leafBodies().onSendQueueAdvanced(peer);
      }
      case Input.LineBusy(var peer) -> outbox.custody().onBusy(peer, now);
      case Input.LineMeasured(var peer, var isFast) -> gossip.onLineMeasured(peer, isFast);

      case Input.Vouched vouched -> {
        membership.onVouched(vouched, now, out);
        relaying.onVouched(vouched.peer());
      }
      case Input.Revoked(var peers) -> membership.onRevoked(peers, now, out);
      case Input.Excluded(var peer, var byPeer, var why, var detail) ->
          out.publish(new NodeEvent.Excluded(peer, byPeer, why, detail));
      case Input.AgreementAsked(var replyTo) ->
          out.tell(replyTo, new Report.Agreement(membership.findAgreeing(out)));
      case Input.StatementsKnown known -> {
        membership.onKnown(known, now, out);
        relaying.onPeersChanged();
      }

      case Input.Appended(var ids) -> submissions.onAppended(ids, now, out);
      case Input.Committed(var answers) -> onCommitted(answers, now, out);
      case Input.Accepted accepted -> submissions.onAccepted(accepted, now, out);
      case Input.Kept kept -> stored.onKept(kept, now, out);
      case Input.Dropped dropped -> {
        dropped.rejection().ifPresent(reason -> traces.onRejected(dropped.id(), reason));
        stored.onDropped(dropped, now, out);
      }
      case Input.Flushed() -> stored.onFlushed(out);
      case Input.SaveFailed(var change, var detail) ->
          stored.onNotSaved(change, Report.Refusal.STORAGE_ERROR, detail, now, out);
      case Input.SaveRefused(var change, var code, var detail) ->
          stored.onNotSaved(change, code, detail, now, out);
      case Input.StorageChanged(var works) -> onStoringChanged(works, hasValidator, now, out);
      case Input.ValidatorChanged(var isPresent) -> onStoringChanged(hasDisk, isPresent, now, out);
      case Input.InvalidRetried() -> stored.onInvalidRetried();
      case Input.IndexingChanged(var canIndex) -> conditions.onIndexingChanged(canIndex);
      case Input.Suspended(var subscriber, var after, var through) ->
          out.publish(new NodeEvent.SubscriberSuspended(subscriber, after, through));
      case Input.OfRepair ofRepair -> repairing.onInput(ofRepair, catchUp.reader(), now, out);
      case Input.Loaded(var id, var body, var reader) ->
          stored.onLoaded(id, body, reader, now, out);
      case Input.LoadFailed(var id, var reader) -> gossip.server().onLoadFailed(id, reader, out);

      case Input.StoredChecked(var ids) -> gossip.storeChecks().onChecked(ids, now, out);
      case Input.SpillAnswered response -> outbox.onSpillAnswered(response, now, out);
      case Input.BodiesLoaded loaded -> stored.onBodiesLoaded(loaded, now, out);
      case Input.Staged(var id, var chunkIndex) -> {
        large.onStaged(id, chunkIndex, catchUp.reader().firstSeen(id), now, out);
        imports.onStaged(id, out);
      }
      case Input.ChunkLoaded loaded -> stored.onChunkLoaded(loaded, now, out);
      case Input.ChunkLeft(var peer) -> large.server().onChunkLeft(peer, out);
      case Input.ContentsLoaded loaded -> stored.onContentsLoaded(loaded, now, out);
      case Input.OfHistory ofHistory -> catchUp.onInput(ofHistory, now, out);
      case Input.Served(var peer, var id) -> submissions.onFetchedByCall(peer, id, now, out);

      case Input.LookedUp(var findings) -> addressing.onLookedUp(findings, now, out);
      case Input.TimerFired(var timer) -> onTimer(timer, now, out);
      case Input.NetworkChanged() -> {
        links.ladder().onNetworkChanged(now, out);
        addressing.onNetworkChanged(now, out);
      }
      case Input.BatchEnded() -> onBatchEnded(now, out);
      case Input.Stopping() -> {
        submissions.write(now, out);
        outbox.onStopping(out);
        summaries.onStopping(now, out);
        linkedPeers.onStopping(out);
      }
    }
  }

  /** A node can store new transactions only while both its disk and its validator work. */
  private void onStoringChanged(boolean disk, boolean validator, Instant now, Effects out) {
    hasDisk = disk;
    hasValidator = validator;
    boolean canStore = disk && validator;
    conditions.onStorageChanged(canStore, now, out);
    leafRepairs.onStorageChanged(canStore);
    stored.onStorageChanged(canStore, now, out);
  }

  private void onCommitted(List<Input.OfStore> answers, Instant now, Effects out) {
    for (Input.OfStore answer : answers) {
      // The two common answers skip the long switch, whose cases are tried one by one.
      if (answer instanceof Input.Kept kept) {
        stored.onKept(kept, now, out);
      } else if (answer instanceof Input.Accepted accepted) {
        submissions.onAccepted(accepted, now, out);
      } else {
        handle(answer, now, out);
      }
    }
  }

  /** Sends what the batch has collected. The order matters only where a comment says so. */
  private void onBatchEnded(Instant now, Effects out) {
    linkedPeers.onBatchEnded(now, out);
    audits.onBatchEnded(now, out);
    // A member must hear of the others behind this relay before it gets an acknowledgement.
    relaying.onBatchEnded(now, out);
    // Repairs begin transfers of large bodies.
    repairing.onBatchEnded(now, out);
    large.onBatchEnded(now, out);
    // A round waits for a read of the log, and follows an overflow.
    catchUp.onBatchEnded(now, out);
    conditions.onBatchEnded(now, out);
    imports.onBatchEnded(now);
    gossip.takeOverflowed().forEach(peer -> incoming.onOverflow(peer, now, out));
    reconcile.onBatchEnded(now, out);
    gossip.onOutboxChecked(outbox.hasUnsentOnDisk(), outbox::contains, now);
    // Gossip's messages leave here, including those that the steps above have queued.
    submissions.write(now, out);
    // Entries that were not offered may now move to the disk.
    outbox.onBatchEnded(now, out);
  }

  private void onTimer(Timer timer, Instant now, Effects out) {
    switch (timer) {
      case Timer.BootstrapDue() -> dialling.onBootstrapDue(now, out);
      case Timer.DiscoveryDue() -> directory.onDiscoveryDue(membership.hubs(), now, out);
      case Timer.RoundExpired(var number) -> directory.onRoundExpired(number, now, out);
      case Timer.NewsDue() -> directory.lists().onNewsDue(now, out);
      case Timer.RefreshDue() -> directory.checks().onRefreshDue(now, out);
      case Timer.FeelerDue() -> {
        directory.onFeelerDue(now, out);
        dialling.onFeelerDue(now, out);
      }
      case Timer.DepartedDue() -> directory.checks().onDepartedDue(now, out);
      case Timer.PeersSaveDue() -> linkedPeers.onPeersSaveDue(out);
      case Timer.LinksDue() -> {
        linkedPeers.onLinksDue(now, out);
        unaryPeers.onLinksDue(now, out);
        guard.onDue(now, out);
        idle.onLinksDue(now).forEach(deferred -> onTimer(deferred, now, out));
      }
      case Timer.ReachExpired(var peer) -> linkedPeers.onReachExpired(peer, now, out);
      case Timer.ProbeExpired() -> linkedPeers.onProbeExpired(now, out);
      case Timer.AddressDue() -> addressing.onAddressDue(now, out);
      case Timer.DialBackDue() -> addressing.onDialBackDue(now, out);
      case Timer.DialDue() -> dialling.reconsider();
      case Timer.NearDue() -> near.onDue(now, out);
      case Timer.SearchDue() -> audits.onSearchDue(now, out);
      case Timer.VisitDue() -> audits.onDue(now, out);
      case Timer.ClimbDue() -> dialling.onClimbDue(now, out);
      case Timer.RetryDue() -> links.onRetryDue(now, out);
      case Timer.HelloExpired(var link) -> linkedPeers.onHelloExpired(link, now, out);
      case Timer.PullExpired(var id, var peer) ->
          incoming.onPullExpired(peer, id, liveness, now, out);
      case Timer.PullsSwept() -> gossip.announcements().onSwept(now, out);
      case Timer.RefetchDue() -> incoming.onRefetchDue(now, out);
      case Timer.TransfersDue() -> large.transfers().onDue(now, out);
      case Timer.GossipDue() -> gossip.onGossipDue(now);
      case Timer.RoundDue() -> gossip.onRoundDue(now, out);
      case Timer.ReannounceDue() -> submissions.onDue(now, out);
      case Timer.DrainExpired() -> outbox.onDrainExpired(now, out);
      case Timer.CopiesExpired() -> outbox.copyCallers().expire(now, out);
      case Timer.TraceExpired(var number) -> traces.onExpired(number, out);
      case Timer.SummariesDue() -> summaries.onDue(now, out);
      case Timer.TunnelsDue() -> relaying.onDue(now, out);
      case Timer.RefillExpired(var number, var peer) -> refills.onExpired(number, peer, now, out);
      case Timer.HistoryDue() -> {
        catchUp.onDue(now, out);
        for (PeerId leaf : catchUp.leafBodies().findStalled(now)) {
          lifecycle.cutOff(leaf, CloseReason.SLOW, "it keeps other leaves waiting", now, out);
        }
        archives.onDue(now, out);
        if (config.membership().isLeaf()) {
          hubs.onDue(now, out);
        }
      }
      case Timer.ReconcileDue() -> incoming.onReconcileDue(now, out);
    }
  }

  private void onStarted(Input.Started started, Instant now, Effects out) {
    guard.onStarted(started.stored().reputations(), now, out);
    gossip.onStarted(started.stored().held());
    catchUp.onStarted(started.stored().history(), now);
    linkedPeers.onStarted(started, now, out);
    near.onStarted(out);
    audits.onStarted(out);
    submissions.onStarted(started.stored(), now, out);
  }

  private void onReconfigured(LiveSettings settings, Instant now, Effects out) {
    links.onReconfigured(settings.maxInbound());
    gossip.onReconfigured(settings.fanout(), settings.rounds(), settings.limits().announced());
    budgets.onReconfigured(settings.limits());
    gossip.storeChecks().limit(settings.limits().bytes());
    outbox.onReconfigured(settings.maxQueued(), settings.attempts());
    directory.onReconfigured(settings.bootstrap(), settings.minHealthyPeers(), now, out);
  }

  // Links.

  private void onFrame(LinkId link, Frame frame, boolean ours, Instant now, Effects out) {
    Optional<PeerId> sender = linkedPeers.onFrame(link, frame, ours, now, out);
    if (frame instanceof Frame.Hello) {
      relaying.onHello(link);
      conditions.onLinksChanged();
    }
    if (sender.isEmpty() || !links.mayReceive(sender.get(), frame)) {
      return;
    }
    PeerId from = sender.get();
    if (links.isLeaf(from)
        && links.route(from) instanceof Router.Route.None
        && !(frame instanceof Frame.Goodbye)) {
      // The link is closing. No response could leave, and the next link would wait for it.
      return;
    }
    if (catchUp.onRequest(from, frame, now, out)) {
      return;
    }
    switch (frame) {
      case Frame.Hello hello -> throw new AssertionError("handled by contacts");
      case Frame.Announce announce when links.isLeaf(from) ->
          fromLeaves.onAnnounce(from, announce, now, out);
      case Frame.Announce(var entries, var wantsCustody, var urgent) -> {
        if (urgent) {
          incoming.onUrgent(from, entries.stream().map(Announcement::id).toList(), now, out);
        }
        incoming.onAnnounce(from, entries, wantsCustody, now, out);
      }
      case Frame.Get(var ids) -> {
        List<TxId> served = gossip.server().onGet(from, ids, out);
        served.forEach(id -> submissions.onFetchedByStream(from, id, now, out));
      }
      case Frame.Body body -> requests.onBody(from, body, now, out);
      case Frame.Credit(var eager, var bytes) -> gossip.onCredit(from, eager, bytes);
      case Frame.Push(var entries, var wantsCustody) ->
          incoming.onPush(from, entries, wantsCustody, now, out);
      case Frame.NotFound(var ids) -> ids.forEach(id -> requests.onNotFound(from, id, now, out));
      case Frame.Stored(var ids, _) -> {
        catchUp.hints().onStored(from, ids, now, out);
        submissions.onStored(from, ids, now, out);
      }
      case Frame.Declined declined -> submissions.onDeclined(from, declined, now, out);
      case Frame.AskPeers(var max) -> directory.lists().onAskPeers(from, max, now, out);
      case Frame.Peers peers ->
          linkedPeers.onPeers(from, links.streams().hostOf(link), peers, now, out);
      case Frame.Ping(var number) -> out.sendOn(link, Dialect.OURS, new Frame.Pong(number));
      case Frame.Pong(var number) -> linkedPeers.onPong(link, from, number, now);
      case Frame.AskReach(var target) -> linkedPeers.onAskReach(from, target, now, out);
      case Frame.Reach(var target, var reached) -> linkedPeers.onReach(target, reached);
      case Frame.AskDialBack(var port) -> addressing.onAskDialBack(link, from, port, now, out);
      case Frame.DialedBack(var outcome, var seenAt) ->
          addressing.onDialedBack(from, outcome, seenAt, now, out);
      case Frame.Goodbye(var reason) -> linkedPeers.onGoodbye(link, from, reason, now, out);
      case Frame.Members members -> {
        membership.onFrame(from, members, now, out);
        relaying.onPeersChanged();
      }
      case Frame.Recon recon -> incoming.onRecon(from, recon, now, out);
      case Frame.Trace.Ask(var id) -> traceQuestions.onAsk(from, id, now, out);
      case Frame.Trace.Told told -> traces.onTold(from, told, now, out);
      case Frame.Summary summary -> summaries.onFrame(from, summary, now, out);
      case Frame.Condition(var condition) -> conditions.onReported(link, from, condition);
      case Frame.Linked linked -> relaying.onLinked(from, linked, now, out);
      case Frame.Tunnel tunnel -> relaying.onFrame(link, from, tunnel, now, out);
      case Frame.Large chunked -> incoming.onLarge(from, chunked, now, out);
      case Frame.History history -> incoming.onHistory(from, history, now, out);
    }
  }

  /** Peers that can be asked for a stored body: by our frames, or by the calls of a fallback. */
  private List<PeerId> bodySources() {
    return links.reachable().stream()
        .filter(peer ->
            !(links.route(peer) instanceof Router.Route.Stream(_, var dialect))
                || dialect == Dialect.OURS)
        .toList();
  }

  // Unary calls.

  private void onReceived(
      Caller from, Request request, ReplyTo<Response> replyTo, Instant now, Effects out) {
    if (links.isLeaf(from.id()) && !(request instanceof Request.Ping)) {
      // The peer port refuses these calls first.
      out.respond(replyTo, new Response.Later(request, MAX_PAUSE));
      return;
    }
    lifecycle.onCalledBy(from);
    Optional<Duration> wait = unaryTransactions.mustWait(from.id(), request, now, out);
    if (wait.isPresent()) {
      out.respond(replyTo, new Response.Later(request, wait.get()));
      return;
    }
    boolean banned = guard.isBanned(from.id(), now);
    switch (request) {
      case Request.Notify notify ->
          unaryTransactions.onNotify(
              from.id(), notify, () -> unaryPeers.canReach(from.id(), now, out), replyTo, now, out);
      case Request.Get get -> unaryTransactions.onGet(from.id(), get, replyTo, now, out);
      case Request.OfChunks chunks -> large.onAsked(from.id(), chunks, replyTo, banned, out);
      case Request.ListPeers list ->
          out.respond(
              replyTo,
              banned
                  ? new Response.Peers(list, List.of(), 0)
                  : directory.lists().answer(from.id(), list, now));
      case Request.Register register -> unaryPeers.onRegister(from, register, replyTo, now, out);
      case Request.Ping ping ->
          out.respond(
              replyTo,
              new Response.Pong(
                  ping, directory.state(), outbox.isDraining() || dialling.isStopping()));
      case Request.Statements call ->
          out.respond(
              replyTo,
              banned
                  ? Response.Statements.none(call)
                  : membership.onCalled(from.id(), call, now, out));
    }
    links.onCalledBy(from.id());
    directory.onContact(from.id(), now);
  }

  private void onAnswered(PeerId from, Response response, Instant now, Effects out) {
    if (response instanceof Response.Later(var request, var wait)) {
      onPostponed(from, request, wait, now, out);
      return;
    }
    switch (response) {
      case Response.Ack ack -> submissions.onAck(from, ack, now, out);
      case Response.Found(var get, var transaction) -> {
        if (!requests.takesRefill(from, get.id(), transaction, now, out)) {
          incoming.onFound(from, get, transaction, now, out);
        }
      }
      case Response.NotFound(var get) ->
          requests.onGetFailed(from, get.id(), /* isRefusal= */ true, now, out);
      case Response.Part(var request, var chunkIndex, var size, var chunk) ->
          incoming.onPart(from, request, chunkIndex, chunk, now, out);
      case Response.NoPart(var request) -> large.onNoPart(from, request, now, out);
      case Response.Contents contents -> {}
      case Response.Peers(var list, var peers, var total, var unidentified, _) -> {
        String host = directory.addressOf(from).map(PeerAddress::host).orElse("");
        directory.lists().onUnidentified(from, host, unidentified, now);
        linkedPeers.onPeers(from, host, new Frame.Peers(peers, total), now, out);
      }
      case Response.Registered registered -> unaryPeers.onRegistered(from, registered, now, out);
      case Response.Pong _, Response.Later _ -> {}
      case Response.Statements answer -> membership.onAnswered(from, answer, now, out);
    }
    unaryPeers.onAnswered(from, response, now, out);
  }

  /** A peer asks this node to repeat a call after a while. */
  private void onPostponed(PeerId to, Request request, Duration said, Instant now, Effects out) {
    Duration wait = said.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : said;
    switch (request) {
      case Request.Get(var id) -> gossip.onPostponed(to, id, wait, now);
      case Request.OfChunks chunks -> large.transfers().onPostponed(to, chunks, wait, now, out);
      case Request.Notify _, Request.Register _ -> {
        if (!links.onPostponed(to, request, wait, now, out)) {
          onCallFailed(to, request, busy(wait), now, out);
        }
      }
      // Repeated anyway, or asked for again.
      case Request.ListPeers _, Request.Ping _, Request.Statements _ ->
          onCallFailed(to, request, busy(wait), now, out);
    }
  }

  private static Failure busy(Duration wait) {
    return new Failure(Failure.Kind.BUSY, "asks to wait for " + wait.toSeconds() + " s");
  }

  private void onCallFailed(PeerId to, Request request, Failure failure, Instant now, Effects out) {
    switch (request) {
      case Request.Get(var id) ->
          requests.onGetFailed(to, id, failure.kind() == Failure.Kind.REFUSED, now, out);
      // The outbox announces own submissions again until custody. Other peers announce the rest,
      // too.
      case Request.Notify notify -> {
        gossip.onNotified(to);
        links.retry(to, request, failure, now, out);
      }
      case Request.Register register -> links.retry(to, request, failure, now, out);
      case Request.ListPeers _, Request.Ping _, Request.Statements _ -> {}
      case Request.OfChunks chunks -> large.onCallFailed(to, chunks, failure, now, out);
    }
    unaryPeers.onCallFailed(to, request, failure, now, out);
  }

  private List<Usage> usages() {
    List<Usage> all = new ArrayList<>(gossip.usages());
    all.addAll(large.usages());
    all.addAll(membership.usages());
    all.addAll(
        List.of(
            directory.lists().usage(),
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
        directory.state(),
        directory.stateReason(),
        outbox.queue(),
        gossip.pulls().size(),
        gossip.seen().size(),
        directory.network(now),
        directory.discovery(),
        directory.view(links::pathOf).stream()
            .map(view -> {
              PeerId peer = view.info().id();
              return view.with(
                  links.ladder().view(peer), guard.scoreOf(peer), links.connectionOf(peer, now));
            })
            .toList(),
        budgets.limited(now),
        usages(),
        catchUp.history(),
        catchUp.status(now).with(conditions.own(), hubs.choice().staleHubs()),
        links.leaves());
  }
}
