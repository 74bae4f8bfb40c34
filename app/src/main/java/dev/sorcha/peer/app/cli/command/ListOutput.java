package dev.sorcha.peer.app.cli.command;

import picocli.CommandLine.Option;

/** The option {@code --output} of commands that print a list. */
public final class ListOutput {

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json|csv",
      description = "Output format (default: table).")
  private ListFormat format = ListFormat.TABLE;

  public ListFormat format() {
    return format;
  }
}
