package dev.sorcha.peer.app.cli.backup;

import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Progress;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.net.network.RestoredAuthority;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.BackupManifest;
import dev.sorcha.peer.store.backup.Restore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a node's folder from a backup. */
@Command(
    name = "restore",
    description = "Restore a node's folder from a backup, with the same key.",
    footer =
        "Never run two nodes with one key: stop the old node for good. Transactions that it"
            + " accepted after the backup are missing. Sequence numbers continue far above the old"
            + " ones, so applications keep their cursors.")
public final class RestoreCommand extends Subcommand {

  /** The launcher of the Debian package sets this to the data folder of the service. */
  private static final String SERVICE_FOLDER = "SORCHA_PEER_SERVICE_DIR";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder to create; an existing one must be empty (default: ./peer-data).")
  private Path dataDir = Path.of("./peer-data");

  @Option(
      names = "--queue-file",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description =
          "Where to put the database of transactions; the node finds it there (default: tx_queue.db"
              + " in the folder).")
  private @Nullable Path queueFile;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      paramLabel = "BACKUP",
      description = "Folder or tar archive written by 'sorcha-peer backup'; - for standard input.")
  private Path backup = Path.of("");

  @Override
  protected int run() throws CommandFailed {
    boolean isStream = backup.toString().equals(StandardStreams.NAME);
    if (isStream && StandardStreams.readsTerminal(console())) {
      throw new CommandFailed(
          ExitCode.USAGE, "standard input is a terminal; redirect it from the file of a backup");
    }
    try {
      Path queue = Objects.requireNonNullElse(queueFile, dataDir.resolve("tx_queue.db"));
      LongConsumer onCopied = new Progress(console()).ofBytes("restored");
      BackupManifest manifest =
          isStream
              ? Restore.fromArchive(console().in(), "standard input", dataDir, queue, onCopied)
              : Restore.into(backup, dataDir, queue, onCopied);
      console().print(BackupCommand.summary(output, "restored", dataDir, manifest));
      BackupCommand.requireStartable(dataDir, "the files are restored, but the node cannot start");
      reportWithdrawals();
      console()
          .say(
              "start it with "
                  + startCommand()
                  + ". Never start the old node again: two nodes with one key lose"
                  + " transactions");
      return ExitCode.OK;
    } catch (StoreException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
  }

  private void reportWithdrawals() {
    Optional<RestoredAuthority> authority;
    try {
      authority = RestoredAuthority.of(dataDir, Instant.now());
    } catch (IOException unreadable) {
      console()
          .say(
              "the invitations cannot be listed: "
                  + Formats.sanitize(String.valueOf(unreadable.getMessage()), 500));
      return;
    }
    if (authority.isEmpty()) {
      return;
    }
    for (Roster.Invitation invitation : authority.get().withdrawn()) {
      int uses = invitation.terms().uses();
      console()
          .say(
              "the invitation for %s%s is withdrawn, because it may have been used since the backup; issue a new one if you need it"
                  .formatted(
                      Cells.text(invitation.terms().name()),
                      uses == 1
                          ? ""
                          : " ("
                              + Formats.count(uses - invitation.usedBy().size(), "use")
                              + " left)"));
    }
    console()
        .say(
            "this node admits members: it accepts no invitation from before the restore, and does"
                + " not know who has joined since the backup until other members tell it");
  }

  private String startCommand() {
    String service = console().environment().getOrDefault(SERVICE_FOLDER, "");
    return !service.isEmpty() && dataDir.toAbsolutePath().normalize().equals(Path.of(service))
        ? "'systemctl start sorcha-peer'"
        : "'sorcha-peer run --data-dir "
            + CommandHints.word(dataDir)
            + "', adding the --config and other options of the old node";
  }
}
