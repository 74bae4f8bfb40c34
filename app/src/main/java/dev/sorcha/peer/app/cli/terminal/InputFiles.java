package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.core.model.Sha256;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;

/** Opens files named on the command line; {@code -} is standard input. */
public final class InputFiles {

  private InputFiles() {}

  public static InputStream open(Console console, String file) throws CommandFailed {
    if (file.equals("-")) {
      return console.in();
    }
    try {
      Path path = Path.of(file);
      if (Files.isDirectory(path)) {
        throw new CommandFailed(
            ExitCode.USAGE, file + ": a folder (expected: a file, or - for standard input)");
      }
      return Files.newInputStream(path);
    } catch (NoSuchFileException missing) {
      throw new CommandFailed(ExitCode.USAGE, file + ": no such file");
    } catch (IOException | InvalidPathException unreadable) {
      throw unreadable(file, unreadable);
    }
  }

  public static CommandFailed unreadable(String file, Exception why) {
    return new CommandFailed(ExitCode.USAGE, file + ": cannot be read: " + reason(why));
  }

  /** Says why a file cannot be used. The JDK's message is often only its name. */
  public static String reason(Exception why) {
    return switch (why) {
      case NoSuchFileException _ -> "there is no such folder";
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException other when other.getReason() != null -> other.getReason();
      default -> String.valueOf(why.getMessage());
    };
  }

  /** Hashes a stream and closes it. */
  public static TxId hash(InputStream bytes) throws IOException {
    try (bytes;
        DigestOutputStream out =
            new DigestOutputStream(OutputStream.nullOutputStream(), Sha256.newDigest())) {
      bytes.transferTo(out);
      return TxId.ofDigest(out.getMessageDigest().digest());
    }
  }
}
