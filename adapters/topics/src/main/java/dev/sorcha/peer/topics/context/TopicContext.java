package dev.sorcha.peer.topics.context;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.index.OriginFilter;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * What topics need to know about their node.
 *
 * @param network the name under which this node signs
 * @param acceptedNetworks the names that an envelope may have
 * @param origins looks up the node behind a key; it may block briefly
 * @param nanos a monotonic clock
 * @param maxWait the longest uptime for which a message waits for its predecessors
 * @param retryWindow the shortest uptime for which an idempotency key is remembered
 */
public record TopicContext(
    Path dataDir,
    TransactionStore store,
    EnvelopeSigner signer,
    String network,
    Set<String> acceptedNetworks,
    int maxTransactionBytes,
    Function<PeerId, Origin> origins,
    Neighbours neighbours,
    InstantSource wallClock,
    LongSupplier nanos,
    RandomGenerator random,
    Duration maxWait,
    Duration retryWindow,
    AdmittedOrigins admitted,
    PriorityTopics priority) {
  /** The ID under which this node's messages are delivered. */
  public PeerId ownId() {
    return origins.apply(signer.id()).id();
  }

  /** Adds to a filter the IDs of the members that have its names or keys. */
  public OriginFilter resolve(OriginFilter filter) {
    return filter.with(
        Stream.concat(
            admitted.named().apply(Set.copyOf(filter.names())).stream(),
            filter.ids().stream().map(origins).map(Origin::id)));
  }

  /** This node's rights, if it is a leaf. */
  public Optional<LeafRights> ownRights() {
    return origins.apply(signer.id()).leaf();
  }
}
