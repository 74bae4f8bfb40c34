package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.LogLevelJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.api.service.admin.LogLevel;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows a node's log level, or changes it for a limited time. */
@Command(
    name = "log-level",
    description = "Show a node's log level, or change it for a limited time.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer log-level                   the current level",
      "  sorcha-peer log-level debug --for 5m    log every transaction and every dial",
      "",
      "The node needs no restart, and returns to its initial level by itself. SORCHA_PEER_LOG sets"
          + " the initial level."
    })
public final class LogLevelCommand extends NodeCommand {

  private static final Duration MAX_DURATION = Duration.ofDays(1);

  @Parameters(
      arity = "0..1",
      paramLabel = "LEVEL",
      description = "error, warn, info, debug or trace (default: only show the level).")
  private String level = "";

  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Duration of the change, up to a day (default: 10m).")
  private Duration time = Duration.ofMinutes(10);

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    String word = level.toLowerCase(Locale.ROOT);
    if (!word.isEmpty() && !LogLevel.WORDS.contains(word)) {
      throw new CommandFailed(
          ExitCode.USAGE, level + " (expected: " + String.join(", ", LogLevel.WORDS) + ")");
    }
    if (time.compareTo(MAX_DURATION) > 0) {
      throw new CommandFailed(
          ExitCode.USAGE, "--for: " + Formats.duration(time) + " (expected: at most 1 d)");
    }
    NodeClient client = client();
    Document<LogLevelJson.Shown> response =
        word.isEmpty()
            ? client.get("/api/v1/log-level", LogLevelJson.Shown.class)
            : client.post(
                "/api/v1/log-level",
                new RequestJson.SetLogLevelRequest(word, time.toSeconds()),
                LogLevelJson.Shown.class);
    console().print(output.isJson() ? response : text(response.value()));
    return ExitCode.OK;
  }

  /** {@code debug until 11:42, then info}. */
  private static String text(LogLevelJson.Shown response) {
    String now = Cells.text(response.level());
    if (response.until() == null) {
      return now;
    }
    Instant until = Instant.ofEpochMilli(response.until());
    return now
        + " until "
        + Formats.clock(until, Instant.now(), ZoneId.systemDefault())
        + ", then "
        + Cells.text(response.usual());
  }
}
