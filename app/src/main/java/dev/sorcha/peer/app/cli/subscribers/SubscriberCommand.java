package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import picocli.CommandLine.Parameters;

/** A command for one subscriber. */
abstract class SubscriberCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of a subscriber.")
  private String name = "";

  final String name() {
    return name;
  }

  /** Returns the path of one of the subscriber's routes. */
  final String path(String route) {
    return "/api/v1/subscribers/" + NodeClient.encoded(name) + "/" + route;
  }
}
