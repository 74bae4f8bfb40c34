package dev.sorcha.peer.app.cli.config;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.run.RunOptions;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.facts.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows every key with its value. The node may run or not. */
@Command(
    name = "show",
    description = "Show every key with its value.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer config show --config peer.yaml --origin",
      "  sorcha-peer config show --config peer.yaml --changed",
      "",
      "The options are those of 'run'. The command uses its own environment: run it as the service"
          + " does. Passwords are hidden."
    })
final class ConfigShowCommand extends Subcommand {

  @Option(names = "--origin", description = "Also show the origin of each value.")
  private boolean origin;

  @Option(names = "--changed", description = "Leave out keys that nothing sets.")
  private boolean changed;

  @Mixin private TextOutput output = new TextOutput();

  @Mixin private RunOptions options = new RunOptions();

  @Override
  protected int run() throws CommandFailed {
    List<Setting> settings;
    try {
      settings =
          options.configuration(console().environment()).current().origins().stream()
              .filter(setting -> !changed || !setting.origin().equals("default"))
              .toList();
    } catch (ConfigException wrong) {
      throw new CommandFailed(ExitCode.CONFIG, String.join("\n", wrong.problems()));
    }
    if (output.isJson()) {
      console().print(CliJson.line(Map.of("schema", "config/v1", "settings", settings)));
    } else {
      Formats.table(settings.stream().map(this::row).toList()).forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private List<String> row(Setting setting) {
    List<String> row = new ArrayList<>(List.of(setting.key()));
    if (origin) {
      row.add(setting.origin());
    }
    row.add(Formats.sanitize(setting.value(), 1_000));
    return row;
  }
}
