package dev.sorcha.peer.app.cli.command;

import picocli.CommandLine.Option;

/** The option {@code --output} of commands that always print JSON, so that scripts can add it. */
public final class JsonOutput {
  /** The only format. */
  private enum Format {
    JSON;

    @Override
    public String toString() {
      return "json";
    }
  }

  @SuppressWarnings("UnusedVariable") // Picocli checks the value.
  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Output format (always json).")
  private Format format = Format.JSON;
}
