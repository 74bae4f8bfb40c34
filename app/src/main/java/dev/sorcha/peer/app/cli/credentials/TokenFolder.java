package dev.sorcha.peer.app.cli.credentials;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.client.FolderOwner;
import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The option that selects a data folder, and the file of tokens in that folder. */
final class TokenFolder {

  private static final String LOCK = TokenFile.NAME + ".lock";

  @Option(
      scope = ScopeType.INHERIT,
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder of the node (default: $SORCHA_PEER_DATA_DIR, or ./peer-data).")
  private Path dataDir = Path.of("./peer-data");

  /** Reads the tokens in the folder. */
  List<Grant> tokens() throws CommandFailed {
    if (Files.notExists(dataDir)) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          dataDir + ": no such folder (name that of the node with --data-dir, or start it once)");
    }
    try {
      return TokenFile.read(file());
    } catch (IOException wrong) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(wrong.getMessage()));
    }
  }

  /** Returns the options that messages add to recommended commands. */
  CommandHints hints() {
    return NodeOptions.of(dataDir).hints();
  }

  Path file() {
    return dataDir.resolve(TokenFile.NAME);
  }

  /** Changes the file in the folder. */
  interface Change {
    void write(Path file) throws IOException, CommandFailed;
  }

  /**
   * Changes the file, unless the node could not read it afterwards. Commands take turns, because
   * each rewrites the whole file, and could otherwise lose a token or bring a removed one back.
   */
  void change(Change change) throws CommandFailed {
    var _ = tokens(); // Fails for a missing folder or an invalid file.
    Optional<FolderOwner> other = FolderOwner.other(dataDir);
    if (other.isPresent()) {
      throw new CommandFailed(
          ExitCode.FAILED,
          "%s belongs to %s, who could not read the file: run the command with 'sudo -u %s'"
              .formatted(dataDir, other.get().owner(), other.get().owner()));
    }
    synchronized (TokenFolder.class) { // A process can have only one lock on a file.
      try (FileChannel turn = FileChannel.open(dataDir.resolve(LOCK), CREATE, WRITE);
          var _ = turn.lock()) {
        change.write(file());
      } catch (IOException failed) {
        throw new CommandFailed(ExitCode.FAILED, file() + " cannot be written: " + failed);
      }
    }
  }
}
