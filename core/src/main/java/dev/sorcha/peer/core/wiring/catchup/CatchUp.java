package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.history.serving.LogServer;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Streams;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.summary.Summaries;
import dev.sorcha.peer.core.topics.Inquiries;
import dev.sorcha.peer.core.topics.LeafBodies;
import dev.sorcha.peer.core.topics.LeafPages;
import dev.sorcha.peer.core.topics.StrandQuestions;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * Passes links, frames, the store's results and the clock to the state machines that catch up. The
 * other classes of this package give those machines what they need from the rest of the node.
 */
public final class CatchUp {

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Bytes of a transaction on a page. */
  private static final int ENTRY_BYTES = 64;

  private final NodeConfig config;
  private final PeerDirectory directory;
  private final Links links;
  private final Members members;
  private final KnownPeers knownPeers;
  private final Gossip gossip;
  private final LargeBodies large;
  private final HistoryState state;
  private final LogReading reading;
  private final LogReader reader;
  private final Reconcile reconcile;
  private final LogServer server;
  private final LeafReads leaves;
  private final LeafRecovery recovery;
  private final Inquiries inquiries;
  private final Witnessing witnessing;
  private final StrandQuestions questions;
  private final PriorityHints hints;
  private final HoldRelease holds;

  /** Whether the timer runs. It does whenever a log is being read, and is never stopped. */
  private boolean isTicking;

  /** When this node next asks its hubs without being told to. Only a leaf has such a time. */
  private OptionalInstant pollAt = OptionalInstant.NONE;

  public CatchUp(
      NodeConfig config,
      PeerDirectory directory,
      Links links,
      Members members,
      KnownPeers knownPeers,
      Dialling dialling,
      Summaries summaries,
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      Budgets budgets,
      LineActivity line,
      RandomGenerator random) {
    this.config = config;
    this.directory = directory;
    this.links = links;
    this.members = members;
    this.knownPeers = knownPeers;
    this.gossip = gossip;
    this.large = large;
    Streams streams = links.streams();
    this.state = new HistoryState(config.self().id(), config.history(), members::earlierKeysOf);
    if (config.membership().isLeaf()) {
      state
          .hubs()
          .enable(
              () -> members.ownGrants().map(it -> it.rights().receive()),
              pattern -> members.ownGrants().flatMap(it -> it.addedAt(pattern)),
              hub -> streams.conditionOf(hub).filter(NodeCondition::isCurrent).isPresent());
    }
    this.reading =
        new LogReading(
            config,
            directory,
            members,
            dialling,
            gossip,
            large,
            outbox,
            budgets,
            state,
            id -> hints().reader().isArriving(id),
            line,
            random);
    this.reader = reading.reader;
    this.reconcile = reading.reconcile;
    gossip.bodies().leaveBacklogsTo(reader::onSubmissionOf);
    gossip.announcements().canGetLaterFrom(reader::canReadLater, streams::speaksOurs);
    var served =
        new LogServer.Local(
            config.roles().distributes(),
            config.gossip().validates(),
            members::isPresent,
            reading.held::isOffered,
            outbox::isBeingSentTo,
            reconcile::coverage);
    this.server = new LogServer(config.history(), served, state);
    this.leaves = new LeafReads(gossip, large, state);
    this.recovery = new LeafRecovery(config, streams, members, gossip, reader, state, line);
    this.inquiries = recovery.inquiries();
    this.witnessing =
        new Witnessing(config.self().id(), links, members, reader, recovery.comparisons());
    this.questions = new StrandQuestions(members::isPresent, members::mayReceive);
    this.hints =
        new PriorityHints(config, members, gossip, outbox, reader, state, served.isRecent(), line);
    this.holds = new HoldRelease(config, state, members, streams, summaries);
  }

  public Reconcile reconcile() {
    return reconcile;
  }

  public LogReader reader() {
    return reader;
  }

  public LeafRecovery recovery() {
    return recovery;
  }

  public PriorityHints hints() {
    return hints;
  }

  public LogServer server() {
    return server;
  }

  public LeafBodies leafBodies() {
    return leaves.bodies();
  }

  public void onStarted(StoredState.History stored, Instant now) {
    state.onStarted(stored, now);
    reading.onStarted(stored, now);
  }

  // Peers.

  /** Whether this node and a peer read each other's logs. */
  public boolean exchangesLogsWith(PeerId peer) {
    return config.reconcile().on() && links.streams().speaksOurs(peer);
  }

  /** A hello showed that the peer understands our frames. May be called repeatedly. */
  public void onOurs(PeerId peer, Instant now, Effects out) {
    // A link that renews another may be one without a hello.
    if (!links.streams().speaksOurs(peer)) {
      return;
    }
    if (links.streams().sendsHints(peer)) {
      hints.reader().onPeerUp(peer);
    }
    if (members.isLeaf(peer)) {
      recovery.onLeafUp(peer);
      reconcile.onPeerDown(peer);
      reader.onPeerDown(peer, now, out);
      startTicking(out);
      return;
    }
    if (config.membership().isLeaf()) {
      if (!knownPeers.isReadOnly(peer)) {
        reader.onPeerUp(peer, directory.isArchive(peer), now);
      }
      startTicking(out);
      return;
    }
    if (!config.reconcile().on()) {
      return;
    }
    if (knownPeers.isReadOnly(peer)) {
      reader.onPeerDown(peer, now, out);
    } else {
      reader.onPeerUp(peer, directory.isArchive(peer), now);
    }
    reconcile.onPeerUp(peer, now, out);
    startTicking(out);
  }

  private void startTicking(Effects out) {
    if (!isTicking) {
      isTicking = true;
      out.schedule(TICK, new Timer.HistoryDue());
    }
  }

  /** One of a peer's links has ended. Nothing reports a frame that was sent to it since. */
  public void onLinkGone(PeerId peer, Effects out) {
    server.onLinkGone(peer, out);
    hints.reader().onLinkGone(peer);
    leaves.bodies().onLeft(peer, out);
  }

  public void onPeerDown(PeerId peer, Instant now, Effects out) {
    reconcile.onPeerDown(peer);
    server.onPeerDown(peer);
    leaves.onLinkGone(peer, out);
    questions.onPeerDown(peer);
    recovery.onPeerDown(peer, out);
    witnessing.onPeerDown(peer);
    hints.reader().onPeerDown(peer);
    hints.server().onPeerDown(peer);
    reader.onPeerDown(peer, now, out);
  }

  /**
   * Takes a request that follows hints or with which a leaf reads, and returns whether it is one.
   */
  public boolean onRequest(PeerId from, Frame frame, Instant now, Effects out) {
    return (frame instanceof Frame.Get get && hints.server().onGet(from, get.ids(), out))
        || (members.isLeaf(from) && leaves.onFrame(from, frame, now, out));
  }

  /** Finds out whether a transaction is stored here and a leaf may have it. */
  public void lookUpForLeaf(PeerId leaf, TxId id, BiConsumer<Boolean, Effects> then, Effects out) {
    leaves.lookUp(
        leaf,
        List.of(id),
        (permitted, next) -> then.accept(!permitted.orElse(List.of()).isEmpty(), next),
        out);
  }

  /** Returns a provable fault of the sender, if there is one. */
  public Optional<String> onFrame(PeerId from, Frame.History frame, Instant now, Effects out) {
    switch (frame) {
      case Frame.History.Ask ask -> server.onAsk(from, ask, out);
      case Frame.History.Get get -> server.onGet(from, get, out);
      case Frame.History.Ack(var cursor) -> server.onAck(from, cursor);
      case Frame.History.Page page -> {
        reading.expect(from, (long) ENTRY_BYTES * (page.old().size() + page.recent().size()), now);
        reader.onPage(from, page, now, out);
      }
      case Frame.History.Bodies(var bodies) -> {
        return reader
            .onBodies(from, bodies, now, out)
            .map(id -> "a transaction that was not requested: " + id);
      }
      case Frame.History.Unavailable unavailable -> reader.onUnavailable(from, unavailable);
      case Frame.History.Cursors shared -> reader.onCursors(from, shared, now);
      case Frame.History.AskStrands ask -> questions.onAsk(from, ask, now, out);
      case Frame.History.StrandsPassed answer -> inquiries.onAnswer(from, answer);
      case Frame.History.Compare question -> recovery.onQuestion(from, question, out);
      case Frame.History.Compared answer -> recovery.comparisons().onAnswer(from, answer, now, out);
      case Frame.History.AskWitnesses ask -> witnessing.onAsk(from, ask, now, out);
      case Frame.History.Witnesses answer -> witnessing.onAnswer(from, answer, now, out);
      case Frame.History.SlowLeaf(var leaf, var rate) -> {
        if (isFullMember(from) && !members.isReadOnly(from)) {
          slow(leaf, rate, now);
        }
      }
      case Frame.History.AskHints ask -> hints.onAsk(from, ask);
      case Frame.History.Hints listed -> hints.onHints(from, listed, now);
      case Frame.History.More() -> reader.plan(from, now);
      case Frame.History.Refused() -> reader.onRefused(from, now, out);
    }
    return Optional.empty();
  }

  // The store and the clock.

  public void onInput(Input.OfHistory input, Instant now, Effects out) {
    switch (input) {
      case Input.LogListed listed -> server.onListed(listed, now, out);
      case Input.OfLeafIndex ofIndex -> leaves.onInput(ofIndex, now, out);
      case Input.LogBodiesLoaded loaded when loaded.request().isForLeaf() ->
          leaves.bodies().onLoaded(loaded, out);
      case Input.LogBodiesLoaded loaded -> server.onLoaded(loaded, out);
      case Input.HistoryLeft(var peer) -> {
        server.onLeft(peer, out);
        leaves.bodies().onLeft(peer, out);
      }
      case Input.MissingFound found -> {
        switch (found.requester()) {
          case LookupFor.Page(var through) -> reader.onPageChecked(found, through, now, out);
          case LookupFor.Shortfall() -> reader.onShortfallChecked(found.missing(), now, out);
          case LookupFor.Hints() -> hints.reader().onChecked(found);
        }
      }
      case Input.HintsListed listed -> hints.server().onListed(listed, out);
      case Input.PriorityIndexed(var topics) -> hints.server().onIndexed(topics);
      case Input.StrandsCompared compared -> recovery.onCompared(compared, now, out);
      case Input.WitnessesAsked asked -> {
        startTicking(out);
        witnessing.onAsked(asked, now, out);
      }
      case Input.LeafFloods(var leaf, var rate) -> {
        slow(leaf, rate, now);
        inquiries.answering().forEach(hub -> out.send(hub, new Frame.History.SlowLeaf(leaf, rate)));
      }
      case Input.EndsFound found -> witnessing.server.onFound(found, out);
      case Input.StrandQuestionAwaited(var replyTo) -> questions.onAwaited(replyTo, out);
      case Input.StrandQuestionAnswered(var peer, var passed) ->
          questions.onAnswered(peer, passed, out);
      case Input.CatchUpSaved(var memory) -> {
        state.onSaved(memory);
        reader.acknowledge(out);
      }
    }
  }

  private void slow(PeerId leaf, long bytesPerSecond, Instant now) {
    Instant until = now.plus(Input.LeafFloods.LIFETIME);
    members
        .newestKeyOfLeaf(leaf)
        .ifPresent(key -> gossip.pulls().slow(key, bytesPerSecond, until, now));
  }

  /** A transaction is on this node's disk. */
  public void onKept(TxId id, Instant now, Effects out) {
    reading.onKept(id, now);
    reconcile.onKnown(id, now, out);
    recovery.comparisons().onStored();
  }

  public void onBatchEnded(Instant now, Effects out) {
    reading.countStored(now);
    hints.server().onBatchEnded(out);
    hints.reader().onBatchEnded(now, out);
    // An inquiry requests reads, and ends with them.
    inquiries.advance(now, out);
    reader.onBatchEnded(now, out);
    inquiries.advance(now, out);
    reading.finishBatch(now, out);
  }

  public void onDue(Instant now, Effects out) {
    out.schedule(TICK, new Timer.HistoryDue());
    if (config.membership().isLeaf() && !pollAt.isAfter(now)) {
      pollAt = OptionalInstant.of(now.plus(LeafPages.POLL_INTERVAL));
      links.reachable().forEach(hub -> reader.plan(hub, now));
    }
    reader.onTick(now, out);
    reader.checkHistory(awaitsArchive(), now);
    inquiries.onTick(now);
    hints.server().onTick();
    questions.onTick(now, out);
    recovery.onTick(now, out);
    witnessing.onTick(now, out);
    if (!links.reachable().isEmpty() && !directory.isPartitionSuspected()) {
      reader.completeAt(now).ifPresent(state::onComplete);
    }
    holds.onTick(now);
    reader.releaseIds(members::isRemoved, now);
    state.save(now, out);
  }

  // Questions about this node.

  /**
   * A log no longer lists an entry of the outbox that many newer records have followed. So no
   * answer settles a hole while a member is still sending a large body that it had announced.
   */
  public void onInquiryAsked(Input.InquiryAsked asked, Instant now, Effects out) {
    recovery.onInquiryAsked(
        asked, () -> large.transfers().isArrivingFrom(this::isFullMember, now), now, out);
  }

  private boolean isFullMember(PeerId peer) {
    return members.isPresent(peer) && !members.isLeaf(peer);
  }

  /** The first archive node of a network has nobody to wait for. */
  private boolean awaitsArchive() {
    return reader.progress().awaitsArchive()
        && (!config.history().serves() || !directory.archives().isEmpty());
  }

  public Report.Neighbours neighbours(Instant now) {
    List<PeerId> answering = inquiries.answering();
    return new Report.Neighbours(
        (!links.reachable().isEmpty() || directory.state() == NetworkState.STANDALONE)
            && !isFetching(now),
        reader.areLogsRead(now),
        awaitsArchive(),
        answering,
        links.reachable().stream()
            .filter(it -> !answering.contains(it) && !knownPeers.isReadOnly(it))
            .toList(),
        links.leaves());
  }

  /**
   * Small bodies count only if a full member is slow to send them: a busy node always has some on
   * their way, and an outsider or a leaf could announce them for ever. Holes in a linked leaf's own
   * strands have no timeout.
   */
  private boolean isFetching(Instant now) {
    Instant before = now.minus(TICK);
    return reader.progress().hasBacklog()
        || reader.isSuspended()
        || large.transfers().isAnyArriving()
        || reader.isFetchingFromMember(before)
        || gossip.pulls().isFetchingFrom(this::isFullMember, before);
  }

  public NodeStatus.History history() {
    return reader.progress().history(server.fetching(), reader.mayLackSome());
  }

  public NodeStatus.CatchingUp status(Instant now) {
    return new NodeStatus.CatchingUp(
            reader.progress().backlog(now), state.holds().readers(), state.losses().all())
        .withUnserved(state.unserved().countByLog())
        .withLogsRead(reader.areLogsRead(now))
        .withPullingFromLeaves(gossip.pulls().sizeOfLeaves());
  }

  public void checkInvariants() {
    state.checkInvariants();
    reading.checkInvariants();
    server.checkInvariants();
    leaves.bodies().checkInvariants();
    Check.invariant(isTicking || !reader.isReading(), "the timer watches every read");
    Check.invariant(config.membership().isLeaf() || !pollAt.isPresent(), "only a leaf polls");
  }
}
