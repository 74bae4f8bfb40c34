package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.topics.OriginOptions;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the topics of a subscriber. */
@Command(
    name = "topics",
    description = "Change a subscriber's topics, and keep its place.",
    footer =
        "Name all topics and origins that it is to read. This ends its streams, and the application"
            + " must then ask for the new ones.")
final class SubscribersTopicsCommand extends SubscriberCommand {
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "TOPIC",
      description = "A name, a prefix such as 'stock.*', or '*' for all.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--strangers",
      description = "Also deliver messages of keys that were never allowed to publish them.")
  private boolean strangers;

  @Mixin private OriginOptions signers = new OriginOptions();

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<SubscriberJson.TopicsChanged> response =
        client()
            .post(
                path("topics"),
                new SubscriberJson.ChangeTopics(signers.addedTo(topics), strangers),
                SubscriberJson.TopicsChanged.class);
    SubscriberJson.TopicsChanged changed = response.value();
    console()
        .print(
            output.isJson()
                ? response
                : "changed  %s  reads %s after %d, and is %s behind"
                    .formatted(
                        Cells.text(name()),
                        Cells.text(String.join(",", changed.topics())),
                        changed.acknowledged(),
                        Formats.count(changed.behind(), "message")));
    var now = MessageSelection.parse(String.join(",", changed.topics()));
    var before = MessageSelection.parse(String.join(",", changed.previousTopics()));
    if (!before.signers().isAny() && !before.signers().equals(now.signers())) {
      console().say("this replaces its filter " + String.join(",", before.signers().conditions()));
    }
    List<String> dropped =
        before.topics().patterns().stream().filter(it -> !now.topics().matches(it)).toList();
    if (!dropped.isEmpty() && changed.previouslyBehind() > 0) {
      console()
          .say(
              "it was %s behind, and now passes over messages of %s"
                  .formatted(
                      Formats.count(changed.previouslyBehind(), "message"),
                      Cells.text(String.join(",", dropped))));
    }
    return ExitCode.OK;
  }
}
