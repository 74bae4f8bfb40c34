package dev.sorcha.peer.node.validation;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of the transactions on which the validator has failed. Each is a file with the plain
 * bytes, named {@code HASH.SENDER.MILLIS}. One thread at a time may change them, and only those
 * methods block.
 */
final class SetAside {

  static final String FOLDER = "set-aside";

  /** Enough for stray garbage, but not for a validator that fails on everything. A guess. */
  static final int MAX_COPIES = 1_000;

  private static final long MAX_BYTES = 256L << 20;
  private static final String NAME = "[0-9a-f]{64}\\.[0-9a-f]{64}\\.[0-9]{1,15}";
  private static final Logger log = LoggerFactory.getLogger(SetAside.class);

  /**
   * One copy.
   *
   * @param at when the transaction reached this node, or its sender if it was old by then
   */
  record Copy(TxId id, int sizeBytes, PeerId sender, Instant at) {}

  private final Path folder;

  /** Guarded by this object. */
  private final LinkedHashMap<TxId, Copy> copies = new LinkedHashMap<>();

  /** Lists the copies of earlier runs. */
  SetAside(Path dataDir) {
    this.folder = dataDir.resolve(FOLDER);
    try {
      for (Path file : DiskFiles.list(folder, NAME)) {
        String[] parts = String.valueOf(file.getFileName()).split("\\.", -1);
        TxId id = TxId.parse(parts[0]);
        Instant at = Instant.ofEpochMilli(Long.parseLong(parts[2]));
        copies.put(id, new Copy(id, (int) Files.size(file), new PeerId(parts[1]), at));
      }
      for (Path draft : DiskFiles.list(folder, NAME + "\\.new")) {
        Files.delete(draft);
      }
    } catch (IOException unreadable) {
      log.error(
          "cannot read {}: {}; check the disk and permissions", folder, unreadable.toString());
    }
  }

  synchronized List<Copy> all() {
    return List.copyOf(copies.values());
  }

  synchronized int count() {
    return copies.size();
  }

  synchronized boolean has(TxId id) {
    return copies.containsKey(id);
  }

  synchronized boolean hasRoomFor(TxId id, int sizeBytes) {
    return copies.containsKey(id)
        || (copies.size() < MAX_COPIES
            && copies.values().stream().mapToLong(Copy::sizeBytes).sum() + sizeBytes <= MAX_BYTES);
  }

  /** Returns whether there is now a copy that survives a power cut. */
  boolean add(Copy copy, byte[] bytes) {
    if (has(copy.id()) || !hasRoomFor(copy.id(), copy.sizeBytes())) {
      return has(copy.id());
    }
    try {
      PrivateFile.createFolder(folder);
      PrivateFile.write(fileOf(copy), bytes);
    } catch (IOException unwritable) {
      log.warn("cannot write to {}: {}; check the disk", folder, unwritable.toString());
      return false;
    }
    synchronized (this) {
      copies.put(copy.id(), copy);
    }
    return true;
  }

  /** Returns empty if the file cannot be used. One that is missing or damaged is forgotten. */
  Optional<Transaction> read(Copy copy) {
    try {
      Transaction body = Transaction.owning(Files.readAllBytes(fileOf(copy)));
      if (body.id().equals(copy.id())) {
        return Optional.of(body);
      }
      log.warn("deleting {}, which is damaged", fileOf(copy));
      remove(copy.id());
    } catch (NoSuchFileException deleted) {
      remove(copy.id());
    } catch (IOException unreadable) {
      log.warn("cannot read {}: {}; check the disk", fileOf(copy), unreadable.toString());
    }
    return Optional.empty();
  }

  void remove(TxId id) {
    Copy copy;
    synchronized (this) {
      copy = copies.remove(id);
    }
    try {
      if (copy != null) {
        Files.deleteIfExists(fileOf(copy));
      }
    } catch (IOException undeletable) {
      log.warn("cannot delete a file in {}: {}; check the disk", folder, undeletable.toString());
    }
  }

  private Path fileOf(Copy copy) {
    long millis = Math.max(0, copy.at().toEpochMilli());
    return folder.resolve(copy.id().hex() + "." + copy.sender().hex() + "." + millis);
  }
}
