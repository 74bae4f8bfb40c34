package dev.sorcha.peer.app.cli.config;

import dev.sorcha.peer.app.cli.command.JsonOutput;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.ConfigSchema;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the JSON Schema of a configuration file. */
@Command(
    name = "schema",
    description = "Print the JSON Schema of a configuration file, for editors.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer config schema > peer.schema.json",
      "",
      "Editors with the YAML language server use the schema if this is the first line of"
          + " peer.yaml:",
      "  # yaml-language-server: $schema=peer.schema.json"
    })
final class ConfigSchemaCommand extends Subcommand {

  @SuppressWarnings("UnusedVariable") // Picocli reads its option.
  @Mixin
  private JsonOutput output = new JsonOutput();

  @Override
  protected int run() {
    console().print(ConfigSchema.text());
    return ExitCode.OK;
  }
}
