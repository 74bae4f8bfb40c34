package dev.sorcha.peer.store.sequence;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorTables;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last sequence that this node may have assigned, in a file of its data folder. A power cut may
 * take bodies of peers from the log that an application has seen, and a log may be lost; neither
 * repeats a sequence.
 *
 * <p>Only the store thread uses this class.
 */
public final class SequenceMark implements AutoCloseable {

  /** The file's name in the data folder. */
  public static final String FILE = "sequence.mark";

  /** Sequences per write of the mark. A crash leaves at most as many unused. */
  static final int AHEAD = 1_000;

  /** A line with the sequence, and an optional line with state and checksum. */
  private static final Pattern FORMAT =
      Pattern.compile("([0-9]{19})\n(?:(running|stopped|restored) *([0-9a-f]{8})\n)?");

  /** Sequences stay below 2^53, so that every JSON parser reads them exactly. */
  private static final long MAX_SEQUENCE = 1L << 53;

  private static final int MAX_BYTES = 64;
  private static final Logger log = LoggerFactory.getLogger(SequenceMark.class);

  /** What the file says about the node's last run. */
  public enum State {
    /** There was no mark. */
    MISSING,
    /** The mark is unusable. */
    DAMAGED,
    /** The node ran, and may have left some of the sequences unused. */
    RUNNING,
    /** The node stopped in order, at exactly this sequence. */
    STOPPED,
    /** A restore wrote the mark, and no sequence was assigned since. */
    RESTORED
  }

  private record Content(long last, State state) {

    static Content read(FileChannel channel) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
      BadBlocks.read(channel, bytes, 0);
      String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII);
      Matcher lines = FORMAT.matcher(text);
      if (!lines.matches() || new BigInteger(lines.group(1)).bitLength() > Long.SIZE - 1) {
        return new Content(0, text.isEmpty() ? State.RUNNING : State.DAMAGED);
      }
      long last = Long.parseLong(lines.group(1));
      if (lines.group(2) == null) {
        return last < MAX_SEQUENCE
            ? new Content(last, State.RUNNING)
            : new Content(0, State.DAMAGED);
      }
      Content found = new Content(last, State.valueOf(lines.group(2).toUpperCase(Locale.ROOT)));
      return found.text().equals(text) ? found : new Content(0, State.DAMAGED);
    }

    /** The text has a fixed length and lies in one sector, so a write replaces all of it. */
    String text() {
      String text =
          String.format(Locale.ROOT, "%019d\n%-9s", last, state.name().toLowerCase(Locale.ROOT));
      return text + String.format(Locale.ROOT, "%08x\n", CursorTables.crc(text));
    }

    void write(FileChannel channel) throws IOException {
      byte[] bytes = text().getBytes(StandardCharsets.US_ASCII);
      channel.truncate(DiskFiles.write(channel, ByteBuffer.wrap(bytes), 0));
      channel.force(false);
    }
  }

  private final Path file;
  private final FileChannel channel;
  private Content content;
  private boolean failing;

  private SequenceMark(Path file, FileChannel channel, boolean isNew) throws IOException {
    this.file = file;
    this.channel = channel;
    this.content = isNew ? new Content(0, State.MISSING) : Content.read(channel);
    if (content.state() == State.DAMAGED) {
      log.error("{} is damaged; the node skips some sequences to be safe: check the disk", file);
    }
  }

  /**
   * Opens the mark of a data folder, and creates it if it is missing.
   *
   * @throws StoreException if the mark cannot be written
   */
  public static SequenceMark open(Path dataDir) throws StoreException {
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

  /** Replaces the mark of a restored folder: sequences continue after this one. */
  static void writeRestored(Path dataDir, long last) throws IOException, StoreException {
    try (SequenceMark mark = open(dataDir)) {
      new Content(last, State.RESTORED).write(mark.channel);
    }
  }

  /** Examines a mark without changing it. */
  public static State stateOf(Path file) throws IOException {
    if (Files.notExists(file)) {
      return State.MISSING;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      return Content.read(channel).state();
    }
  }

  public State state() {
    return content.state();
  }

  /** No larger sequence was ever assigned; 0 if none was, or if the mark is unusable. */
  long last() {
    return content.last();
  }

  /**
   * Writes the mark to disk if it does not cover this sequence. Must run before the sequence is
   * assigned.
   */
  public void cover(long sequence) {
    if (sequence > last()) {
      write(new Content(sequence + AHEAD, State.RUNNING));
    }
  }

  /** Writes at once that a new history begins after this sequence. */
  void beginHistory(long after) {
    write(new Content(after, State.RESTORED));
  }

  /** Sets the mark to the last assigned sequence when the node stops. */
  public void settle(long maxAssigned) {
    Content stopped = new Content(maxAssigned, State.STOPPED);
    if (!stopped.equals(content)) {
      write(stopped);
    }
  }

  private void write(Content next) {
    try {
      next.write(channel);
      content = next;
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
