package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the hash that identifies a file as a transaction. */
@Command(
    name = "hash",
    description = "Print the transaction hash of a file.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer hash order.json          the same output as sha256sum",
      "  sorcha-peer hash --all order.json    also in Base64, as in peer messages, and in Base64url"
    })
public final class HashCommand extends Subcommand {

  @Option(
      names = "--all",
      description =
          "Print the hash in hex, Base64 and Base64url. All commands and routes accept all three.")
  private boolean all;

  @Parameters(
      arity = "0..*",
      paramLabel = "FILE",
      description = "Files to read, - for standard input (default: -).")
  private List<Path> files = List.of(Path.of("-"));

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    for (Path path : files) {
      String file = path.toString();
      TxId id = hash(file);
      String url = id.base64().replace('+', '-').replace('/', '_').replace("=", "");
      if (output.isJson()) {
        console()
            .print(
                CliJson.line(
                    Map.of(
                        "schema",
                        "hash/v1",
                        "file",
                        file,
                        "hash",
                        id.hex(),
                        "base64",
                        id.base64(),
                        "base64url",
                        url)));
      } else if (all) {
        console().print("hex        " + id.hex());
        console().print("base64     " + id.base64());

        console().print("base64url  " + url);
      } else {
        console().print(id.hex() + "  " + file);
      }
    }
    return ExitCode.OK;
  }

  private TxId hash(String file) throws CommandFailed {
    try {
      return InputFiles.hash(InputFiles.open(console(), file));
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(file, unreadable);
    }
  }
}
