package dev.sorcha.peer.app.cli.run;

import dev.sorcha.peer.app.cli.client.FolderOwner;
import dev.sorcha.peer.app.cli.command.NextSteps;
import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.network.JoinBackoff;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.service.Heartbeat;
import dev.sorcha.peer.app.service.ServiceManager;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.JoinSettings;
import dev.sorcha.peer.base.config.LiveConfiguration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.Purpose;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.Purposes;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.enrollment.Networks;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Runs a node until SIGTERM, ^C or the end of a drain. */
@Command(
    name = "run",
    description = "Run a node until SIGTERM or ^C.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer run",
      "  sorcha-peer run --config peer.yaml --bootstrap peer.example.org:5001",
      "",
      "Each start-up line says ok, new, none or FAIL; a failure comes with its remedy. Options"
          + " override the environment, which overrides the file. 'sorcha-peer config schema'"
          + " describes every key of the file.",
      "SIGHUP reloads the configuration, or ends a node whose terminal was closed. SIGTERM stops"
          + " the node within 10 s. Exit status 0: stopped; 75: a port or the folder is in use; 78:"
          + " the configuration is wrong, or the invitation was refused."
    })
public final class RunCommand extends Subcommand {

  /** The launcher moves the value of {@code --join} here, out of the list of processes. */
  private static final String JOIN_VARIABLE = "SORCHA_PEER_JOIN";

  @Mixin private RunOptions options = new RunOptions();

  @Option(
      names = "--join",
      paramLabel = "INVITATION",
      description =
          "Join a private network with the line that 'network invite' printed. A member uses it"
              + " only if it needs a new invitation. The node waits until the authority responds.")
  private @Nullable String join;

  @Option(
      names = "--drop",
      paramLabel = "PURPOSE",
      converter = PurposeConverter.class,
      description =
          "Confirm that the node gives up what its data folder was used for: archive,"
              + " private-network, members-only, allow-list, trusted-cas or validation. Needed for"
              + " one start.")
  private List<Purpose> drop = new ArrayList<>();

  /** Reads a value of {@code --drop}. */
  static final class PurposeConverter implements ITypeConverter<Purpose> {
    @Override
    public Purpose convert(String word) {
      return Purpose.named(word)
          .orElseThrow(() -> new TypeConversionException("expected: " + Purpose.words()));
    }
  }

  @Override
  protected int run() throws InterruptedException {
    StartupLines lines = new StartupLines(console());
    LiveConfiguration live;
    try {
      live = options.configuration(console().environment());
    } catch (ConfigException wrong) {
      wrong.problems().forEach(problem -> lines.stage("config", "FAIL", problem));
      lines.remedy("correct what has failed; 'sorcha-peer config schema' describes every key");
      return ExitCode.CONFIG;
    }
    Configuration configuration = live.current();
    if (!configuration.enabled()) {
      String origin = configuration.origin("Enabled").map(Setting::origin).orElse("");
      lines.stage("config", "none", "Enabled is false in " + origin + ": the node does not start");
      return ExitCode.OK;
    }
    Optional<String> unnamed = options.unnamedDataFolder(configuration);
    if (unnamed.isPresent()) {
      lines.stage("config", "FAIL", unnamed.get());
      return ExitCode.CONFIG;
    }
    // Logback reads this property with the first logger, which is created below.
    System.setProperty("SORCHA_PEER_LOG_FORMAT", configuration.logFormat());
    Console nonBlocking = console().nonBlocking(RunCommand::reportDropped);
    // Logback writes to System.err.
    System.setErr(nonBlocking.err());
    ServiceManager service =
        ServiceManager.of(console().environment(), ProcessHandle.current().pid());
    return run(live, nonBlocking, service, ShutdownHook.install(nonBlocking, service));
  }

  private static void reportDropped(long lines) {
    LoggerFactory.getLogger(RunCommand.class)
        .warn("dropped {} lines of output: their reader did not keep up", lines);
  }

  private void describe(Configuration configuration, StartupLines lines) {
    Optional<Path> file = options.file();
    if (file.isEmpty()) {
      lines.stage("config", "ok", "defaults (no file)");
    } else if (configuration.isFrom(file.get())) {
      lines.stage("config", "ok", file.get().toString());
    } else {
      lines.stage("config", "none", file.get() + " sets nothing: every key has its default");
    }
    int variables = configuration.fromEnvironment();
    if (variables > 0) {
      lines.stage("config", "ok", Formats.count(variables, "key") + " from environment variables");
    }
    configuration
        .origin("DataDir")
        .filter(setting -> setting.origin().equals(NodeOptions.FOLDER_VARIABLE))
        .ifPresent(setting ->
            lines.stage(
                "config",
                "ok",
                "DataDir " + setting.value() + " from " + NodeOptions.FOLDER_VARIABLE));
    configuration.notInForce().forEach(line -> lines.stage("config", "none", line));
    if (!configuration.ignored().isEmpty()) {
      lines.stage(
          "config",
          "none",
          "ignored sections of other programs: " + String.join(", ", configuration.ignored()));
    }
  }

  /**
   * Prints the dashboard's address. The sign-in link goes only to a terminal, never into a log: it
   * works for every reader.
   */
  private static void printDashboardAddress(PeerNode node, Path folder, StartupLines lines) {
    boolean terminal =
        Optional.ofNullable(System.console()).filter(java.io.Console::isTerminal).isPresent();
    Optional<URI> shown = terminal ? node.signInLink() : node.dashboard();
    shown.ifPresent(link ->
        lines.stage(
            "dashboard",
            "ok",
            terminal
                ? link + "  (works once, within 10 minutes)"
                : link
                    + NodeOptions.of(folder)
                        .hints()
                        .in("  (sign in with 'sorcha-peer dashboard')")));
  }

  private PeerNode start(LiveConfiguration live, StartupLines lines) throws StartException {
    NodeSettings settings = live.current().settings();
    // No file may contain the passphrase of the authority's key.
    String passphrase = console().environment().getOrDefault(Networks.PASSPHRASE, "");
    JoinSettings configured = settings.security().join();
    String invitation = join == null ? console().environment().get(JOIN_VARIABLE) : join;
    SecuritySettings security =
        settings
            .security()
            .withCaPassphrase(passphrase)
            .withJoin(invitation == null ? configured : configured.withInvitation(invitation));
    PeerNode node = PeerNode.start(settings.with(changes -> changes.security = security), lines);
    node.reloadsFrom(live);
    return node;
  }

  /**
   * Starts the node as soon as the authority of the network that it joins responds. Like a node
   * without peers, it keeps trying until it is stopped.
   *
   * @return empty if the process was stopped first
   */
  private Optional<PeerNode> startWhenAdmitted(
      LiveConfiguration live, StartupLines lines, ServiceManager service, ShutdownHook shutdown)
      throws StartException, InterruptedException {
    JoinBackoff waiting =
        new JoinBackoff(reason -> {
          lines.stage("join", "wait", reason + "; the node keeps trying");
          service.alive("waiting to join: " + reason);
        });
    while (true) {
      try {
        return Optional.of(start(live, lines));
      } catch (StartException failed) {
        if (!failed.awaitsAuthority()) {
          throw failed;
        }
        if (shutdown.beginsWithin(waiting.after(failed))) {
          return Optional.empty();
        }
      }
    }
  }

  private int run(
      LiveConfiguration live, Console nonBlocking, ServiceManager service, ShutdownHook shutdown)
      throws InterruptedException {
    StartupLines lines = new StartupLines(nonBlocking);
    describe(live.current(), lines);
    NodeSettings settings = live.current().settings();
    FolderOwner.other(settings.dataDir())
        .ifPresent(other -> nonBlocking.say("warning: " + other.warning()));
    HeapCheck.warning(Runtime.getRuntime().maxMemory(), settings.gossip().maxTransactionBytes())
        .ifPresent(warning -> nonBlocking.say("warning: " + warning));
    PeerNode node;
    AtomicReference<@Nullable PeerNode> running = new AtomicReference<>();
    HangupHandler.install(running, service);
    try {
      if (!drop.isEmpty()) {
        Purposes.drop(settings.dataDir(), drop);
      }
      Optional<PeerNode> started = startWhenAdmitted(live, lines, service, shutdown);
      if (started.isEmpty()) {
        return ExitCode.OK;
      }
      node = started.get();
      running.set(node);
      shutdown.started(() -> Objects.requireNonNull(running.get()).close());
    } catch (StartException failed) {
      lines.stage(
          failed.stage(), "FAIL", Objects.requireNonNullElse(failed.getMessage(), "failed"));
      return failed.exitCode();
    } finally {
      // Has no effect if the node has started.
      shutdown.failed();
    }
    service.ready(ServiceStatus.of(node).orElse(""));
    printDashboardAddress(node, settings.dataDir(), lines);
    JvmProfile.check(settings.dataDir(), console().environment(), lines);
    NextSteps.print(nonBlocking, settings.dataDir(), NextSteps.PUBLISH, NextSteps.SUBSCRIBE);
    HeapShrinker.start();
    Heartbeat.start(
        service,
        () ->
            shutdown.isUnderWay()
                ? Optional.empty()
                : ServiceStatus.of(Objects.requireNonNull(running.get())));
    node.awaitStop();
    while (node.isRestarting() && !shutdown.isUnderWay()) {
      service.reloading();
      node.close();
      try {
        node = start(live, lines);
      } catch (StartException failed) {
        lines.stage(
            failed.stage(), "FAIL", Objects.requireNonNullElse(failed.getMessage(), "failed"));
        return failed.exitCode();
      }
      running.set(node);
      service.ready(ServiceStatus.of(node).orElse(""));
      node.awaitStop();
    }
    if (shutdown.isUnderWay()) {
      return ExitCode.OK;
    }
    if (node.leftByDrain().isPresent()) {
      int left = node.leftByDrain().get().queue().waiting();
      nonBlocking.say(
          "drained; "
              + (left == 0
                  ? "every transaction was handed over"
                  : Formats.count(left, "transaction") + " left until the next start"));
      return ExitCode.OK;
    }
    nonBlocking.say(
        "the node stopped unexpectedly"
            + node.failure().map(bug -> ": " + bug).orElse("; see the log above"));
    return ExitCode.FAILED;
  }
}
