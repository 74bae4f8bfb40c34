package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** Groups the commands for tables of values. */
@Command(
    name = "values",
    description = "Keep the latest value of each key at every site.",
    subcommands = {
      ValuesReplaceCommand.class,
      ValuesSetCommand.class,
      ValuesDeleteCommand.class,
      ValuesDropCommand.class,
      ValuesGetCommand.class,
      ValuesListCommand.class,
      ValuesWatchCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer run --values prices                keep this topic's tables",
      "  sorcha-peer values replace prices prices.csv   publish a whole table",
      "  sorcha-peer values set prices tea 270          change one key",
      "  sorcha-peer values get prices tea --origin hq  read it at another site",
      "",
      "A table belongs to one topic and to the node that writes it, its origin. Every node that"
          + " writes or reads it needs the topic in the setting Topics.Values."
    })
public final class ValuesCommand extends CommandGroup {}
