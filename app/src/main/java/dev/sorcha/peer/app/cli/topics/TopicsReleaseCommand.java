package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.WaitJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the wait for earlier messages. */
@Command(
    name = "release",
    description = "Deliver waiting messages without the earlier ones.",
    footer =
        "This cannot be undone. Readers of this node see the awaited messages as missing, and as"
            + " late if they still arrive. The node records the action in its events.")
final class TopicsReleaseCommand extends NodeCommand {
  @Parameters(
      paramLabel = "TOPICS",
      description = "Names or prefixes, separated by commas, or '*' for all.")
  private String topics = "";

  @Option(
      names = "--origin",
      paramLabel = "MEMBER",
      description = "Only the messages of this member, by name or ID.")
  private @Nullable String origin;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<WaitJson.ReleasedMessages> response =
        client()
            .post(
                "/api/v1/topics/release",
                new WaitJson.WaitSelection(topics, origin, null),
                WaitJson.ReleasedMessages.class);
    console()
        .print(
            output.isJson()
                ? response
                : "released " + Formats.count(response.value().messages(), "message"));
    return ExitCode.OK;
  }
}
