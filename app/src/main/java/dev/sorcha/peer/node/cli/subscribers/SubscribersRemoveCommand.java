package dev.sorcha.peer.node.cli.subscribers;

import dev.sorcha.peer.node.api.model.SubscriberJson;
import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.NodeClient;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.command.NodeCommand;
import dev.sorcha.peer.node.cli.command.TextOutput;
import dev.sorcha.peer.node.cli.json.CliJson;
import dev.sorcha.peer.node.cli.json.Document;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.Counts;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.cli.terminal.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes subscribers. */
@Command(
    name = "rm",
    description = "Remove subscribers and end their streams.",
    footer =
        "This also discards what they have rejected. Exit status 4: one of the names is unknown."
            + " The node removes the others all the same.")
final class SubscribersRemoveCommand extends NodeCommand {

  @Parameters(arity = "1..*", paramLabel = "NAME", description = "Names of subscribers.")
  private List<String> names = new ArrayList<>();

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    int exitCode = ExitCode.OK;
    NodeClient client = client();
    // The response of an earlier release does not say what a subscriber had left.
    Map<String, SubscriberJson.Row> known =
        client.get("/api/v1/subscribers", SubscriberJson.All.class).value().subscribers().stream()
            .collect(Collectors.toMap(SubscriberJson.Row::name, row -> row));
    for (String name : names) {
      try {
        client.delete("/api/v1/subscribers/" + NodeClient.encoded(name));
        report(name, Document.orEmpty(known.get(name), SubscriberJson.Row.class));
      } catch (ApiProblem problem) {
        if (!problem.code().equals("NO_SUCH_SUBSCRIBER")) {
          throw problem;
        }
        console().say("no subscriber '" + Formats.sanitize(name, 64) + "' is known to the node");
        exitCode = ExitCode.NOT_FOUND;
      }
    }
    return exitCode;
  }

  private void report(String name, SubscriberJson.Row last) {
    int rejected = last.rejected() + last.retrying();
    console()
        .print(
            output.isJson()
                ? CliJson.object(
                    new SubscriberJson.Removal(
                        SubscriberJson.REMOVAL_SCHEMA,
                        name,
                        last.acknowledged(),
                        last.behind(),
                        rejected))
                : "removed  " + Formats.sanitize(name, 64));
    if (last.behind() > 0) {
      console()
          .say(
              "it was %s behind; to get those items, start a new subscriber after %d"
                  .formatted(
                      Formats.count(last.behind(), Counts.unitOf(last)), last.acknowledged()));
    }
    if (rejected > 0) {
      console().say("rejected items that were discarded with it: " + rejected);
    }
  }
}
