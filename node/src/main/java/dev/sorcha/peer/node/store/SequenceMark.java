package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last sequence that this node may have assigned, in a file of its data folder. A power cut may
 * take bodies of peers from the log that an application has seen, and a log may be lost; neither
 * repeats a sequence.
 *
 * <p>Used only by the store thread.
 */
final class SequenceMark implements AutoCloseable {

  /** The file's name in the data folder. */
  static final String FILE = "sequence.mark";

  /** Sequences per write of the mark. A crash leaves at most as many unused. */
  static final int AHEAD = 1_000;

  private static final int DIGITS = 19;
  private static final Logger log = LoggerFactory.getLogger(SequenceMark.class);

  private final Path file;
  private final FileChannel channel;
  private final boolean isNew;
  private long last;
  private boolean failing;

  private SequenceMark(Path file, FileChannel channel, boolean isNew) throws IOException {
    this.file = file;
    this.channel = channel;
    this.isNew = isNew;
    this.last = read();
  }

  /**
   * Opens the mark of a data folder, and creates it if it is missing.
   *
   * @throws StoreException if the mark cannot be written
   */
  static SequenceMark open(Path dataDir) throws StoreException {
    Path file = dataDir.resolve(FILE);
    DiskFiles.createFolder("folder", dataDir);
    try {
      boolean isNew = Files.notExists(file);
      if (isNew) {
        DiskFiles.create(file);
        DiskFiles.force(dataDir);
      }
      return new SequenceMark(
          file, FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE), isNew);
    } catch (IOException e) {
      throw new StoreException(
          file, "cannot be written", e, "make it writable for this user, and keep it");
    }
  }

  private long read() throws IOException {
    ByteBuffer digits = ByteBuffer.allocate(DIGITS);
    channel.read(digits, 0);
    String text = new String(digits.array(), 0, digits.position(), StandardCharsets.US_ASCII);
    return text.matches("[0-9]{" + DIGITS + "}") ? Long.parseLong(text) : 0;
  }

  /** Whether this start created the mark. */
  boolean isNew() {
    return isNew;
  }

  /** No larger sequence was ever assigned; 0 if none was. */
  long last() {
    return last;
  }

  /**
   * Writes the mark to disk if it does not cover this sequence. Must run before the sequence is
   * assigned.
   */
  void cover(long sequence) {
    if (sequence > last) {
      write(sequence + AHEAD);
    }
  }

  /** Sets the mark to the last assigned sequence when the node stops. */
  void settle(long given) {
    if (given != last) {
      write(given);
    }
  }

  private void write(long mark) {
    try {
      byte[] digits =
          String.format(Locale.ROOT, "%0" + DIGITS + "d\n", mark)
              .getBytes(StandardCharsets.US_ASCII);
      channel.write(ByteBuffer.wrap(digits), 0);
      channel.force(false);
      last = mark;
      failing = false;
    } catch (IOException e) {
      // The database counts, too: only the loss of both repeats a sequence.
      if (!failing) {
        log.warn(
            "cannot write {}: {}; the node retries: check disk and permissions",
            file,
            e.toString());
      }
      failing = true;
    }
  }

  @Override
  public void close() {
    DiskFiles.close(channel);
  }
}
