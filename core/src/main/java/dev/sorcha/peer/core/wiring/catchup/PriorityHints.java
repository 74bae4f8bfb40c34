package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HintPage;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.topics.HintReader;
import dev.sorcha.peer.core.topics.HintServer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Connects the reader and the server of hints to gossip, the outbox and the log reader. */
public final class PriorityHints implements HintReader.Local, HintServer.Local {

  private final NodeConfig config;
  private final Members members;
  private final Gossip gossip;
  private final Outbox outbox;
  private final LogReader logs;
  private final HistoryState state;
  private final Predicate<TxId> isRecent;
  private final HintReader reader;
  private final HintServer server = new HintServer(this);

  PriorityHints(
      NodeConfig config,
      Members members,
      Gossip gossip,
      Outbox outbox,
      LogReader logs,
      HistoryState state,
      Predicate<TxId> isRecent,
      LineActivity line) {
    this.config = config;
    this.members = members;
    this.gossip = gossip;
    this.outbox = outbox;
    this.logs = logs;
    this.state = state;
    this.isRecent = isRecent;
    this.reader = new HintReader(this, line);
  }

  public HintReader reader() {
    return reader;
  }

  public HintServer server() {
    return server;
  }

  void onAsk(PeerId from, Frame.History.AskHints ask) {
    if (config.sendsHints() && members.isPresent(from)) {
      server.onAsk(from, ask);
    }
  }

  void onHints(PeerId from, Frame.History.Hints hints, Instant now) {
    // Other hints are recent at their sender, and so overtake a backlog no further than gossip
    // does.
    if (config.membership().isLeaf()
        || (!hints.forCustody().isEmpty() && members.isPresent(from) && !members.isLeaf(from))) {
      state.backlogs().onFetchedAhead(now);
    }
    reader.onHints(from, hints, now);
  }

  /** Settles hinted entries, which may have returned to the disk since their hints. */
  public void onStored(PeerId from, List<TxId> ids, Instant now, Effects out) {
    for (TxId id : server.takeAcknowledged(from, ids)) {
      if (!outbox.contains(id)) {
        outbox.whenLoaded(
            id, now, out, (later, next) -> outbox.custody().onStored(from, id, later, next));
      }
    }
  }

  /**
   * Saves a requested body that has passed all checks. It is relayed if it is new to the network:
   * it comes from its outbox, or from a log that this node is not catching up with.
   */
  public void save(PeerId from, Transaction body, Instant now, Effects out) {
    boolean isFromOutbox = reader.wantsCustody(from, body.id());
    boolean isLeaf = config.membership().isLeaf();
    reader.onAnswered(from, body.id(), true, now);
    if (isStored(body.id()) || isSaving(body.id())) {
      return;
    }
    if (!isLeaf && (isFromOutbox || logs.hasRead(from))) {
      gossip.bodies().onHinted(from, body, now, out);
    } else {
      gossip.bodies().onRead(from, body, Optional.empty(), out);
    }
  }

  // What the reader needs.

  @Override
  public Optional<Frame.History.AskHints> requestFor(PeerId peer, long after, Instant now) {
    if (logs.isSuspended() || !members.isPresent(peer)) {
      return Optional.empty();
    }
    if (members.isLeaf(peer)) {
      return Optional.of(new Frame.History.AskHints(after, Optional.empty()))
          .filter(_ -> !members.rightsOf(peer).orElse(LeafRights.NONE).publish().isEmpty());
    }
    return logs.positionIn(peer, now)
        .map(read -> new Frame.History.AskHints(after, Optional.of(read)));
  }

  @Override
  public LogMemory memory() {
    return state.memory();
  }

  @Override
  public boolean isLeaf(PeerId peer) {
    return members.isLeaf(peer);
  }

  @Override
  public long maxTransactionBytes() {
    return config.gossip().maxTransactionBytes();
  }

  @Override
  public boolean isStored(TxId id) {
    return gossip.holdings().isSeen(id);
  }

  @Override
  public boolean isSaving(TxId id) {
    return gossip.holdings().isSaving(id);
  }

  @Override
  public boolean isRequested(PeerId peer, TxId id) {
    return gossip.pulls().isAsked(peer, id);
  }

  @Override
  public boolean takeRate(PeerId leaf, Announcement what, Instant now) {
    return gossip.pulls().takeRateForHint(leaf, what.sizeBytes(), now);
  }

  @Override
  public boolean isFlushed(TxId id) {
    return gossip.acks().mayConfirm(id);
  }

  @Override
  public void verify(PeerId peer, TxId id, Instant now, Effects out, Consumer<Boolean> then) {
    gossip.checkStored(
        peer,
        !members.isLeaf(peer),
        id,
        now,
        out,
        (isIntact, _, _) -> then.accept(isIntact && gossip.acks().mayConfirm(id)));
  }

  // What the server needs.

  @Override
  public boolean mayReceive(PeerId peer, String topic) {
    return members.mayReceive(peer, topic);
  }

  /**
   * A full member would take an old envelope for new, and spread it to nodes that have forgotten
   * it.
   */
  @Override
  public boolean isOfferedTo(PeerId peer, TxId id) {
    // The index may hear of a commit before gossip does.
    return members.isLeaf(peer) || isRecent.test(id) || isSaving(id);
  }

  @Override
  public long firstPending() {
    return outbox.early().firstSequence();
  }

  @Override
  public boolean maySettleEarly() {
    return outbox.early().hasRoom();
  }

  @Override
  public void loadEntry(HintPage.Entry entry, Effects out, Consumer<Effects> then) {
    outbox.early().load(entry.what().id(), entry.sequence(), out, then);
  }

  @Override
  public boolean awaitsCustody(PeerId peer, TxId id) {
    return outbox.early().awaitsCustody(peer, id);
  }

  @Override
  public void onServed(PeerId peer, TxId id, Instant now) {
    outbox.custody().onFetched(peer, id, now);
  }
}
