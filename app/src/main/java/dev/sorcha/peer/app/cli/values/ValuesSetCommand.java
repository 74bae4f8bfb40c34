package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PayloadInput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.values.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds or changes one key of the node's table. */
@Command(
    name = "set",
    description = "Add or change one key of this node's table.",
    footer = "The table must exist: 'values replace' creates it.")
final class ValuesSetCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "Its text. Put -- before one that looks like an option.")
  private @Nullable String value;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Take the value's bytes from a file, or - for standard input.")
  private @Nullable String file;

  @Mixin private WriteOptions options = new WriteOptions();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Map<String, byte[]> values = Map.of(PayloadInput.Text.requireDecoded("KEY", key), read());
    options.report(
        new ValueClient(client()).update(topic, values, List.of(), options.isDryRun()), console());
    return ExitCode.OK;
  }

  private byte[] read() throws CommandFailed {
    PayloadInput input = input();
    try (InputStream in = input.open(console())) {
      byte[] bytes = in.readNBytes(Entry.MAX_VALUE_BYTES + 1);
      if (bytes.length > Entry.MAX_VALUE_BYTES) {
        throw new UsageException(
            input.name() + ": too large (expected: <= " + Entry.MAX_VALUE_BYTES + " bytes)");
      }
      return bytes;
    } catch (IOException broken) {
      throw InputFiles.unreadable(input.name(), broken);
    }
  }

  private PayloadInput input() {
    if (value != null && file == null) {
      return new PayloadInput.Text("VALUE", value);
    }
    if (value == null && file != null) {
      return new PayloadInput.NamedFile(file);
    }
    throw new UsageException("VALUE, --file (expected: exactly one)");
  }
}
