package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.base.exchange.SketchFile;
import dev.sorcha.peer.base.exchange.WrongFileException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the transactions that the node of a sketch lacks. */
@Command(
    name = "bundle",
    description = "Write the transactions that another node lacks, by its sketch.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer bundle --for island.sketch island.bundle",
      "",
      "The other node writes the sketch with 'sorcha-peer sketch FILE' and reads the bundle with"
          + " 'sorcha-peer import FILE'. Run the same command again to continue an interrupted"
          + " bundle."
    })
public final class BundleCommand extends NodeCommand {

  @Option(
      names = "--for",
      required = true,
      paramLabel = "SKETCH",
      description = "Sketch of the other node, - for standard input.")
  private String sketch = "";

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(paramLabel = "FILE", description = "File to write, - for standard output.")
  private String file = "";

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    byte[] request = readSketch();
    NodeClient client = client();
    ExportFile.open(console(), file)
        .write(
            cursor -> client.compute("/api/v1/transactions/bundle?" + cursor, request),
            0,
            Long.MAX_VALUE,
            "bundled",
            output);
    return ExitCode.OK;
  }

  /** Reads a sketch and returns its bytes, unpacked. */
  private byte[] readSketch() throws CommandFailed {
    try (InputStream in = InputFiles.open(console(), sketch)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      SketchFile.read(in, _ -> {}).write(bytes);
      return bytes.toByteArray();
    } catch (WrongFileException wrong) {
      throw new CommandFailed(ExitCode.USAGE, sketch + ": " + wrong.getMessage());
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(sketch, unreadable);
    }
  }
}
