package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.app.cli.command.NextSteps;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.Quantities;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a private network. */
@Command(
    name = "create",
    description = "Create a private network, with the node of a data folder as its first member.",
    footer = {
      "The node must not run. Its folder gets the key of the network's authority, network/ca.key:"
          + " whoever has it can invite and remove members. Keep a copy offline.",
      "With a passphrase in SORCHA_PEER_CA_PASSPHRASE the key is encrypted; 'run' needs the same"
          + " variable to invite, renew and remove.",
      "--open serves a running open network: its nodes join one by one, and 'network close' makes"
          + " each private."
    })
final class NetworkCreateCommand extends NodeCommand {

  @Parameters(
      paramLabel = "NAME",
      description = "Name of the network: lower-case letters, digits and hyphens.")
  private String name = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Name of this node in the network, in ASCII (default: first).")
  private String memberName = "first";

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description =
          "Address at which members reach this node to renew their certificates. Repeat the option"
              + " for several (default: the addresses in each invitation).")
  private List<String> addresses = new ArrayList<>();

  @Option(
      names = "--lifetime",
      paramLabel = "TIME",
      description = "Lifetime of certificates, which renew themselves (default: 90d).")
  private String lifetime = "90d";

  @Option(names = "--open", description = "Still accept peers without a certificate.")
  private boolean open;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    Duration time =
        Quantities.time(lifetime, ChronoUnit.DAYS)
            .filter(given -> given.compareTo(Networks.MIN_LIFETIME) >= 0)
            .orElseThrow(() ->
                new UsageException(
                    "--lifetime: '"
                        + Formats.sanitize(lifetime, 40)
                        + "' (expected: a time such as 90d, at least 30s)"));
    String passphrase = console().environment().getOrDefault(Networks.PASSPHRASE, "");
    try {
      Networks.Created created =
          Networks.create(node().folder(), name, memberName, addresses, open, passphrase, time);
      console()
          .print(
              output.choose(
                  "created  network %s, member %s %s%nauthority key: %s (keep a copy offline)"
                      .formatted(name, memberName, created.id(), created.key()),
                  Map.of(
                      "schema",
                      "network-created/v1",
                      "network",
                      name,
                      "name",
                      memberName,
                      "id",
                      created.id().toString(),
                      "keyFile",
                      created.key().toString())));
      NextSteps.print(
          console(), node().folder(), NextSteps.RUN, NextSteps.PUBLISH, NextSteps.INVITE);
      return ExitCode.OK;
    } catch (IOException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
  }
}
