package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.Progress;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionReader;
import dev.sorcha.peer.base.exchange.TransactionReader.Part;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.base.exchange.WrongFileException;
import dev.sorcha.peer.client.internal.GroupFile;
import dev.sorcha.peer.core.model.TxId;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file that {@code export} or {@code bundle} writes. If it exists, it continues behind its last
 * complete transaction; any other file is left alone.
 */
final class ExportFile {

  /** Stands for standard output, which cannot be continued. */
  private static final String STANDARD_OUTPUT = "-";

  private static final int BUFFER_BYTES = 1 << 20;

  private final Console console;
  private final String name;
  private final Progress progress;

  /** Contents of the file so far; empty if there is none. */
  private final Optional<Begun> begun;

  private final List<String> statements = new ArrayList<>();
  private long written;

  /**
   * The part of a file that is there.
   *
   * @param count transactions in it
   * @param through last sequence that it covers
   * @param end position behind its last complete transaction
   * @param last its last transaction, if that has the sequence {@code through}
   */
  private record Begun(FileHead head, long count, long through, long end, Optional<TxId> last) {}

  /** Answer of a node with transactions after a cursor, which is given as query parameters. */
  @FunctionalInterface
  interface Source {
    InputStream after(String cursor) throws NodeUnreachable, ApiProblem;
  }

  private ExportFile(Console console, String name, Optional<Begun> begun) {
    this.console = console;
    this.name = name;
    this.begun = begun;
    this.progress = new Progress(console);
  }

  /**
   * Reads what an earlier run has written.
   *
   * @throws CommandFailed if the file exists and is something else
   */
  static ExportFile open(Console console, String name) throws CommandFailed {
    if (name.equals(STANDARD_OUTPUT)) {
      return new ExportFile(console, name, Optional.empty());
    }
    Path path = Path.of(name);
    try {
      if (Files.isDirectory(path)) {
        throw new CommandFailed(ExitCode.USAGE, name + ": a folder (expected: a file to write)");
      }
      if (Files.notExists(path) || Files.size(path) == 0) {
        return new ExportFile(console, name, Optional.empty());
      }
      return new ExportFile(console, name, Optional.of(begun(console, path)));
    } catch (WrongFileException other) {
      throw new CommandFailed(
          ExitCode.USAGE, name + ": exists and " + other.getMessage() + "; write to another file");
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(name, unreadable);
    }
  }

  private static Begun begun(Console console, Path path) throws IOException {
    Progress progress = new Progress(console);
    try (InputStream in = Files.newInputStream(path)) {
      TransactionReader file = TransactionReader.open(in);
      if (file.isPacked()) {
        throw new WrongFileException("is compressed");
      }
      Begun begun =
          new Begun(file.head(), 0, file.head().start(), file.position(), Optional.empty());
      for (Optional<Part> part = file.next(); part.isPresent(); part = file.next()) {
        switch (part.get()) {
          case Part.Entry entry ->
              begun =
                  new Begun(
                      begun.head(),
                      begun.count() + 1,
                      entry.sequence(),
                      file.position(),
                      Optional.of(entry.transaction().id()));
          case Part.End _ when file.head().isBundle() -> {
            // A bundle leaves sequences out, so only its last transaction identifies the history.
            return begun;
          }
          case Part.End end -> {
            Optional<TxId> last =
                end.through() == begun.through() ? begun.last() : Optional.empty();
            return new Begun(begun.head(), begun.count(), end.through(), begun.end(), last);
          }
          case Part.Damage _, Part.Cut _ -> {
            // The node has what follows: it is written again.
            return begun;
          }
        }
        long count = begun.count();
        progress.say(
            () -> path + ": " + Formats.count(count, "transaction") + " read from an earlier run");
      }
      return begun;
    }
  }

  /**
   * Writes what the source has after the end of the file.
   *
   * @param after sequence after which a new file begins
   * @param through last sequence that was asked for
   * @param done verb for messages
   */
  void write(Source source, long after, long through, String done, TextOutput output)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    long from = begun.map(Begun::through).orElse(after);
    if (from < after) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--after %d: %s ends at sequence %d; leave out --after to continue it, or write to another file"
              .formatted(after, name, from));
    }
    Part.End end;
    try (InputStream in = request(source, from)) {
      TransactionReader news = TransactionReader.open(in, statements::addAll);
      if (begun.isPresent() && !begun.get().head().continues(news.head())) {
        throw new CommandFailed(
            ExitCode.USAGE,
            name + ": exists and has other transactions than these; write to another file");
      }
      sayPruned(from + 1, Math.min(news.head().start(), through));
      end = copy(news, done);
    } catch (IOException broken) {
      throw incomplete("it may have stopped (" + broken.getMessage() + ")");
    }
    summary(done, end, output);
  }

  /** The node must have the file's last transaction at the same sequence. */
  private InputStream request(Source source, long from)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String history = begun.flatMap(Begun::last).map(id -> "&afterHash=" + id.hex()).orElse("");
    try {
      return source.after("after=" + from + history);
    } catch (ApiProblem refusal) {
      if (!refusal.code().equals("CURSOR_AHEAD")) {
        throw refusal;
      }
      // The node's advice is for applications, which can begin again from any cursor.
      throw new CommandFailed(
          refusal.exitCode(),
          name
              + ": ends with a transaction that this node does not have at that sequence; it is"
              + " another node, or its disk was set back: write to another file");
    }
  }

  /** The node may still have a few transactions in the range, such as those of its outbox. */
  private void sayPruned(long first, long last) {
    if (first <= last) {
      String sequences =
          first == last ? "sequence " + first : "some or all of sequences " + first + " to " + last;
      console.say(name + " lacks transactions: the node has pruned " + sequences);
    }
  }

  private CommandFailed incomplete(String why) {
    return new CommandFailed(
        ExitCode.FAILED,
        "the node ended its answer early after %s: %s%s"
            .formatted(
                Formats.count(written, "transaction"),
                why,
                name.equals(STANDARD_OUTPUT) ? "" : "; run the command again to continue"));
  }

  private Part.End copy(TransactionReader news, String done) throws IOException, CommandFailed {
    try (Target target = target()) {
      TransactionWriter file = target.begin(begun, news.head());
      Optional<Part> part = news.next();
      for (; part.isPresent(); part = news.next()) {
        switch (part.get()) {
          case Part.Entry entry -> {
            target.write(() -> file.add(entry.sequence(), entry.receivedAt(), entry.transaction()));
            written++;
            progress.say(() ->
                "%s %s, sequence %d"
                    .formatted(done, Formats.count(written, "transaction"), entry.sequence()));
          }
          case Part.Damage damage ->
              console.say(
                  "transaction "
                      + damage.id().map(Object::toString).orElse("?")
                      + " is left out: the node cannot read all of it");
          case Part.End end -> {
            if (news.hasDamagedStatements()) {
              throw incomplete("it may have stopped");
            }
            // A file never covers less than before, or the next run would repeat transactions.
            long through = Math.max(end.through(), begun.map(Begun::through).orElse(0L));
            target.write(() -> file.end(through, end.gone()));
            target.write(() -> file.addStatements(statements));
            target.end();
            return new Part.End(through, file.count(), end.gone());
          }
          case Part.Cut _ -> throw incomplete("it may have stopped");
        }
      }
      throw incomplete("it may have stopped");
    }
  }

  private void summary(String done, Part.End end, TextOutput output) {
    if (output.isJson() && !name.equals(STANDARD_OUTPUT)) {
      console.print(
          CliJson.line(
              Map.of(
                  "schema",
                  "export/v1",
                  "file",
                  name,
                  "written",
                  written,
                  "transactions",
                  end.count(),
                  "pruned",
                  end.gone(),
                  "through",
                  end.through())));
      return;
    }
    String text =
        "%s  %s  %s%s, through sequence %d"
            .formatted(
                done,
                name,
                Formats.count(end.count(), "transaction"),
                written < end.count() ? " (" + written + " of them new)" : "",
                end.through());
    if (name.equals(STANDARD_OUTPUT)) {
      console.say(text);
    } else {
      console.print(text);
    }
    if (end.gone() > 0) {
      console.say(
          Formats.count(end.gone(), "transaction")
              + (end.gone() == 1 ? " is" : " are")
              + " left out: this node has pruned or lost the bytes");
    }
  }

  private Target target() throws CommandFailed {
    return new Target(name.equals(STANDARD_OUTPUT) ? null : Path.of(name));
  }

  /** Where the transactions go. Its failures are told apart from those of the node. */
  private final class Target implements AutoCloseable {
    private final @Nullable FileChannel file;
    private final OutputStream out;

    Target(@Nullable Path path) throws CommandFailed {
      try {
        file =
            path == null
                ? null
                : GroupFile.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (file != null) {
          file.truncate(begun.map(Begun::end).orElse(0L));
          file.position(file.size());
        }
      } catch (IOException unwritable) {
        throw failed(unwritable);
      }
      out =
          new BufferedOutputStream(
              file == null ? console.out() : Channels.newOutputStream(file), BUFFER_BYTES);
    }

    /** A step of writing. */
    @FunctionalInterface
    interface Step {
      void run() throws IOException;
    }

    TransactionWriter begin(Optional<Begun> begun, FileHead head) throws CommandFailed {
      if (begun.isPresent()) {
        return TransactionWriter.resume(out, begun.get().head(), begun.get().count());
      }
      try {
        return TransactionWriter.begin(out, head);
      } catch (IOException unwritable) {
        throw failed(unwritable);
      }
    }

    void write(Step step) throws CommandFailed {
      try {
        step.run();
        if (file == null && console.out().checkError()) {
          throw new CommandFailed(ExitCode.FAILED, "standard output cannot be written to");
        }
      } catch (IOException unwritable) {
        throw failed(unwritable);
      }
    }

    /** Waits for the disk: people unplug a stick as soon as the command has ended. */
    void end() throws CommandFailed {
      write(() -> {
        out.flush();
        if (file != null) {
          file.force(true);
        }
      });
    }

    private CommandFailed failed(IOException why) {
      return new CommandFailed(
          ExitCode.FAILED,
          name
              + ": cannot be written: "
              + InputFiles.reason(why)
              + "; remove the cause and run the command again to continue");
    }

    /** Keeps what was written, so that the next run continues there. */
    @Override
    public void close() throws CommandFailed {
      try {
        out.flush();
        if (file != null) {
          file.close();
        }
      } catch (IOException unwritable) {
        throw failed(unwritable);
      }
    }
  }
}
