package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.cli.transactions.TransactionLookup;
import dev.sorcha.peer.client.internal.GroupFile;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Writes an envelope to a file. */
@Command(
    name = "save",
    description = "Write an envelope to a file, as proof of who signed its messages.",
    footer = "The file has all messages that share the envelope.")
final class TopicsSaveCommand extends NodeCommand {

  @Parameters(
      index = "0",
      paramLabel = "HASH",
      description = "ID of a message, or hash of its envelope.")
  private String hash = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "A new file, or - for standard output.")
  private Path file = Path.of("");

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    String digits = TransactionLookup.checked(hash);
    boolean isPiped = file.toString().equals(StandardStreams.NAME);
    if (isPiped && StandardStreams.writesTerminal(console())) {
      throw new UsageException("FILE: standard output is a terminal (expected: a file or a pipe)");
    }
    TxId id = TransactionLookup.find(client(), digits);
    byte[] bytes = client().transaction(id);
    if (!Envelope.hasPrefix(bytes)) {
      throw new CommandFailed(ExitCode.FAILED, id + " is a plain transaction, not an envelope");
    }
    if (isPiped) {
      console().out().write(bytes, 0, bytes.length);
      return ExitCode.OK;
    }
    try (FileChannel out =
        GroupFile.open(
            file,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.SYNC)) {
      Channels.newOutputStream(out).write(bytes);
    } catch (FileAlreadyExistsException exists) {
      throw new CommandFailed(ExitCode.USAGE, file + ": it exists (expected: a new file)");
    } catch (IOException unwritable) {
      throw new CommandFailed(
          ExitCode.FAILED, file + ": cannot be written: " + InputFiles.reason(unwritable));
    }
    console()
        .print(
            output.choose(
                "saved  " + file + "  " + Formats.count(bytes.length, "byte"),
                Map.of(
                    "schema",
                    "envelope-saved/v1",
                    "file",
                    file.toString(),
                    "hash",
                    id.hex(),
                    "size",
                    bytes.length)));
    return ExitCode.OK;
  }
}
