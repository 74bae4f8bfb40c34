package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.node.enrollment.OwnCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints a certificate signing request for the key of a node, running or stopped. */
@Command(
    name = "request",
    description = "Print a certificate signing request (PKCS #10, PEM) for the node's key.",
    footer =
        "The key stays in the node's folder; a new folder gets one. Have the request signed with"
            + " its extensions, and name the result in Security.CertificatePath.")
final class CertRequestCommand extends Subcommand {

  @Option(
      names = "--network",
      paramLabel = "NAME",
      description = "Name of the network, for the certificate (default: none).")
  private String network = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Name of the node, for the certificate (default: sorcha-peer).")
  private String name = "";

  @Option(
      names = "--role",
      paramLabel = "full|read-only",
      description = "Role of the node (default: full). read-only needs --network and --name.")
  private String role = "full";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder of the node (default: $SORCHA_PEER_DATA_DIR, or ./peer-data).")
  private Path dataDir = Path.of("./peer-data");

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    boolean readOnly = role.equals("read-only");
    if (!readOnly && !role.equals("full")) {
      throw new CommandFailed(
          ExitCode.USAGE, "--role: '" + role + "' (expected: full or read-only)");
    }
    if (readOnly && (network.isEmpty() || name.isEmpty())) {
      // Without both names the certificate has no URI, and would give the full role.
      throw new CommandFailed(ExitCode.USAGE, "--role read-only needs --network and --name");
    }
    try {
      OwnCertificates.Request request = OwnCertificates.request(dataDir, network, name, readOnly);
      if (request.newKey()) {
        console().say("created a new key in " + dataDir);
      }
      console()
          .print(
              output.choose(
                  request.pem().stripTrailing(),
                  Map.of(
                      "schema",
                      "cert-request/v1",
                      "pem",
                      request.pem(),
                      "newKey",
                      request.newKey())));
      return ExitCode.OK;
    } catch (IOException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
  }
}
