package dev.sorcha.peer.net.peering;

import dev.sorcha.peer.base.config.Exposure;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.lifecycle.StageLog;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.trust.NetworkSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the operator at the start who the node is, and how it finds its address and its peers. */
public final class StartReport {

  private final NodeSettings settings;
  private final StageLog log;
  private final NetworkSetup setup;

  public StartReport(StartContext context, NetworkSetup setup) {
    this.settings = context.settings();
    this.log = context.log();
    this.setup = setup;
  }

  /** Reports the stages "identity" and "network". */
  public void identity(Path dataDir) throws IOException {
    NodeIdentity identity = setup.identity();
    String reissued =
        identity.reissued().isEmpty()
            ? ""
            : "; new certificate for the same key, because " + identity.reissued();
    log.stage(
        "identity",
        identity.fresh() ? "new" : "ok",
        settings.name() + "  " + identity.id() + "  kept in " + dataDir + reissued);
    setup.describe().ifPresent(line -> log.stage("network", "ok", line));
  }

  /** Reports the stages "address" and "bootstrap". */
  public void discovery(Exposure exposure) {
    List<BootstrapNode> bootstrap = setup.bootstrap(settings.bootstrap());
    if (exposure.isConfined()) {
      log.stage("address", "none", "this machine only; for other machines, " + Exposure.CHOICES);
    } else if (settings.externalHost().isEmpty()) {
      log.stage("address", "none", describeAddressSources());
    } else {
      log.stage("address", "ok", settings.externalHost());
    }
    int configured = settings.bootstrap().size();
    if (bootstrap.isEmpty() && setup.network().isPresent()) {
      log.stage("bootstrap", "none", "not needed: the members of the network dial this node");
    } else if (bootstrap.isEmpty()) {
      log.stage(
          "bootstrap",
          "none",
          "not configured: only known peers are dialled; --bootstrap HOST:PORT adds one");
    } else if (configured == 0) {
      log.stage("bootstrap", "ok", "the network's authority, being dialled");
    } else {
      String authority = bootstrap.size() > configured ? " and the network's authority" : "";
      log.stage("bootstrap", "ok", configured + " configured" + authority + ", being dialled");
    }
  }

  /** Lists all outside servers that the node asks, and the keys that turn them off. */
  private String describeAddressSources() {
    String observed = "each peer uses the source address of this node's connection";
    if (!settings.address().asksOutside()) {
      return "not configured: " + observed;
    }
    return "asks, unless an interface has a public address or the peer port is on loopback, "
        + Stream.concat(
                settings.address().stunServers().stream(),
                settings.address().httpServices().stream())
            .map(Object::toString)
            .collect(Collectors.joining(", "))
        + " (off: NetworkAddress.StunServers and HttpLookupServices set to [])";
  }
}
