package dev.sorcha.peer.node.topics.leaves;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.store.Delivery;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.context.TopicContext;
import dev.sorcha.peer.node.topics.index.LeafRows;
import dev.sorcha.peer.node.topics.index.StreamTable;
import dev.sorcha.peer.node.topics.order.Origin;
import dev.sorcha.peer.node.topics.order.OriginStream;
import dev.sorcha.peer.node.topics.order.RecoveryRule;
import dev.sorcha.peer.node.topics.order.StreamKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gathers the facts about a leaf's own streams, and lets {@link RecoveryRule} decide. It runs on
 * the indexer's thread, and a hub reads at most one page of streams for a task.
 */
public final class StreamComparison {
  private final TopicContext context;
  private final StreamTable streams;
  private final LeafReaders readers;
  private final OwnOffers offers;
  private final long knownSince;

  /**
   * @param knownSince messages from before this time, in Unix milliseconds, predate this index
   */
  public StreamComparison(
      TopicContext context,
      StreamTable streams,
      LeafRows rows,
      LeafReaders readers,
      long knownSince) {
    this.context = context;
    this.streams = streams;
    this.readers = readers;
    this.offers = new OwnOffers(context, streams, rows, readers);
    this.knownSince = knownSince;
  }

  Comparison.Result perform(Comparison.Task task, PeerId leaf, LeafRights rights)
      throws StoreException {
    Origin origin = context.origins().apply(leaf);
    return switch (task) {
      case Comparison.Summarise(var afterTopic) -> summarise(origin.id(), afterTopic);
      case Comparison.FindLacks find -> findLacks(find, origin, rights);
      case Comparison.AskEnds question -> offers.ends(question);
      case Comparison.AskOffer question -> offers.offer(question);
    };
  }

  /** A stream with holes is left out, so that the digests differ. */
  private Comparison.AskEnds summarise(PeerId origin, String afterTopic) throws StoreException {
    List<Comparison.End> ends = new ArrayList<>();
    for (StreamKey key : streams.ofMember(origin, afterTopic, Comparison.MAX_STREAMS)) {
      if (!streams.read(key, RecoveryRule::hasGivenUp)) {
        ends.add(streams.read(key, stream -> RecoveryRule.endOf(key.topic(), stream)));
      }
    }
    return new Comparison.AskEnds(afterTopic, RecoveryRule.digestOf(ends));
  }

  private Comparison.Lacks findLacks(Comparison.FindLacks task, Origin origin, LeafRights rights)
      throws StoreException {
    Instant firstId = context.store().firstKnown().map(Delivery::receivedAt).orElse(Instant.EPOCH);
    boolean hasForgottenIds = context.store().oldestRemembered().isPresent();
    // The log of a hub that has returned to an empty backup begins long after its first start.
    Instant rememberedSince =
        task.firstStart()
            .time()
            .filter(it -> !hasForgottenIds && it.isBefore(firstId))
            .orElse(firstId);
    List<Comparison.Lack> lacks = new ArrayList<>();
    for (Comparison.Target target : task.targets()) {
      Comparison.End end = target.end();
      if (!rights.mayHavePublished(end.topic())) {
        continue;
      }
      StreamKey key = new StreamKey(origin.id(), end.topic(), true);
      // A leaf is not asked for a topic that it may no longer publish, but may get the right back.
      if (task.isFinal() && rights.mayPublish(end.topic())) {
        streams.confirmBeginning(key);
      }
      long indexedSince = Math.max(knownSince, streams.forgottenUntil(key) + 1);
      var memory =
          new RecoveryRule.Memory(indexedSince, rememberedSince.toEpochMilli(), hasForgottenIds);
      Optional<Comparison.Lack> lack =
          streams.read(key, it -> RecoveryRule.lackOf(it, target, memory));
      lack.ifPresent(lacks::add);
      boolean predatesIndex = end.time() < indexedSince && streams.read(key, OriginStream::isEmpty);
      if (task.isFinal() && lack.isPresent() && !predatesIndex) {
        var facts =
            new TopicFacts.Unrecovered(origin.name(), end.topic(), rights.mayPublish(end.topic()));
        readers
            .unrecovered()
            .add(
                new UnrecoveredStreams.Shortfall(
                    key,
                    target,
                    RecoveryRule.lastMessagesOf(lack.get()),
                    facts,
                    context.store().lastSequence(),
                    context.nanos().getAsLong()));
      }
    }
    Duration indexAge = Duration.ofMillis(context.wallClock().millis() - knownSince);
    boolean hasDamage =
        context.store().gaps().all().stream().anyMatch(it -> it.gap().cause() == Gap.Cause.DAMAGED);
    return new Comparison.Lacks(origin.id(), lacks, indexAge, hasDamage);
  }
}
