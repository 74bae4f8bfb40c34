package dev.sorcha.peer.client.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Files with transactions or messages, which only their owner and their group may read. */
public final class GroupFile {

  private GroupFile() {}

  /** Opens a file. A new one gets mode 0640, less the umask, and an existing one keeps its mode. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return FileChannel.open(file, options);
    }
    return FileChannel.open(
        file,
        Set.of(options),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
  }
}
