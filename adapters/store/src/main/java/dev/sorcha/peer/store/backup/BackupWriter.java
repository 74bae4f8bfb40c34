package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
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
import java.util.function.LongConsumer;

/** Adds files to a backup and records their hashes. The manifest comes last. */
final class BackupWriter {

  /** The form of a backup: a folder or a tar archive. */
  interface Target {

    /** Begins a file of this size, which ends when the stream is closed. */
    OutputStream create(String name, long bytes) throws IOException, StoreException;

    /** Adds the manifest, which makes the backup valid. */
    void finish(byte[] manifest) throws IOException, StoreException;
  }

  /** A folder with mode 0700, of files with mode 0600. */
  record Folder(Path path) implements Target {

    @Override
    public OutputStream create(String name, long bytes) throws IOException, StoreException {
      Path file = path.resolve(name);
      DiskFiles.createFolder("folder", DiskFiles.folderOf(file));
      return Files.newOutputStream(DiskFiles.create(file), StandardOpenOption.WRITE);
    }

    @Override
    public void finish(byte[] manifest) throws IOException {
      Path draft = DiskFiles.create(path.resolve(BackupManifest.FILE + ".new"));
      Files.write(draft, manifest, StandardOpenOption.WRITE);
      forceTree(path);
      DiskFiles.rename(draft, path.resolve(BackupManifest.FILE));
    }

    private static void forceTree(Path folder) throws IOException {
      // The scratch folder is locked, and closing any channel of its lock file would unlock it.
      for (Path each : DiskFiles.list(folder, "(?s)(?!lost\\+found$|\\.backup-).*")) {
        if (Files.isDirectory(each)) {
          forceTree(each);
        } else {
          DiskFiles.force(each);
        }
      }
      DiskFiles.force(folder);
    }
  }

  private final Target target;
  private final LongConsumer onCopied;
  private final List<BackupManifest.Entry> entries = new ArrayList<>();

  BackupWriter(Target target, LongConsumer onCopied) {
    this.onCopied = onCopied;
    this.target = target;
  }

  /** Adds the bytes that a file has at this moment. The node may append to it or replace it. */
  void add(String name, Path file) throws IOException, StoreException {
    try (FileChannel source = FileChannel.open(file)) {
      add(name, Channels.newInputStream(source), source.size());
    }
  }

  void add(String name, InputStream source, long bytes) throws IOException, StoreException {
    BackupManifest.requireRoomFor(entries.size() + 1);
    try (OutputStream out = target.create(name, bytes)) {
      BackupManifest.Entry entry = BackupManifest.Entry.copy(name, source, bytes, out, onCopied);
      if (entry.bytes() != bytes) {
        throw new StoreException(name + " changed during the backup; back the node up again");
      }
      entries.add(entry);
    }
  }

  BackupManifest finish(long transactions, long queued) throws IOException, StoreException {
    BackupManifest manifest =
        new BackupManifest(System.currentTimeMillis(), transactions, queued, entries);
    target.finish(manifest.toJson());
    return manifest;
  }
}
