package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.health.FindingCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Ends the finding about a loss that the operator has dealt with. */
@Command(
    name = "dismiss",
    description = "End the warning about a loss that you have dealt with.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer dismiss history.lost   after importing what the node missed",
      "",
      "The dismissal survives restarts, and a later loss raises the finding again. Applications and"
          + " neighbours are still told of the gap."
    })
public final class DismissCommand extends NodeCommand {

  @Parameters(
      paramLabel = "CODE",
      description = "history.lost, history.incomplete, delivery.gap or delivery.uncertain.")
  private String code = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    List<String> codes = FindingCode.dismissible().stream().map(FindingCode::word).toList();
    if (!codes.contains(code)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          Formats.sanitize(code, 80) + " (expected: " + String.join(" or ", codes) + ")");
    }
    Document<HealthJson.Dismissal> response =
        client()
            .post(
                "/api/v1/health/dismiss",
                new RequestJson.DismissRequest(code, null),
                HealthJson.Dismissal.class);
    console().print(output.isJson() ? response : text(response.value()));
    return ExitCode.OK;
  }

  private String text(HealthJson.Dismissal result) {
    return result.dismissed()
        ? "dismissed " + code + ": " + FindingRows.text(result.cause())
        : "nothing to dismiss: the node does not report " + code;
  }
}
