package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sets a subscriber's next item aside. */
@Command(
    name = "skip",
    description = "Skip a subscriber's next item, and keep it for a retry.",
    footer =
        "The item counts as rejected until you retry or discard it. Exit status 4: nothing is"
            + " waiting.")
final class SubscribersSkipCommand extends SubscriberCommand {
  @Option(
      names = "--sequence",
      paramLabel = "N",
      description = "Skip only if the next item still has this sequence or position.")
  private @Nullable Long sequence;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    UsageException.requireAtLeast("--sequence", sequence, 1);
    Document<SubscriberJson.Skipped> response =
        client()
            .post(path("skip"), new SubscriberJson.Skip(sequence), SubscriberJson.Skipped.class);
    if (output.isJson()) {
      console().print(response);
      return ExitCode.OK;
    }
    SubscriberJson.Skipped skipped = response.value();
    console()
        .print(
            "skipped  %s  %s at position %d"
                .formatted(
                    Cells.text(name()),
                    Formats.shortId(Cells.text(skipped.hash())),
                    skipped.sequence()));
    console()
        .say(
            hints()
                .in(
                    "after a fix, run "
                        + SubscriberAdvice.command("retry", name(), " " + skipped.sequence())));
    return ExitCode.OK;
  }
}
