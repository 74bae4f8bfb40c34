package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.FaultyDisk;
import dev.sorcha.peer.store.disk.PageCache;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A node's data folder. It knows what is flushed, and can fail or fill up. */
final class Disk {
  final Path folder;

  final FaultyDisk blocks = new FaultyDisk();

  boolean isLow;
  boolean isFailing;

  /** Whether a power cut spares no unflushed change apart from a part of the log's end. */
  boolean losesAllUnflushed;

  /** The newest segment at the last fsync, and its size then. */
  private @Nullable Path flushedSegment;

  private long flushedBytes;

  Disk(Path folder) {
    this.folder = folder;
    blocks.reads.turnOn();
  }

  /** The folder as the node sees it, with the read errors of {@link #blocks}. */
  Path mounted() {
    return blocks.mount(folder);
  }

  Path queueFile() {
    return folder.resolve(TransactionStore.QUEUE_FILE);
  }

  List<Path> segments() {
    return Folders.list(folder.resolve(TransactionStore.QUEUE_FILE + ".log"), ".log");
  }

  /** Returns those of the IDs that a table of contents has. */
  List<TxId> listedAmong(Collection<TxId> ids) {
    if (ids.isEmpty()) {
      return List.of();
    }
    StringBuilder tables = new StringBuilder();
    Folders.list(folder.resolve(TransactionStore.QUEUE_FILE + ".toc"), ".toc")
        .forEach(it -> tables.append(Folders.read(it)));
    return ids.stream().filter(id -> tables.indexOf(Folders.text(id.toBytes())) >= 0).toList();
  }

  List<Path> largeFiles() {
    return Folders.list(folder.resolve(TransactionStore.QUEUE_FILE + ".large"), "");
  }

  /** Replaces the content of a file behind the node's back, with {@link Folders#text}. */
  void overwrite(Path file, String text) {
    Folders.write(file, text);
    blocks.reads.clear();
  }

  long usableBytes() {
    return isLow ? 1 << 20 : 1L << 40;
  }

  /** Takes the place of an fsync. */
  void force(FileChannel segment) throws IOException {
    if (isFailing) {
      throw new IOException("Input/output error (simulated)");
    }
    segment.force(false);
    List<Path> all = segments();
    // A repair also flushes older segments.
    if (!all.isEmpty() && Files.size(all.getLast()) == segment.size()) {
      flushTail();
    }
  }

  /** Counts everything that has been written as flushed. */
  void flushAll() {
    blocks.cache.flushAll();
    flushTail();
  }

  private void flushTail() {
    List<Path> all = segments();
    flushedSegment = all.isEmpty() ? null : all.getLast();
    flushedBytes = flushedSegment == null ? 0 : flushedSegment.toFile().length();
  }

  /** The end of the log that a power cut could take, as {@link Folders#text}. */
  String unflushed() {
    List<Path> all = segments();
    if (all.isEmpty()) {
      return "";
    }
    long flushed = all.getLast().equals(flushedSegment) ? flushedBytes : 0;
    return all.getLast().toFile().length() <= flushed
        ? ""
        : Folders.read(all.getLast()).substring((int) flushed);
  }

  /**
   * Removes this many bytes from the end of the log, and a drawn part of all other changes that
   * were not flushed. Returns those others.
   */
  List<PageCache.Loss> cutPower(int tailBytes, RandomGenerator random) {
    if (!segments().isEmpty()) {
      Path newest = segments().getLast();
      String content = Folders.read(newest);
      overwrite(newest, content.substring(0, content.length() - tailBytes));
      blocks.cache.flush(newest);
    }
    try {
      return blocks.cache.cutPower(
          count -> losesAllUnflushed || random.nextBoolean() ? 0 : random.nextInt(count + 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
