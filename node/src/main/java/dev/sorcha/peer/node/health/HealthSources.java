package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.loop.EventLoop;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.ValidationFacts;
import dev.sorcha.peer.net.peering.PeerNetwork;
import dev.sorcha.peer.net.trust.TrustMaintenance;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.values.Values;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parts of the node whose state decides its health.
 *
 * @param settings supplies the settings in force
 */
public record HealthSources(
    Supplier<NodeSettings> settings,
    DataDirectory directory,
    TransactionStore store,
    Supplier<Facts.Databases> databases,
    Topics topics,
    Optional<Values> values,
    PeerNetwork network,
    TrustMaintenance trust,
    EventLoop loop,
    StatusCache status,
    PeerObservations observations,
    ListenerFiles listeners,
    NameDirectory names,
    SummaryExchange summaries,
    Supplier<ValidationFacts> validation) {}
