package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.Moment;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.transactions.StoredTransactions;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Moves a subscriber's cursor. */
@Command(
    name = "rewind",
    description = "Move a subscriber to a time, or to the oldest or newest item.",
    footer =
        "The application may keep running. It gets everything after the new position, including"
            + " what it has already handled. A move forward passes over items without keeping"
            + " them.")
final class SubscribersRewindCommand extends SubscriberCommand {
  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = Moment.Converter.class,
      description = "Deliver what reached the node since this time: " + Moment.FORMS + ".")
  private @Nullable Moment since;

  @Option(names = "--oldest", description = "Deliver everything that the node stores.")
  private boolean oldest;

  @Option(names = "--newest", description = "Deliver only what comes from now on.")
  private boolean newest;

  @Option(
      names = "--after",
      paramLabel = "N",
      description = "Deliver what follows this sequence or position.")
  private @Nullable Long after;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    UsageException.requireAtLeast("--after", after, 0);
    if (Stream.of(since != null, oldest, newest, after != null).filter(given -> given).count()
        != 1) {
      throw new UsageException("--since, --oldest, --newest, --after (expected: exactly one)");
    }
    Long millis = since == null ? null : since.millis(new StoredTransactions(client()).now());
    String end = oldest ? "oldest" : newest ? "newest" : null;
    Document<SubscriberJson.Moved> response = move(new SubscriberJson.Move(end, millis, after));
    SubscriberJson.Moved moved = response.value();
    console()
        .print(
            output.isJson()
                ? response
                : "moved  %s  continues after %d, and is %s behind"
                    .formatted(
                        Cells.text(name()),
                        moved.acknowledged(),
                        Formats.count(moved.behind(), unit())));
    say(moved.notices());
    return ExitCode.OK;
  }

  /** The move has already succeeded, so a failure to learn the unit must not fail the command. */
  private String unit() throws CommandFailed {
    try {
      return client()
          .get("/api/v1/subscribers", SubscriberJson.All.class)
          .value()
          .subscribers()
          .stream()
          .filter(row -> row.name().equals(name()))
          .findFirst()
          .map(Counts::unitOf)
          .orElse("item");
    } catch (ApiProblem | NodeUnreachable unknown) {
      return "item";
    }
  }

  private Document<SubscriberJson.Moved> move(SubscriberJson.Move request)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return client().post(path("move"), request, SubscriberJson.Moved.class);
    } catch (ApiProblem problem) {
      if (!problem.code().startsWith("CURSOR_")) {
        throw problem;
      }
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          "--after %d: the node has pruned what follows, or has never reached it; use --oldest, --newest or --since"
              .formatted(after));
    }
  }
}
