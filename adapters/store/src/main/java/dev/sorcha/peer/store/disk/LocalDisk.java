package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/** Recognizes file systems on which a node cannot keep its promises. */
public final class LocalDisk {

  /** Mount types of Linux and macOS, and programs behind FUSE. */
  private static final Pattern NETWORK =
      Pattern.compile(
          "nfs[34]?|cifs|smb([23]|fs|direct)?|afs|afpfs|ncpfs|coda|ceph|glusterfs|lustre|beegfs"
              + "|gpfs|orangefs|9p|webdav|davfs"
              + "|fuse\\.(sshfs|glusterfs|ceph|s3fs|rclone|davfs|smbnetfs|juicefs)");

  private LocalDisk() {}

  /**
   * Creates a folder if it is missing, and refuses one on a network file system. Shared memory,
   * locks and flushes there do not suffice for SQLite ("Write-Ahead Logging", Disadvantages).
   *
   * @param kind the kind of folder in messages
   */
  public static void create(String kind, Path folder) throws StoreException {
    DiskFiles.createFolder(kind, folder);
    try {
      FileStore disk = Files.getFileStore(folder);
      if (isNetwork(disk.type())) {
        throw new StoreException(
            "%s %s is on %s (%s), a network file system, which cannot guarantee durability; use a local disk"
                .formatted(kind, folder, disk.type(), disk.name()));
      }
    } catch (IOException e) {
      throw StoreException.unreadable(kind + " " + folder, e);
    }
  }

  /** Whether a type of file system stores its files on another machine. */
  static boolean isNetwork(String type) {
    return NETWORK.matcher(type.toLowerCase(Locale.ROOT)).matches();
  }

  /**
   * Describes a file system that disappears with a container or at a restart of the machine; empty
   * for others. A node there would soon lose its key, and with it its identity.
   */
  static String ephemeralDiskType(String type) {
    String name = type.toLowerCase(Locale.ROOT);
    return switch (name) {
      case "tmpfs", "ramfs" -> name + ", which is memory";
      case "overlay", "overlayfs", "aufs" -> "the container's own layer (" + name + ")";
      default -> "";
    };
  }
}
