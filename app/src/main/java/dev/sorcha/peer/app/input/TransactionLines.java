package dev.sorcha.peer.app.input;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a text in which each line is a transaction.
 *
 * <p>A line ends at a line feed or at the end of the text. All other bytes belong to the
 * transaction, including a carriage return and a byte order mark. In a text without any line feed,
 * carriage returns separate the lines. Lines of nothing but white space are skipped. A text with
 * the byte order mark of UTF-16 is refused, because its line feeds have two bytes.
 */
public final class TransactionLines {

  /** Longest line, because each line is in memory as a whole. */
  public static final int MAX_BYTES = 10 << 20;

  private LineBuffer in;
  private final String name;
  private final long firstLine;
  private long number;
  private long blank;
  private boolean carriageReturns;
  private boolean innerCarriageReturns;
  private boolean byteOrderMark;

  /**
   * @param name name of the text, for messages
   */
  public TransactionLines(InputStream in, String name) {
    this(in, name, 1);
  }

  /**
   * @param firstLine the number of the first line to read, counted from 1 and with blank lines
   */
  public TransactionLines(InputStream in, String name, long firstLine) {
    this.in = new LineBuffer(in, '\n');
    this.firstLine = firstLine;
    this.name = name;
  }

  /** The text does not consist of transactions. The message has the remedy. */
  public static final class Refused extends IOException {
    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }
  }

  /**
   * Reads all transactions of a file.
   *
   * @param maxBytes limit for all transactions together
   * @throws Refused if the file is missing, empty, too large or a folder
   */
  public static List<byte[]> all(Path file, long maxBytes) throws IOException {
    if (Files.isDirectory(file)) {
      throw new Refused(file + ": a folder (expected: a file)");
    }
    List<byte[]> all = new ArrayList<>();
    long bytes = 0;
    try (InputStream in = Files.newInputStream(file)) {
      TransactionLines lines = new TransactionLines(in, file.toString());
      for (Optional<byte[]> next = lines.next(); next.isPresent(); next = lines.next()) {
        bytes += next.get().length;
        if (bytes > maxBytes) {
          throw new Refused(file + ": more than " + maxBytes + " bytes; use a smaller file");
        }
        all.add(next.get());
      }
    } catch (NoSuchFileException missing) {
      throw new Refused(file + ": no such file");
    }
    if (all.isEmpty()) {
      throw new Refused(file + ": no transactions (expected: one per line)");
    }
    return all;
  }

  /** Returns the next transaction; empty at the end. */
  public Optional<byte[]> next() throws IOException {
    for (Optional<byte[]> line = line(); line.isPresent(); line = line()) {
      byte[] bytes = line.get();
      if (number < firstLine) {
        continue;
      }
      carriageReturns |= bytes.length > 0 && bytes[bytes.length - 1] == '\r';
      if (!isBlank(bytes)) {
        innerCarriageReturns |= hasInnerCarriageReturn(bytes);
        return line;
      }
      blank++;
    }
    if (number + 1 < firstLine) {
      throw new Refused(name + ": no line " + firstLine + " (the last one is " + number + ")");
    }
    return Optional.empty();
  }

  /** Returns the number of the line that {@link #next} has returned last. */
  public long lineNumber() {
    return number;
  }

  private static boolean hasInnerCarriageReturn(byte[] bytes) {
    for (int at = 0; at < bytes.length - 1; at++) {
      if (bytes[at] == '\r') {
        return true;
      }
    }
    return false;
  }

  /** Whether {@link #next} has a transaction without waiting for further input. */
  public boolean isNextBuffered() {
    return in.hasLineWith(it -> !isBlank(it));
  }

  private static boolean isBlank(byte[] line) {
    for (byte one : line) {
      if (!isBlank(one)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBlank(int one) {
    return one == ' ' || one == '\t' || one == '\r';
  }

  /** Returns the number of skipped blank lines. */
  public long blank() {
    return blank;
  }

  /** Describes bytes in the transactions that editors do not show; empty if there are none. */
  public Optional<String> unseen() {
    List<String> unseen = new ArrayList<>();
    if (byteOrderMark) {
      unseen.add("the first transaction begins with a byte order mark");
    }
    if (carriageReturns) {
      unseen.add("transactions end with a carriage return ('tr -d \"\\r\"' removes them)");
    }
    if (innerCarriageReturns) {
      unseen.add(
          "transactions contain carriage returns, which do not end a line in a text with line"
              + " feeds");
    }
    return unseen.isEmpty()
        ? Optional.empty()
        : Optional.of(name + ": " + String.join("; ", unseen));
  }

  private Optional<byte[]> line() throws IOException {
    int b = in.read();
    if (b < 0) {
      return Optional.empty();
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream(256);
    for (; b >= 0 && b != in.separator(); b = in.read()) {
      if (line.size() < MAX_BYTES) {
        line.write(b);
        in.moveTo(line, MAX_BYTES);
      } else if (number + 1 >= firstLine || number == 0) {
        // A cut first line is never skipped, because it may consist of lines with carriage returns.
        throw new Refused(
            "TOO_LARGE: a line of "
                + name
                + " has more than "
                + MAX_BYTES
                + " bytes (expected: a separate file for a transaction of this size)");
      }
    }
    byte[] bytes = line.toByteArray();
    if (number == 0 && in.separator() == '\n') {
      lookAtMark(bytes);
      if (b < 0 && hasInnerCarriageReturn(bytes)) {
        in = new LineBuffer(new ByteArrayInputStream(bytes), '\r');
        return line();
      }
    }
    number++;
    return Optional.of(bytes);
  }

  private void lookAtMark(byte[] bytes) throws Refused {
    int first = bytes.length > 0 ? bytes[0] & 0xff : 0;
    int second = bytes.length > 1 ? bytes[1] & 0xff : 0;
    if ((first == 0xff && second == 0xfe) || (first == 0xfe && second == 0xff)) {
      throw new Refused(
          name
              + ": the text is in UTF-16 (expected: UTF-8; 'iconv -f UTF-16 -t UTF-8' converts"
              + " it)");
    }
    byteOrderMark =
        firstLine == 1
            && first == 0xef
            && second == 0xbb
            && bytes.length > 2
            && (bytes[2] & 0xff) == 0xbf;
  }
}
