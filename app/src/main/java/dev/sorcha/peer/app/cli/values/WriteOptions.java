package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Formats;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options of the commands that write a table, and their report. */
final class WriteOptions {

  @Option(
      names = "--dry-run",
      description = "Only report what would be added, changed and deleted.")
  private boolean isDryRun;

  @Mixin private TextOutput output = new TextOutput();

  boolean isDryRun() {
    return isDryRun;
  }

  void report(Document<ValueJson.Written> response, Preview preview, Console console) {
    if (output.isJson()) {
      console.print(((ObjectNode) response.json()).set("preview", preview.json()));
    } else {
      report(response, console);
      preview.lines().forEach(console::print);
    }
  }

  void report(Document<ValueJson.Written> response, Console console) {
    ValueJson.Written written = response.value();
    String form =
        isDryRun
            ? "%s: would add %s, change %d and delete %d; the table would have %s"
            : "%s: added %s, changed %d and deleted %d; the table has %s";
    console.print(
        output.isJson()
            ? response
            : form.formatted(
                Cells.text(written.topic()),
                Formats.count(written.added(), "key"),
                written.changed(),
                written.deleted(),
                Formats.count(written.keys(), "key")));
  }
}
