package dev.sorcha.peer.app.cli.config;

import dev.sorcha.peer.api.model.ReloadJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.facts.Reloaded;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Has a running node read its configuration again. */
@Command(
    name = "reload",
    description = "Have a running node read its configuration again.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer config reload",
      "",
      "The node reads the file with which it was started; its options and environment stay."
          + " Settings that need no restart change at once; the answer names the others. After a"
          + " mistake nothing changes, and the exit status is 78. SIGHUP does the same."
    })
final class ConfigReloadCommand extends NodeCommand {

  private static final int MAX_TEXT = 1_000;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<ReloadJson.Answer> response =
        client().post("/api/v1/config/reload", ReloadJson.Answer.class);
    ReloadJson.Answer answer = response.value();
    if (output.isJson()) {
      console().print(response);
    } else {
      print(answer);
    }
    return answer.mistakes().isEmpty() ? ExitCode.OK : ExitCode.CONFIG;
  }

  private void print(ReloadJson.Answer answer) {
    List<List<String>> rows = new ArrayList<>();
    answer.changed().forEach(change -> rows.add(row("changed", change)));
    answer.needRestart().forEach(change -> rows.add(row("needs restart", change)));
    Formats.table(rows).forEach(console()::print);
    List<String> mistakes = answer.mistakes();
    mistakes.forEach(mistake -> console().print("error  " + Formats.sanitize(mistake, MAX_TEXT)));
    if (!mistakes.isEmpty()) {
      console().print("nothing changed");
    } else if (rows.isEmpty()) {
      console().print("no setting differs");
    }
  }

  private static List<String> row(String what, Reloaded.Change change) {
    return List.of(
        what,
        Cells.text(change.key()),
        shown(change.before()) + " -> " + shown(change.after()),
        Cells.text(change.origin()));
  }

  private static String shown(String value) {
    String text = Cells.text(value);
    return text.isEmpty() ? "none" : text;
  }
}
