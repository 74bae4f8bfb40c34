package dev.sorcha.peer.node.engine;

import dev.sorcha.peer.base.config.LiveConfiguration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.TrustedPeerLimits;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LiveSettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.telemetry.metrics.EventLines;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the configuration of a running node again, and applies what needs no restart. */
public final class Reloads {

  private final Mailbox mailbox;
  private final Engine engine;
  private final NetworkSetup setup;
  private final Journal journal;
  private Optional<LiveConfiguration> source = Optional.empty();
  private volatile NodeSettings settings;

  public Reloads(StartContext context, Engine engine, NetworkSetup setup, Journal journal) {
    this.settings = TrustedPeerLimits.apply(context.settings(), setup.isClosed());
    this.mailbox = context.mailbox();
    this.engine = engine;
    this.setup = setup;
    this.journal = journal;
  }

  /** Returns the settings in force. */
  public NodeSettings settings() {
    return settings;
  }

  /** Sets the configuration that a reload reads. */
  public synchronized void from(LiveConfiguration configuration) {
    source = Optional.of(configuration);
  }

  public synchronized Reloaded reload() {
    if (source.isEmpty()) {
      return Reloaded.refused(
          List.of("this node has no configuration to read: another program has started it"));
    }
    NodeSettings before = settings;
    Reloaded result = source.get().reload();
    if (result.mistakes().isEmpty()) {
      // Origins change even without a changed value, as after a new line in the file.
      NodeSettings read =
          source.get().current().settings().with(changes -> changes.security = before.security());
      settings = TrustedPeerLimits.apply(read, setup.isClosed());
    }
    // Setting a limit to its usual default changes it in a closed network.
    if (!result.changed().isEmpty()
        || !settings.limits().equals(before.limits())
        || !settings.outbox().equals(before.outbox())) {
      apply();
    }
    journal.happened(EventLines.action("config reload", summary(result)));
    return result.withDefaultsOf(before.origins(), settings.origins());
  }

  /** Passes the settings in force, and the current bootstrap nodes, to the store and the core. */
  public void apply() {
    NodeSettings current = settings;
    engine.retain(current);
    mailbox.put(new Input.Reconfigured(forCore(current, setup.bootstrap(current.bootstrap()))));
  }

  private static String summary(Reloaded result) {
    if (!result.mistakes().isEmpty()) {
      return "refused: " + result.mistakes().getFirst();
    }
    return result.changed().isEmpty()
        ? "no change"
        : result.changed().stream().map(Reloaded.Change::key).collect(Collectors.joining(", "));
  }

  /**
   * Returns the settings that the core can change while it runs.
   *
   * @param bootstrap the configured bootstrap nodes and those of a private network
   */
  private LiveSettings forCore(NodeSettings settings, List<BootstrapNode> bootstrap) {
    return new LiveSettings(
        bootstrap,
        settings.membership().minHealthyPeers(),
        settings.link().maxInbound(),
        settings.gossip().fanout(),
        settings.gossip().rounds(),
        engine.outboxConfig(settings).maxEntries(),
        settings.outbox().attempts(),
        new LiveSettings.PeerLimits(
            settings.limits().requests(),
            settings.limits().bytes(),
            settings.limits().transactions(),
            settings.gossip().announcedPerPeer(),
            settings.limits().links(),
            settings.limits().dials(),
            settings.limits().registrations()));
  }
}
