package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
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
    Map<String, String> units =
        client.get("/api/v1/subscribers", SubscriberJson.All.class).value().subscribers().stream()
            .collect(Collectors.toMap(SubscriberJson.Row::name, Counts::unitOf));
    for (String name : names) {
      try {
        String path = "/api/v1/subscribers/" + NodeClient.encoded(name);
        report(client.delete(path, SubscriberJson.Removal.class), units.getOrDefault(name, "item"));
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

  private void report(SubscriberJson.Removal last, String unit) {
    console()
        .print(
            output.isJson()
                ? CliJson.object(last)
                : "removed  " + Formats.sanitize(last.name(), 64));
    if (last.behind() > 0) {
      console()
          .say(
              "it was %s behind; to get those items, start a new subscriber after %d"
                  .formatted(Formats.count(last.behind(), unit), last.acknowledged()));
    }
    if (last.rejected() > 0) {
      console().say("rejected items that were discarded with it: " + last.rejected());
    }
  }
}
