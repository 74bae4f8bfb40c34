package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.CertificateFacts;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.node.enrollment.OwnCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the certificate with which a node starts. The node may be running or stopped. */
@Command(
    name = "show",
    description = "Show the node's certificate: holder, authority, end.",
    footer =
        "Add the --config of 'run' if that file names a certificate. The command reads the files,"
            + " so it also checks a certificate before the node starts with it.")
final class CertShowCommand extends Subcommand {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file of the node (default: none).")
  private @Nullable Path config;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description =
          "Folder of the node (default: that of the configuration, $SORCHA_PEER_DATA_DIR, or"
              + " ./peer-data).")
  private @Nullable Path dataDir;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    try {
      NodeSettings settings = settings();
      CertificateFacts facts = OwnCertificates.shown(settings.dataDir(), settings.security());
      if (output.isJson()) {
        console().print(json(facts));
      } else {
        Formats.table(rows(facts)).forEach(console()::print);
      }
      return ExitCode.OK;
    } catch (ConfigException wrong) {
      throw new CommandFailed(ExitCode.CONFIG, String.join("\n", wrong.problems()));
    } catch (IOException unreadable) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(unreadable.getMessage()));
    }
  }

  private NodeSettings settings() throws ConfigException {
    ConfigOptions options = new ConfigOptions();
    if (dataDir != null) {
      options.dataDir("--data-dir", dataDir);
    }
    return (config == null
            ? Configuration.of(console().environment(), options)
            : Configuration.of(config, console().environment(), options))
        .settings();
  }

  private static List<List<String>> rows(CertificateFacts facts) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("holder", Formats.sanitize(facts.subject(), 200)));
    facts
        .member()
        .ifPresent(one ->
            rows.add(List.of("member", one.name() + " of " + one.network() + ", " + one.role())));
    rows.add(List.of("peer ID", facts.peer().hex()));
    rows.add(List.of("key", facts.key()));
    rows.add(
        List.of(
            "signed by",
            facts.issuer().isEmpty()
                ? "its own key: no authority"
                : Formats.sanitize(facts.issuer(), 200)));
    rows.add(List.of("begins", facts.from().toString()));
    rows.add(
        List.of(
            "ends", facts.until() + " (" + Formats.relative(facts.until(), Instant.now()) + ")"));
    if (!facts.problem().isEmpty()) {
      rows.add(List.of("problem", facts.problem()));
    }
    return rows;
  }

  private static String json(CertificateFacts facts) {
    return CliJson.line(
        Map.of(
            "schema", "certificate/v1",
            "id", facts.peer().hex(),
            "holder", facts.subject(),
            "signedBy", facts.issuer(),
            "from", facts.from().toEpochMilli(),
            "until", facts.until().toEpochMilli(),
            "key", facts.key(),
            "network", facts.member().map(Member::network).orElse(""),
            "name", facts.member().map(Member::name).orElse(""),
            "problem", facts.problem()));
  }
}
