package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.client.internal.GroupFile;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A folder with one file per body, named by its hash. */
record SavedBodies(Path folder) {

  /**
   * Writes a body atomically and with an fsync. The node never sends an acknowledged transaction
   * again, so the file must survive a power cut.
   */
  void write(TxId id, byte[] body) throws CommandFailed {
    try {
      Files.createDirectories(folder);
      Path unfinished = folder.resolve(id.hex() + ".part");
      try (FileChannel file =
          GroupFile.open(
              unfinished,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        ByteBuffer bytes = ByteBuffer.wrap(body);
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
        file.force(true);
      }
      Files.move(unfinished, folder.resolve(id.hex()), StandardCopyOption.REPLACE_EXISTING);
      forceName();
    } catch (IOException unwritable) {
      throw new CommandFailed(
          ExitCode.FAILED, "--save: " + folder + ": cannot be written: " + unwritable.getMessage());
    }
  }

  /** Syncs the folder entry of the new file. Not every system can open a folder. */
  private void forceName() throws IOException {
    FileChannel names;
    try {
      names = FileChannel.open(folder, StandardOpenOption.READ);
    } catch (IOException otherSystem) {
      // Windows saves folder entries by itself.
      return;
    }
    try (names) {
      names.force(true);
    }
  }
}
