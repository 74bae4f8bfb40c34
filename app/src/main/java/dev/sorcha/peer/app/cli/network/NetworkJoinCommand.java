package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.app.cli.client.FolderOwner;
import dev.sorcha.peer.app.cli.command.NextSteps;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.Quantities;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.node.enrollment.JoinException;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes a stopped node a member of a private network. */
@Command(
    name = "join",
    description = "Join a private network with an invitation.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer network join 'acme:...'",
      "  sorcha-peer network join < invitation.txt",
      "",
      "The node must be stopped. A member uses the invitation only if it needs one: after its"
          + " removal, after its certificate has expired, or when the network was created anew.",
      "Exit status 0: the node is a member; 2: the text is not an invitation; 6: the invitation was"
          + " refused; 75: the authority is not available, or the node is running."
    })
final class NetworkJoinCommand extends NodeCommand {

  private static final String STANDARD_INPUT = "-";

  @Spec private @Nullable CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "INVITATION",
      description = "The line that 'network invite' printed (default: -, standard input).")
  private String invitation = STANDARD_INPUT;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "Read the invitation from this file.")
  private @Nullable Path file;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "How long to wait for the authority; 0 for one attempt (default: 1m).")
  private String wait = "1m";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "The node's configuration file, if it sets DataDir or keys under Security.")
  private @Nullable Path config;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, InterruptedException {
    Duration limit =
        Quantities.time(wait, ChronoUnit.SECONDS)
            .orElseThrow(() ->
                new UsageException(
                    "--wait: '" + Formats.sanitize(wait, 40) + "' (expected: a time such as 30s)"));
    NodeSettings settings = settings();
    Optional<FolderOwner> owner = FolderOwner.other(settings.dataDir());
    if (owner.isPresent() && owner.get().user().equals("root")) {
      throw new CommandFailed(
          ExitCode.FAILED,
          "%s belongs to %s, who could not read root's files: run this command with 'sudo -u %s'"
              .formatted(settings.dataDir(), owner.get().owner(), owner.get().owner()));
    }
    try {
      Networks.Joined joined = join(settings, line(), limit);
      console()
          .print(
              output.choose(
                  "member of network " + joined.network() + ": " + joined.detail(),
                  Map.of(
                      "schema",
                      "network-joined/v1",
                      "network",
                      joined.network(),
                      "detail",
                      joined.detail())));
      NextSteps.print(
          console(), settings.dataDir(), NextSteps.RUN, NextSteps.PUBLISH, NextSteps.SUBSCRIBE);
      return ExitCode.OK;
    } catch (JoinException failed) {
      throw failure(failed);
    } catch (IOException failed) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(failed.getMessage()));
    }
  }

  /**
   * Finds the node as 'run' does: {@code --data-dir} overrides the file, which overrides the rest.
   */
  private NodeSettings settings() throws CommandFailed {
    ConfigOptions options = new ConfigOptions();
    try {
      options.defaultDataDir("--data-dir", node().folder().toString());
      if (hasDataDirOption()) {
        options.dataDir("--data-dir", node().folder());
      }
      return (config == null
              ? Configuration.of(console().environment(), options)
              : Configuration.of(config, console().environment(), options))
          .settings();
    } catch (IllegalArgumentException wrong) {
      throw new UsageException(String.valueOf(wrong.getMessage()));
    } catch (ConfigException wrong) {
      throw new CommandFailed(ExitCode.CONFIG, String.join("; ", wrong.problems()));
    }
  }

  private boolean hasDataDirOption() {
    for (CommandSpec command = spec; command != null; command = command.parent()) {
      if (command.commandLine().getParseResult().hasMatchedOption("--data-dir")) {
        return true;
      }
    }
    return false;
  }

  private String line() throws IOException {
    if (!invitation.equals(STANDARD_INPUT)) {
      if (file != null) {
        throw new UsageException("give either an invitation or --file");
      }
      return invitation;
    }
    if (file != null) {
      return Invitation.read(file);
    }
    if (Optional.ofNullable(System.console()).filter(java.io.Console::isTerminal).isPresent()) {
      console().say("paste the invitation, then press Enter and ^D");
    }
    return Invitation.read(console().in(), "standard input");
  }

  private Networks.Joined join(NodeSettings settings, String line, Duration limit)
      throws IOException, InterruptedException {
    JoinBackoff waiting =
        new JoinBackoff(reason ->
            console().say("waiting for up to " + Formats.duration(limit) + ", as " + reason));
    long start = System.nanoTime();
    while (true) {
      try {
        return Networks.tryToJoin(settings.dataDir(), settings.security(), line);
      } catch (JoinException failed) {
        Duration left = limit.minusNanos(System.nanoTime() - start);
        if (failed.reason() != JoinException.Reason.UNREACHABLE || !left.isPositive()) {
          throw failed;
        }
        Duration pause = waiting.after(failed);
        TimeUnit.NANOSECONDS.sleep((pause.compareTo(left) < 0 ? pause : left).toNanos());
      }
    }
  }

  private static CommandFailed failure(JoinException failed) {
    String message = String.valueOf(failed.getMessage());
    return switch (failed.reason()) {
      case MALFORMED -> new CommandFailed(ExitCode.USAGE, message);
      case REFUSED -> new CommandFailed(ExitCode.REFUSED, message);
      case UNREACHABLE ->
          new CommandFailed(
              ExitCode.TRY_LATER,
              message
                  + (failed.isProxyFailure()
                      ? " (check the proxy and HTTPS_PROXY, and try again)"
                      : " (start that node and try again; if it is lost, ask for a new"
                          + " invitation)"));
      case FOLDER_IN_USE -> new CommandFailed(ExitCode.TRY_LATER, message);
    };
  }
}
