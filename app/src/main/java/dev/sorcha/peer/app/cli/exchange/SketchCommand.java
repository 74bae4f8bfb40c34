package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.base.exchange.SketchFile;
import dev.sorcha.peer.base.exchange.WrongFileException;
import dev.sorcha.peer.client.internal.GroupFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes what a node has as coded symbols. */
@Command(
    name = "sketch",
    description = "Write a compact summary of a node's transactions, for 'bundle'.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer sketch island.sketch                         on the node that lacks"
          + " transactions",
      "  sorcha-peer bundle --for island.sketch island.bundle     on a node that has them",
      "  sorcha-peer import island.bundle                         on the first node again",
      "",
      "The size depends on the number of transactions that only one of both nodes has, and not on"
          + " their total: 100,000 symbols take 1.2 MB and are enough for 70,000. If the nodes have"
          + " little in common, 'export' is better: it needs no sketch."
    })
public final class SketchCommand extends NodeCommand {

  @Option(
      names = "--symbols",
      paramLabel = "N",
      description = "Number of coded symbols, up to 1048576 (default: 262144, 3 MiB).")
  private int symbols = SketchFile.USUAL;

  @Parameters(paramLabel = "FILE", description = "File to write, - for standard output.")
  private String file = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (symbols < 1 || symbols > SketchFile.MAX) {
      throw new CommandFailed(
          ExitCode.USAGE, "--symbols: " + symbols + " (expected: 1.." + SketchFile.MAX + ")");
    }
    requireFree();
    byte[] sketch;
    long known;
    NodeClient client = client();
    try (InputStream in = client.compute("/api/v1/transactions/sketch?symbols=" + symbols, null)) {
      sketch = in.readAllBytes();
      known = SketchFile.read(new ByteArrayInputStream(sketch), _ -> {}).head().start();
    } catch (IOException broken) {
      throw new CommandFailed(
          ExitCode.FAILED, "the node ended its answer early: " + broken.getMessage());
    }
    write(sketch);
    String done =
        output.choose(
            "sketched  %s  %s, %d bytes"
                .formatted(file, Formats.count(known, "transaction"), sketch.length),
            Map.of(
                "schema",
                "sketch/v1",
                "file",
                file,
                "transactions",
                known,
                "bytes",
                sketch.length));
    if (file.equals("-")) {
      console().say(done);
    } else {
      console().print(done);
    }
    return ExitCode.OK;
  }

  /** Only an older sketch is replaced: other files may have no copy. */
  private void requireFree() throws CommandFailed {
    if (file.equals("-") || Files.notExists(Path.of(file))) {
      return;
    }
    try (InputStream in = InputFiles.open(console(), file)) {
      if (Files.size(Path.of(file)) > 0) {
        SketchFile.read(in, _ -> {});
      }
    } catch (WrongFileException other) {
      throw new CommandFailed(
          ExitCode.USAGE, file + ": exists and is no sketch; write to another file");
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(file, unreadable);
    }
  }

  private void write(byte[] sketch) throws CommandFailed {
    if (file.equals("-")) {
      console().out().writeBytes(sketch);
      if (console().out().checkError()) {
        throw new CommandFailed(ExitCode.FAILED, "standard output cannot be written to");
      }
      return;
    }
    try (FileChannel out =
        GroupFile.open(
            Path.of(file),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer bytes = ByteBuffer.wrap(sketch);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    } catch (IOException unwritable) {
      throw new CommandFailed(
          ExitCode.FAILED, file + ": cannot be written: " + InputFiles.reason(unwritable));
    }
  }
}
