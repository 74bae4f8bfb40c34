package dev.sorcha.peer.app.cli.command;

import picocli.CommandLine.Option;

/** The option {@code --output} of commands that print a table or JSON. */
public final class TableOutput {

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      description = "Output format (default: table).")
  private TableOrJson format = TableOrJson.TABLE;

  public TableOrJson format() {
    return format;
  }
}
