package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.dashboard.SessionJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints a sign-in link for a node's dashboard. */
@Command(
    name = "dashboard",
    description = "Print a sign-in link for the dashboard.",
    footer =
        "The link works once, within ten minutes. By default the dashboard listens on loopback. To"
            + " use it from another machine, forward the API port (ssh -L 5002:127.0.0.1:5002"
            + " HOST), or set ApiAddress to enable remote access.")
public final class DashboardCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<SessionJson.Link> link =
        client().post("/api/v1/sign-in-links", SessionJson.Link.class);
    console().print(output.isJson() ? link : link.value().url());
    return ExitCode.OK;
  }
}
