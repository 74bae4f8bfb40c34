package dev.sorcha.peer.app.cli.backup;

import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Progress;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.node.datadir.StartFiles;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.Backup;
import dev.sorcha.peer.store.backup.BackupManifest;
import dev.sorcha.peer.store.location.DatabaseLocation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Copies a node's folder, including its key. The node may be running or stopped. */
@Command(
    name = "backup",
    description = "Back up a node's key, outbox and transactions, running or stopped.",
    footer =
        "Run this as the user of the node: it reads the node's folder, not the API. The backup"
            + " contains the node's private key, so protect it like a password. Restore it with"
            + " 'sorcha-peer restore BACKUP'.")
public final class BackupCommand extends Subcommand {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder of the node (default: ./peer-data).")
  private Path dataDir = Path.of("./peer-data");

  @Option(
      names = "--queue-file",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "Database of transactions (default: the one that the node last used).")
  private @Nullable Path queueFile;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      paramLabel = "TARGET",
      description =
          "Folder to create, which may exist if it is empty; a file that ends in .tar, .tar.gz or"
              + " .tgz; or - for a tar archive on standard output.")
  private Path target = Path.of("");

  @Override
  protected int run() throws CommandFailed {
    boolean isStream = target.toString().equals(StandardStreams.NAME);
    if (isStream && StandardStreams.writesTerminal(console())) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "a backup contains private keys and is not written to a terminal; redirect it to a file"
              + " or a pipe, and leave out the option -t of kubectl, podman or ssh");
    }
    Path queue = queueFile != null ? queueFile : QueueLocation.of(dataDir);
    LongConsumer onCopied = new Progress(console()).ofBytes("backed up");
    try {
      if (isStream) {
        BackupManifest manifest =
            Backup.writeArchive(dataDir, queue, StandardStreams.output(console()), onCopied);
        console().eraseProgress();
        console().err().println(summary(output, "backed up", target, manifest));
      } else {
        console().print(summary(output, "backed up", target, writeFiles(queue, onCopied)));
      }
      for (Path unused : DatabaseLocation.of(dataDir).unused(queue, queue)) {
        console()
            .say(
                "the backup lacks the transactions of the unused database "
                    + Formats.sanitize(unused.toString(), 500));
      }
      requireStartable(dataDir, "the backup is written, but no node can start from it");
      return ExitCode.OK;
    } catch (StoreException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
  }

  private BackupManifest writeFiles(Path queue, LongConsumer onCopied) throws StoreException {
    String name = target.toString();
    boolean compressed = name.endsWith(".tar.gz") || name.endsWith(".tgz");
    return (compressed || name.endsWith(".tar")) && !Files.isDirectory(target)
        ? Backup.writeArchive(dataDir, queue, target, compressed, onCopied)
        : Backup.write(dataDir, queue, target, onCopied);
  }

  /** Fails after the copy, because the transactions are worth having even without a key. */
  static void requireStartable(Path dataDir, String outcome) throws CommandFailed {
    Map<Path, String> unusable = StartFiles.unusableIn(dataDir);
    if (!unusable.isEmpty()) {
      String files =
          unusable.entrySet().stream()
              .map(it -> it.getKey() + " is unusable: " + it.getValue())
              .collect(Collectors.joining("; "));
      throw new CommandFailed(
          ExitCode.FAILED,
          Formats.sanitize(outcome + ": " + files, 2_000)
              + "; copy each such file from an earlier backup");
    }
  }

  /** Describes what was copied, for backup and restore. */
  static Object summary(TextOutput output, String done, Path target, BackupManifest manifest) {
    return output.isJson()
        ? CliJson.line(
            Map.of(
                "schema", "backup-done/v1",
                "done", done,
                "target", target.toString(),
                "transactions", manifest.transactions(),
                "queued", manifest.queued(),
                "files", manifest.files().stream().map(BackupManifest.Entry::name).toList()))
        : "%s  %s  %s, %d of them in the outbox"
            .formatted(
                done,
                target,
                Formats.count(manifest.transactions(), "transaction"),
                manifest.queued());
  }
}
