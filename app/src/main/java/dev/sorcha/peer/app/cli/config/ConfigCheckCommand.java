package dev.sorcha.peer.app.cli.config;

import dev.sorcha.peer.app.cli.client.NodeFolder;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.run.RunOptions;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.node.StartChecks;
import dev.sorcha.peer.node.health.ConfigWarnings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks a configuration without starting the node. */
@Command(
    name = "check",
    description = "Check a configuration without starting the node.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer config check --config peer.yaml",
      "",
      "The options are those of 'run'. The command uses its own environment: run it as the service"
          + " does. Exit status 0: valid, perhaps with warnings; 78: 'run' would refuse it.",
      "Warnings name expiring certificates, ports in use, and values that harm the node. The"
          + " command changes no file, and asks no other machine."
    })
final class ConfigCheckCommand extends Subcommand {

  @Mixin private TextOutput output = new TextOutput();

  @Mixin private RunOptions options = new RunOptions();

  @Override
  protected int run() {
    try {
      Configuration configuration = options.configuration(console().environment()).current();
      NodeSettings settings = configuration.settings();
      List<String> errors = new ArrayList<>();
      options.unnamedDataFolder(configuration).ifPresent(errors::add);
      errors.addAll(StartChecks.refusals(settings, InstantSource.system()));
      print(
          errors,
          ConfigWarnings.of(settings, isRunning(settings.dataDir()), InstantSource.system()),
          configuration.ignored());
      return errors.isEmpty() ? ExitCode.OK : ExitCode.CONFIG;
    } catch (ConfigException wrong) {
      print(wrong.problems(), List.of(), List.of());
      return ExitCode.CONFIG;
    }
  }

  private static boolean isRunning(Path dataDir) {
    try {
      var _ = new NodeFolder(dataDir).running();
      return true;
    } catch (NodeUnreachable stopped) {
      return false;
    }
  }

  private void print(List<String> errors, List<String> warnings, List<String> ignored) {
    if (output.isJson()) {
      console()
          .print(
              CliJson.line(
                  Map.of(
                      "schema", "config-check/v1",
                      "valid", errors.isEmpty(),
                      "errors", errors,
                      "warnings", warnings,
                      "ignored", ignored)));
      return;
    }
    errors.forEach(line -> console().print("error    " + Formats.sanitize(line, 1_000)));
    warnings.forEach(line -> console().print("warning  " + Formats.sanitize(line, 1_000)));
    if (!ignored.isEmpty()) {
      console().print("ignored  " + String.join(", ", ignored));
    }
    console()
        .print(
            errors.isEmpty()
                ? "valid, " + Formats.count(warnings.size(), "warning")
                : "invalid, " + Formats.count(errors.size(), "error"));
  }
}
