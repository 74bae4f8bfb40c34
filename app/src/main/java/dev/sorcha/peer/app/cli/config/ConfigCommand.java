package dev.sorcha.peer.app.cli.config;

import dev.sorcha.peer.app.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** Groups the commands for the configuration of a node. */
@Command(
    name = "config",
    description = "Check, show, describe or reload the configuration of a node.",
    subcommands = {
      ConfigCheckCommand.class,
      ConfigShowCommand.class,
      ConfigSchemaCommand.class,
      ConfigReloadCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer config check --config peer.yaml",
      "  sorcha-peer config show --config peer.yaml --origin",
      "  sorcha-peer config schema > peer.schema.json",
      "  sorcha-peer config reload"
    })
public final class ConfigCommand extends CommandGroup {}
