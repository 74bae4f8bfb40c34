package dev.sorcha.peer.topics.retry;

import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second copy of the idempotency keys that the database does not have yet. Without it, a crash
 * that damages a new envelope would destroy the only record of its keys. One thread uses it.
 *
 * <p>Two files take turns, and one is overwritten when the database has all its keys. A record has
 * a length, a CRC-32C and {@link EnvelopeKeys}. It is written before its envelope, so it counts
 * only if the log knows that envelope. An I/O error does not stop publishing, since the log has the
 * keys too.
 */
public final class KeyJournal {
  private static final Logger log = LoggerFactory.getLogger(KeyJournal.class);

  /** A file is used at least up to this size. */
  static final int MIN_FILE_BYTES = 16 << 10;

  /** Only a database that cannot be written lets a file grow this far. */
  private static final int MAX_FILE_BYTES = 8 << 20;

  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  private static final class Part {
    final Path file;
    long end;

    /** The part is needed until the database is complete beyond this sequence. */
    long neededThrough;

    Part(Path file, long neededThrough) {
      this.file = file;
      this.neededThrough = neededThrough;
    }
  }

  private final LongSupplier savedThrough;
  private Part current;
  private Part other;

  /** Open from a write until its flush. */
  private @Nullable FileChannel channel;

  private boolean hasWarned;

  /**
   * @param lastSequence the end of the log at the start
   * @param savedThrough the sequence up to which the database has the keys of all envelopes
   */
  public KeyJournal(Path dataDir, long lastSequence, LongSupplier savedThrough) {
    this.savedThrough = savedThrough;
    this.current = new Part(dataDir.resolve("retries.0"), lastSequence);
    this.other = new Part(dataDir.resolve("retries.1"), lastSequence);
  }

  /** Returns the records of earlier runs, in no particular order. Must precede the first write. */
  public List<EnvelopeKeys> load() {
    List<EnvelopeKeys> records = new ArrayList<>();
    read(current, records);
    read(other, records);
    return records;
  }

  private static void read(Part part, List<EnvelopeKeys> records) {
    part.end = 0;
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(part.file)))) {
      for (int length = in.readInt();
          length > 0 && length < MAX_FILE_BYTES;
          length = in.readInt()) {
        int checksum = in.readInt();
        byte[] content = in.readNBytes(length);
        if (content.length < length || checksumOf(content) != checksum) {
          return;
        }
        records.add(EnvelopeKeys.parse(content));
        part.end += HEADER_BYTES + length;
      }
    } catch (EOFException | NoSuchFileException end) {
      // There is no further record.
    } catch (IOException e) {
      log.warn("cannot read {}: {}; check the disk", part.file, e.toString());
    }
  }

  /**
   * Writes the keys of an envelope that is about to be submitted, if it has any.
   *
   * @param heldAt the sequence beyond which the database is not complete until it has these keys
   */
  public void add(EnvelopeKeys keys, long heldAt) {
    if (keys.uses().isEmpty()) {
      return;
    }
    if (current.end >= MIN_FILE_BYTES && savedThrough.getAsLong() > other.neededThrough) {
      flush();
      Part full = current;
      current = other;
      other = full;
      current.end = 0;
    }
    current.neededThrough = Math.max(current.neededThrough, heldAt);
    try {
      append(keys.toBytes());
    } catch (IOException e) {
      onFailure(e);
    }
  }

  private void append(byte[] content) throws IOException {
    if (current.end >= MAX_FILE_BYTES) {
      throw new IOException("the file is full, because the database is not being written");
    }
    if (channel == null) {
      channel = DiskFiles.openOrCreate(current.file);
      if (current.end == 0 && channel.size() == 0) {
        DiskFiles.force(DiskFiles.folderOf(current.file));
      }
    }
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + content.length);
    record.putInt(content.length).putInt(checksumOf(content)).put(content);
    current.end = DiskFiles.write(channel, record.flip(), current.end);
  }

  /** Makes the new records durable. The store flushes their envelopes at the same time. */
  public void flush() {
    if (channel == null) {
      return;
    }
    try (FileChannel written = channel) {
      channel = null;
      written.force(false);
    } catch (IOException e) {
      onFailure(e);
    }
  }

  private void onFailure(IOException failure) {
    if (!hasWarned) {
      log.warn(
          "cannot write {}: {}; new idempotency keys have no second copy: check the disk",
          current.file,
          failure.toString());
    }
    hasWarned = true;
  }

  private static int checksumOf(byte[] content) {
    var crc = new CRC32C();
    crc.update(content);
    return (int) crc.getValue();
  }
}
