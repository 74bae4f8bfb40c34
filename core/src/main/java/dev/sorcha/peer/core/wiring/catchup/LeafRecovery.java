package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.link.Streams;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.HubQuestions;
import dev.sorcha.peer.core.topics.Inquiries;
import dev.sorcha.peer.core.topics.LeafComparisons;
import dev.sorcha.peer.core.topics.LeafIntake;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Connects the comparison of a leaf's strands to gossip, which fetches what the leaf offers, and to
 * the inquiries among members.
 */
public final class LeafRecovery implements LeafComparisons.Hub {

  /** A busy leaf always has younger bodies on their way. */
  private static final Duration BACKLOG_AGE = Duration.ofSeconds(1);

  private final NodeConfig config;
  private final Streams streams;
  private final Members members;
  private final Gossip gossip;
  private final HistoryState state;
  private final Inquiries inquiries;
  private final LeafComparisons comparisons = new LeafComparisons(this);
  private final HubQuestions questions;

  LeafRecovery(
      NodeConfig config,
      Streams streams,
      Members members,
      Gossip gossip,
      LogReader reader,
      HistoryState state,
      LineActivity line) {
    this.config = config;
    this.streams = streams;
    this.members = members;
    this.gossip = gossip;
    this.state = state;
    this.inquiries = new Inquiries(config.history(), reader, line, this::linkedLeafOf);
    this.questions = new HubQuestions(config.self().id());
  }

  public LeafComparisons comparisons() {
    return comparisons;
  }

  Inquiries inquiries() {
    return inquiries;
  }

  /** The linked leaf whose messages have this origin. */
  private Optional<PeerId> linkedLeafOf(PeerId origin) {
    return members.keysOfLeaf(origin).stream().filter(streams::speaksOurs).findFirst();
  }

  void onLeafUp(PeerId leaf) {
    comparisons.onLeafUp(leaf);
  }

  void onPeerDown(PeerId peer, Effects out) {
    inquiries.onPeerDown(peer);
    comparisons.onPeerDown(peer);
    questions.onPeerDown(peer);
    if (config.membership().isLeaf() && members.memberOf(peer).isPresent()) {
      var notice = new Frame.History.Compared(0, new Comparison.OtherHubGone());
      members.hubs().stream()
          .filter(hub -> !hub.equals(peer) && streams.speaksOurs(hub))
          .forEach(hub -> out.send(hub, notice));
    }
  }

  /** No answer settles a hole in a linked leaf's strand until the leaf has offered what it has. */
  void onInquiryAsked(
      Input.InquiryAsked asked, BooleanSupplier awaitsBody, Instant now, Effects out) {
    for (StrandMark mark : asked.marks()) {
      linkedLeafOf(mark.origin()).ifPresent(leaf -> comparisons.onHole(leaf, mark));
    }
    inquiries.onAsked(asked, mark -> mayComeFromLeaf(mark) || awaitsBody.getAsBoolean(), now, out);
  }

  private boolean mayComeFromLeaf(StrandMark mark) {
    return linkedLeafOf(mark.origin()).filter(it -> comparisons.maySupply(it, mark)).isPresent();
  }

  void onQuestion(PeerId hub, Frame.History.Compare frame, Effects out) {
    if (config.membership().isLeaf() && streams.speaksOurs(hub)) {
      questions.onQuestion(hub, frame, out);
    }
  }

  void onCompared(Input.StrandsCompared compared, Instant now, Effects out) {
    if (config.membership().isLeaf()) {
      questions.onResult(compared.peer(), compared.result(), out);
    } else {
      comparisons.onResult(compared.peer(), compared.result(), now, out);
    }
  }

  void onTick(Instant now, Effects out) {
    questions.handOver(out);
    comparisons.onTick(now, out);
    if (inquiries.mayAskMembers()) {
      comparisons
          .nextMemberQuestion()
          .ifPresent(it -> inquiries.askMembers(it.marks(), it.onEnded(), now, out));
    }
  }

  @Override
  public LeafRights rightsOf(PeerId leaf) {
    return members.rightsOf(leaf).orElse(LeafRights.NONE);
  }

  @Override
  public boolean isUnlinkedFullMember(PeerId origin) {
    return members
        .memberOf(origin)
        .filter(it -> !it.isLeaf() && !it.readOnly() && !streams.speaksOurs(it.key()))
        .isPresent();
  }

  /** Without hints, the hub could not tell a lost envelope from one in the leaf's backlog. */
  @Override
  public PriorityTopics priorityOf(PeerId leaf) {
    return streams.sendsHints(leaf) ? config.priority() : PriorityTopics.NONE;
  }

  @Override
  public boolean awaitsBodiesOf(PeerId leaf, Instant now) {
    return gossip.pulls().isFetchingFrom(leaf::equals, now.minus(BACKLOG_AGE));
  }

  /** Gossip never hears of an oversized envelope, because it would report a gap to all readers. */
  @Override
  public List<TxId> fetch(
      PeerId leaf, List<Announcement> envelopes, boolean hasDamage, Instant now, Effects out) {
    int maxBytes = LeafIntake.maxBytes(config.gossip().maxTransactionBytes());
    List<Announcement> taken = envelopes.stream().filter(it -> it.sizeBytes() <= maxBytes).toList();
    List<TxId> ids = taken.stream().map(Announcement::id).toList();
    for (TxId id : ids) {
      // Gossip asks a peer only once, so it must forget a request that has failed.
      if (!gossip.isFetching(id) && gossip.pulls().wasAsked(leaf, id)) {
        gossip.pulls().onDeclined(leaf, id);
      }
    }
    for (Announcement what : taken) {
      // A request for custody makes gossip fetch a known record again unless its bytes are intact.
      boolean wantsCustody = hasDamage && gossip.holdings().isSeen(what.id());
      gossip.onAnnounce(leaf, List.of(what), wantsCustody, now, out);
    }
    return ids;
  }

  @Override
  public OptionalInstant firstStart() {
    return state.times().firstStartTime();
  }

  @Override
  public Optional<Duration> memoryAge(Instant now) {
    LogMemory memory = state.memory();
    return memory
        .horizon()
        .filter(it -> memory.forgottenThrough() > 0 && !it.stored().isAfter(now))
        .map(it -> Duration.between(it.stored(), now));
  }

  @Override
  public boolean isFetching(TxId id) {
    return gossip.isFetching(id);
  }

  @Override
  public boolean isStored(TxId id) {
    return gossip.holdings().isSeen(id) && !gossip.isFetching(id);
  }
}
