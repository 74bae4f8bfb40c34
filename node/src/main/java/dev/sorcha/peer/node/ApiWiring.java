package dev.sorcha.peer.node;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.Waiter;
import dev.sorcha.peer.api.service.admin.LogLevel;
import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.api.service.admin.NodeControl;
import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.logging.LogSwitch;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Builds the services on the running parts of a node, and the local listeners on the services. */
final class ApiWiring {

  private final StartContext context;
  private final NodeParts node;
  private final ApiMonitor monitor;
  private final Services services;

  ApiWiring(StartContext context, NodeParts node) {
    this.context = context;
    this.node = node;
    this.monitor = new ApiMonitor(context, node);
    NetworkAdmin network =
        new LocalNetworkAdmin(
            node.setup(),
            node.trust(),
            node.network().address(),
            () -> addressView(context.mailbox()),
            node.network().port()::hasVouched,
            node.journal(),
            context.stop(),
            context.wallClock());
    this.services =
        Services.of(
            node.setup().identity().id(),
            new Backend(context.mailbox(), node.store(), Waiter.BLOCKING),
            node.topics(),
            node.values(),
            node.spans().callObserver(),
            monitor,
            new Control(node, new LogSwitch(), context.stop(), network));
  }

  Services services() {
    return services;
  }

  /** Starts the local listeners, if the settings ask for them. */
  Optional<LocalListeners> startListeners() throws StartException {
    if (!context.settings().localListeners()) {
      return Optional.empty();
    }
    return Optional.of(
        LocalListeners.start(
            context.settings(),
            node.directory().path(),
            services,
            monitor::setTelemetry,
            node.monitoring().metrics()::scrape,
            node.health(),
            context.parts(),
            context.log()::stage));
  }

  /** Returns the members of {@code node.json} that describe the listeners. */
  static Map<String, String> addresses(LocalListeners listeners) {
    Map<String, String> members = new LinkedHashMap<>();
    members.put("api", listeners.api().toString());
    members.put("apiGrpc", listeners.apiGrpc());
    members.put("telemetry", listeners.telemetry().toString());
    listeners
        .certificate()
        .ifPresent(
            shown -> members.put("apiCertificate", shown.file().toAbsolutePath().toString()));
    return members;
  }

  /** The node's knowledge of its own address; empty if the loop is busy. */
  private static Optional<AddressView> addressView(Mailbox mailbox) {
    try {
      CompletableFuture<Report.Address> answer =
          mailbox.ask(replyTo -> new Input.AddressAsked(false, replyTo));
      return Optional.of(answer.get(500, TimeUnit.MILLISECONDS).view());
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | TimeoutException busy) {
      return Optional.empty();
    }
  }

  private record Control(NodeParts node, LogSwitch log, StopSignal stopSignal, NetworkAdmin network)
      implements NodeControl {
    @Override
    public Reloaded reload() {
      return node.reloads().reload();
    }

    @Override
    public CompletableFuture<Optional<Finding>> dismiss(FindingCode code, Optional<String> cause) {
      return node.health().dismiss(code, cause);
    }

    @Override
    public Optional<Validation> validation() {
      return node.engine().validation();
    }

    @Override
    public LogLevel logLevel() {
      return log.now();
    }

    @Override
    public LogLevel setLogLevel(String level, Duration time) {
      return log.set(level, time);
    }

    @Override
    public CompletableFuture<Report.Imported> importBatch(
        List<Transaction> transactions, PeerId from, Optional<Instant> oldAt) {
      return node.engine().importBatch(transactions, from, oldAt);
    }
  }
}
