package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.order.RecoveryRule;
import dev.sorcha.peer.topics.order.StrandKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers a hub's questions about this leaf's strands, on the indexer's thread. */
final class LeafOffers {

  /** The entries that one answer examines, which takes some tens of milliseconds. */
  private static final int MAX_EXAMINED = 8_192;

  private final TopicContext context;
  private final StrandTable strands;
  private final LeafRows rows;
  private final LeafReaders readers;

  LeafOffers(TopicContext context, StrandTable strands, LeafRows rows, LeafReaders readers) {
    this.context = context;
    this.strands = strands;
    this.rows = rows;
    this.readers = readers;
  }

  Comparison.Ends ends(Comparison.AskEnds question, LeafRights rights) throws StoreException {
    if (question.origin().isEmpty()) {
      return ownEnds(question);
    }
    var page = ReceivedPage.of(strands, question.origin().get(), question.afterTopic(), rights);
    List<Comparison.End> ends = new ArrayList<>();
    for (StrandKey key : page.strands()) {
      ends.addAll(strands.read(key, strand -> RecoveryRule.endsOf(key.topic(), strand)));
    }
    return new Comparison.Ends(unlessKnown(ends, question), page.nextAfter());
  }

  private Comparison.Ends ownEnds(Comparison.AskEnds question) throws StoreException {
    List<Comparison.End> ends = new ArrayList<>();
    for (StrandKey key :
        strands.ofMember(context.ownId(), question.afterTopic(), Comparison.MAX_STREAMS)) {
      ends.add(strands.read(key, strand -> RecoveryRule.endOf(key.topic(), strand)));
    }
    return ends.size() < Comparison.MAX_STREAMS
        ? new Comparison.Ends(unlessKnown(ends, question), "", Optional.of(storedFullMembers()))
        : new Comparison.Ends(unlessKnown(ends, question), ends.getLast().topic());
  }

  private static List<Comparison.End> unlessKnown(
      List<Comparison.End> ends, Comparison.AskEnds question) {
    return RecoveryRule.digestOf(ends) == question.digest() ? List.of() : ends;
  }

  private List<PeerId> storedFullMembers() throws StoreException {
    List<PeerId> found = new ArrayList<>();
    for (PeerId member : strands.members()) {
      if (found.size() < Comparison.MAX_ORIGINS
          && !member.equals(context.ownId())
          && context.origins().apply(member).leaf().isEmpty()
          && rows.hasEntriesOf(member)) {
        found.add(member);
      }
    }
    return found;
  }

  Comparison.Offer offer(Comparison.AskOffer question) throws StoreException {
    Comparison.Lack lack = question.lack();
    StrandKey strand =
        new StrandKey(question.origin().orElse(context.ownId()), lack.end().topic(), true);
    long after = question.after() == 0 ? startOf(strand, lack) : question.after();
    Instant now = context.wallClock().instant();
    long oldest =
        question.limit().map(it -> it.oldestAt(now).toEpochMilli()).orElse(Long.MIN_VALUE);
    long lag = question.limit().map(it -> it.lagOf(now)).orElse(0L);
    SlowPeriods slow = readers.slowPeriods();
    List<Announcement> offered = new ArrayList<>();
    for (int examined = 0; examined < MAX_EXAMINED; examined += Comparison.MAX_OFFERED) {
      List<IndexEntry> entries = rows.ofStrand(strand, after, Comparison.MAX_OFFERED);
      for (IndexEntry entry : entries) {
        if (offered.size() == Comparison.MAX_OFFERED) {
          return new Comparison.Offer(offered, after);
        }
        after = entry.last();
        long publishedAt = slow.correct(entry.receivedAt());
        if (publishedAt >= oldest
            && RecoveryRule.isWanted(lack, entry.epoch(), entry.firstNumber(), publishedAt + lag)
            && !context.store().publications().isDeadOrDiscarded(entry.hash())) {
          offered.add(new Announcement(entry.hash(), entry.sizeBytes()));
        }
      }
      if (entries.size() < Comparison.MAX_OFFERED) {
        return new Comparison.Offer(offered, 0);
      }
    }
    return new Comparison.Offer(offered, after);
  }

  /**
   * The hub has forgotten the epochs before the oldest that it names. If this leaf has pruned that
   * one, it has pruned those too, and all that is left may be lacking.
   */
  private long startOf(StrandKey strand, Comparison.Lack lack) throws StoreException {
    List<Long> epochs = lack.unwanted().stream().map(Comparison.Range::epoch).toList();
    if (lack.fromStart()
        || epochs.isEmpty()
        || rows.beforeEpochs(strand, epochs.subList(0, 1)) == 0) {
      return 0;
    }
    return rows.beforeEpochs(strand, epochs);
  }
}
