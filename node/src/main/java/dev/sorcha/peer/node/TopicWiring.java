package dev.sorcha.peer.node;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.Waiter;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.reading.TableMessages;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.net.trust.TrustMaintenance;
import dev.sorcha.peer.node.history.LeafService;
import dev.sorcha.peer.node.origins.KeyDirectory;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.telemetry.metrics.Metrics;
import dev.sorcha.peer.topics.CoreNeighbours;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.values.Values;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Connects topics to the key, the member list, the log and the core of a node. */
final class TopicWiring {

  private TopicWiring() {}

  static Topics start(
      StartContext context,
      Path dataDir,
      NetworkSetup setup,
      TransactionStore store,
      TrustMaintenance trust,
      KeyDirectory keys,
      KnownSignatures signatures,
      DeliveryListeners deliveries,
      LeafService leaves,
      IntSupplier sizeLimit) {
    NodeIdentity identity = setup.identity();
    // The log of a network that has become private has envelopes from before that.
    var neighbours =
        new CoreNeighbours(
            identity.id(), context.mailbox(), () -> trust.member().map(LocalMember::roster));
    var around =
        new TopicContext(
            dataDir,
            store,
            EnvelopeSigner.preferringNative(
                new KeyPair(identity.certificate().getPublicKey(), identity.key()), signatures),
            setup.rules().network(),
            acceptedNetworks(context.settings(), setup),
            context.settings().gossip().maxTransactionBytes(),
            key -> keys.originOf(key, trust.member().map(LocalMember::roster)),
            neighbours,
            context.wallClock(),
            System::nanoTime,
            new SecureRandom(),
            context.settings().topics().maxWait(),
            context.settings().topics().retryWindow(),
            new AdmittedOrigins(
                setup.network().isPresent() || setup.isClosed(),
                names ->
                    setup.network().isPresent()
                        ? membersNamed(trust, names)
                        : keys.keysNamed(names)),
            new PriorityTopics(context.settings().topics().priority()));
    Backend backend = new Backend(context.mailbox(), store, Waiter.BLOCKING);
    Submitter submitter = new Submitter(identity.id(), backend, ApiCallObserver.NOBODY, () -> {});
    Topics topics =
        context.parts().add(new Topics(around, new NetworkOutbox(submitter, sizeLimit)));
    deliveries.add(topics::onCommitted);
    leaves.withholdWhile(() -> !trust.awaitedMembers().isEmpty());
    leaves.connect(topics, key -> trust.member().flatMap(it -> it.roster().rightsOf(key)));
    topics.leaves().connectGrants(key -> trust.member().flatMap(it -> it.roster().grantsOf(key)));
    topics.start(WorkerThread.own("topic-index", true), WorkerThread.own("topic-publish", true));
    neighbours.answerWith(topics);
    keys.learnOfCatchingUpFrom(neighbours::hasCaughtUp);
    return topics;
  }

  /** Starts the tables of values. Without the setting, there is neither a thread nor a file. */
  static Optional<Values> startValues(
      StartContext context, Topics topics, Supplier<Duration> retention) {
    TopicSettings settings = context.settings().topics();
    if (settings.values().isEmpty()) {
      return Optional.empty();
    }
    Backend backend = new Backend(context.mailbox(), topics.context().store(), Waiter.BLOCKING);
    Values values =
        new Values(
            topics,
            new TableMessages(backend, topics),
            new TopicFilter(settings.values()),
            () -> settings.valuesRepeat().with(retention.get()));
    context.parts().add(values).start(WorkerThread.own("topic-values", true));
    return Optional.of(values);
  }

  static void watchTables(Optional<Values> values, Metrics metrics) {
    Supplier<Values.Survey> survey =
        () -> values.map(it -> it.facts().survey()).orElse(Values.Survey.NONE);
    metrics.watchTables(
        () -> survey.get().oversized().count(),
        () -> survey.get().incomplete().count(),
        () -> survey.get().overdue());
  }

  private static List<PeerId> membersNamed(TrustMaintenance trust, Set<String> names) {
    return trust.member().stream()
        .flatMap(local -> local.roster().members().stream())
        .filter(member -> names.contains(member.name()))
        .map(Roster.Member::id)
        .toList();
  }

  /** The names of the network that an envelope may have. */
  static Set<String> acceptedNetworks(NodeSettings settings, NetworkSetup setup) {
    Set<String> networks = new HashSet<>();
    networks.add(setup.rules().network());
    networks.add(settings.security().network());
    setup.network().ifPresent(network -> networks.add(network.about().name()));
    return networks;
  }
}
