package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.RejectionJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Retries or discards what a subscriber has rejected. */
abstract class RejectionsCommand extends SubscriberCommand {
  @Parameters(index = "1..*", paramLabel = "POSITION", description = "Positions of rejected items.")
  private List<Long> positions = new ArrayList<>();

  @Option(names = "--all", description = "Take all rejected items of the subscriber.")
  private boolean all;

  @Mixin private TextOutput output = new TextOutput();

  @Command(
      name = "retry",
      description = "Deliver rejected items to their subscriber again.",
      footer =
          "Without a position, it retries all. The node deletes its copy of an item when the"
              + " subscriber acknowledges it. A message comes after newer ones, and a library"
              + " without onLate gives it to the ordinary handler, so discard messages with"
              + " outdated state instead.")
  static final class Retry extends RejectionsCommand {
    @Override
    protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
      return change("retry", "retrying");
    }
  }

  @Command(
      name = "discard",
      description = "Delete rejected items, by their positions or with --all.")
  static final class Discard extends RejectionsCommand {
    @Override
    protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
      requireSelection();
      return change("discard", "discarded");
    }
  }

  /** A deletion cannot be undone, so it has no default. */
  final void requireSelection() {
    if (positions.isEmpty() && !all) {
      throw new UsageException("POSITION, --all: none given (expected: one of them)");
    }
  }

  final int change(String route, String done) throws CommandFailed, NodeUnreachable, ApiProblem {
    if (all && !positions.isEmpty()) {
      throw new UsageException("POSITION, --all: both given (expected: one of them)");
    }
    List<Long> wanted = positions.stream().distinct().toList();
    RejectionJson.Selection request =
        wanted.isEmpty()
            ? new RejectionJson.Selection(null, true)
            : new RejectionJson.Selection(wanted, null);
    Document<RejectionJson.Changed> response =
        client().post(path("rejections/" + route), request, RejectionJson.Changed.class);
    int count = response.value().count();
    console().print(output.isJson() ? response : done + "  " + Formats.count(count, "item"));
    say(response.value().notices());
    if (count < wanted.size()) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          count == 0
              ? "no rejected item at "
                  + wanted.stream().map(String::valueOf).collect(Collectors.joining(", "))
              : "no rejected item at %d of the positions".formatted(wanted.size() - count));
    }
    return ExitCode.OK;
  }
}
