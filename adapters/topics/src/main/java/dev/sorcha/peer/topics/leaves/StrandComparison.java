package dev.sorcha.peer.topics.leaves;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.OriginStrand;
import dev.sorcha.peer.topics.order.RecoveryRule;
import dev.sorcha.peer.topics.order.StrandKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gathers the facts about a leaf's strands, and lets {@link RecoveryRule} decide. It runs on the
 * indexer's thread, and a hub reads at most one page of strands for a task.
 */
public final class StrandComparison {
  private final TopicContext context;
  private final StrandTable strands;
  private final LeafReaders readers;
  private final LeafOffers offers;
  private final long knownSince;

  /**
   * @param knownSince messages from before this time, in Unix milliseconds, predate this index
   */
  public StrandComparison(
      TopicContext context,
      StrandTable strands,
      LeafRows rows,
      LeafReaders readers,
      long knownSince) {
    this.context = context;
    this.strands = strands;
    this.readers = readers;
    this.offers = new LeafOffers(context, strands, rows, readers);
    this.knownSince = knownSince;
  }

  Comparison.Result perform(Comparison.Task task, PeerId leaf, LeafRights rights)
      throws StoreException {
    Origin origin = context.origins().apply(leaf);
    return switch (task) {
      case Comparison.Summarise page when page.origin().isPresent() ->
          summariseReceived(page, page.origin().get(), rights);
      case Comparison.Summarise page -> summarise(origin.id(), page.afterTopic());
      case Comparison.FindLacks find when find.origin().isPresent() ->
          findReceivedLacks(find, context.origins().apply(find.origin().get()), rights);
      case Comparison.FindLacks find -> findLacks(find, origin, rights);
      case Comparison.AskEnds question -> offers.ends(question, rights);
      case Comparison.AskOffer question -> offers.offer(question);
    };
  }

  /** A strand with holes is left out, so that the digests differ. */
  private Comparison.AskEnds summarise(PeerId origin, String afterTopic) throws StoreException {
    List<Comparison.End> ends = new ArrayList<>();
    for (StrandKey key : strands.ofMember(origin, afterTopic, Comparison.MAX_STREAMS)) {
      if (!strands.read(key, RecoveryRule::hasGivenUp)) {
        ends.add(strands.read(key, strand -> RecoveryRule.endOf(key.topic(), strand)));
      }
    }
    return new Comparison.AskEnds(Optional.empty(), afterTopic, RecoveryRule.digestOf(ends));
  }

  private Comparison.AskEnds summariseReceived(
      Comparison.Summarise task, PeerId origin, LeafRights rights) throws StoreException {
    List<Comparison.End> ends = new ArrayList<>();
    for (StrandKey key : ReceivedPage.of(strands, origin, task.afterTopic(), rights).strands()) {
      if (!strands.read(key, RecoveryRule::hasGivenUp)) {
        ends.addAll(strands.read(key, strand -> RecoveryRule.endsOf(key.topic(), strand)));
      }
    }
    return new Comparison.AskEnds(task.origin(), task.afterTopic(), RecoveryRule.digestOf(ends));
  }

  private boolean hasGap(Gap.Cause cause) {
    return context.store().gaps().all().stream().anyMatch(it -> it.gap().cause() == cause);
  }

  private Comparison.Lacks findLacks(Comparison.FindLacks task, Origin origin, LeafRights rights)
      throws StoreException {
    List<Comparison.Lack> lacks = new ArrayList<>();
    RecoveryRule.Memory ofLog = memoryOfLog(task);
    for (Comparison.Target target : task.targets()) {
      Comparison.End end = target.end();
      if (!rights.mayHavePublished(end.topic())) {
        continue;
      }
      StrandKey key = new StrandKey(origin.id(), end.topic(), true);
      // A leaf is not asked for a topic that it may no longer publish, but may get the right back.
      if (task.isFinal() && rights.mayPublish(end.topic())) {
        strands.confirmBeginning(key);
      }
      RecoveryRule.Memory memory = memoryOf(key, ofLog);
      Optional<Comparison.Lack> lack =
          strands.read(key, it -> RecoveryRule.lackOf(it, target, memory));
      lack.ifPresent(lacks::add);
      if (task.isFinal() && lack.isPresent() && !predatesIndex(key, end, memory)) {
        report(origin, target, lack.get(), rights.mayPublish(end.topic()));
      }
    }
    return resultOf(origin, lacks, List.of());
  }

  /** Holes before a received end are not reported, because the leaf may have the same ones. */
  private Comparison.Lacks findReceivedLacks(
      Comparison.FindLacks task, Origin origin, LeafRights rights) throws StoreException {
    Map<String, List<Comparison.Target>> byTopic =
        task.targets().stream()
            .filter(it -> rights.mayReceive(it.end().topic()))
            .collect(groupingBy(it -> it.end().topic(), LinkedHashMap::new, toList()));
    List<Comparison.Lack> lacks = new ArrayList<>();
    List<Comparison.End> undelivered = new ArrayList<>();
    RecoveryRule.Memory ofLog = memoryOfLog(task);
    for (List<Comparison.Target> targets : byTopic.values()) {
      StrandKey key = new StrandKey(origin.id(), targets.getFirst().end().topic(), true);
      RecoveryRule.Memory memory = memoryOf(key, ofLog);
      Optional<Comparison.Lack> lack =
          strands.read(key, it -> RecoveryRule.lackOfReceived(it, targets, memory));
      lack.ifPresent(lacks::add);
      for (Comparison.Target target : targets) {
        Comparison.End end = target.end();
        if (strands.read(key, it -> RecoveryRule.hasDelivered(it, end))) {
          continue;
        }
        undelivered.add(end);
        if (task.isFinal()
            && lack.filter(it -> it.end().equals(end)).isPresent()
            && !predatesIndex(key, end, memory)) {
          report(origin, target, lack.orElseThrow(), true);
        }
      }
    }
    return resultOf(origin, lacks, undelivered);
  }

  private RecoveryRule.Memory memoryOfLog(Comparison.FindLacks task) throws StoreException {
    Instant firstId = context.store().firstKnown().map(Delivery::receivedAt).orElse(Instant.EPOCH);
    boolean hasForgottenIds = context.store().oldestRemembered().isPresent();
    // The log of a hub that has returned to an empty backup begins long after its first start.
    Instant rememberedSince =
        task.firstStart()
            .time()
            .filter(it -> !hasForgottenIds && it.isBefore(firstId))
            .orElse(firstId);
    return new RecoveryRule.Memory(knownSince, rememberedSince.toEpochMilli(), hasForgottenIds);
  }

  private RecoveryRule.Memory memoryOf(StrandKey key, RecoveryRule.Memory ofLog)
      throws StoreException {
    return new RecoveryRule.Memory(
        Math.max(ofLog.strandsSince(), strands.forgottenUntil(key) + 1),
        ofLog.rememberedSince(),
        ofLog.hasForgottenIds());
  }

  private boolean predatesIndex(StrandKey key, Comparison.End end, RecoveryRule.Memory memory)
      throws StoreException {
    return end.time() < memory.strandsSince() && strands.read(key, OriginStrand::isEmpty);
  }

  private void report(
      Origin origin, Comparison.Target target, Comparison.Lack lack, boolean isGranted) {
    String topic = target.end().topic();
    readers
        .unrecovered()
        .add(
            new UnrecoveredStrands.Shortfall(
                new StrandKey(origin.id(), topic, true),
                target,
                RecoveryRule.lastMessagesOf(lack),
                new TopicFacts.Unrecovered(origin.name(), topic, isGranted),
                context.store().lastSequence(),
                context.nanos().getAsLong()));
  }

  private Comparison.Lacks resultOf(
      Origin origin, List<Comparison.Lack> lacks, List<Comparison.End> undelivered) {
    Duration indexAge = Duration.ofMillis(context.wallClock().millis() - knownSince);
    return new Comparison.Lacks(
        origin.id(), lacks, indexAge, hasGap(Gap.Cause.DAMAGED), undelivered);
  }
}
