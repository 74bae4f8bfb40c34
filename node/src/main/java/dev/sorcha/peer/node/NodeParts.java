package dev.sorcha.peer.node;

import dev.sorcha.peer.base.loop.EventLoop;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.peering.PeerNetwork;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.net.trust.TrustMaintenance;
import dev.sorcha.peer.node.engine.Engine;
import dev.sorcha.peer.node.engine.Reloads;
import dev.sorcha.peer.node.health.NameDirectory;
import dev.sorcha.peer.node.health.NodeHealth;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.node.monitoring.Monitoring;
import dev.sorcha.peer.node.monitoring.NodeSpans;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.values.Values;
import java.util.Optional;

/** The running parts of a node, on which its local API is built. */
record NodeParts(
    DataDirectory directory,
    NetworkSetup setup,
    Roles roles,
    NodeSpans spans,
    TransactionStore store,
    Topics topics,
    Optional<Values> values,
    Engine engine,
    PeerNetwork network,
    Monitoring monitoring,
    Journal journal,
    EventLoop loop,
    Reloads reloads,
    TrustMaintenance trust,
    NodeHealth health,
    NameDirectory names) {}
