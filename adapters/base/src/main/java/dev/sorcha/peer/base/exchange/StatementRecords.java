package dev.sorcha.peer.base.exchange;

import dev.sorcha.peer.core.model.TxId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/**
 * The signed statements of a private network in a file of transactions, one on each line.
 *
 * <p>Their records follow the end record. They have the complement of the file's mark, so that no
 * reader takes one for a transaction after damage.
 */
public final class StatementRecords {
  private static final int MAX_RECORD_BYTES = 128 << 10;

  /**
   * The limit for all records of a file. It leaves 1.6 KiB for each statement of a full member
   * list.
   */
  private static final int MAX_BYTES = 32 << 20;

  private final ReadBuffer window;
  private final long mark;
  private final Consumer<List<String>> listener;
  private long bytes;
  private boolean isDamaged;

  StatementRecords(ReadBuffer window, FileHead head, Consumer<List<String>> listener) {
    this.window = window;
    this.mark = ~head.mark();
    this.listener = listener;
  }

  /** Reads only the statements of a file, so that they can be applied before its transactions. */
  public static List<String> readFrom(Path file) throws IOException {
    List<String> statements = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file);
        InputStream unpacked = FileForm.unpacked(in)) {
      ReadBuffer window = new ReadBuffer(unpacked);
      FileHead head = FileForm.head(window);
      long beforeTail =
          Files.size(file) - MAX_BYTES - RecordHead.BYTES - window.position() - window.size();
      if (beforeTail > 0 && !(unpacked instanceof GZIPInputStream)) {
        window.skip(window.size());
        in.skipNBytes(beforeTail);
      }
      var records = new StatementRecords(window, head, statements::addAll);
      while (window.has(1) && window.skipToHead(records.mark, Long.MAX_VALUE)) {
        records.read();
      }
    }
    return statements;
  }

  /** Reads the records at the present position, if there are any. */
  void read() throws IOException {
    while (window.has(RecordHead.BYTES)) {
      Optional<RecordHead> head = window.head(mark);
      if (head.isEmpty()) {
        return;
      }
      int size = head.get().size();
      bytes += RecordHead.BYTES + size;
      window.skip(RecordHead.BYTES);
      if (size > MAX_RECORD_BYTES || bytes > MAX_BYTES || !window.has(size)) {
        isDamaged = true;
        return;
      }
      byte[] text = window.copy(0, size);
      window.skip(size);
      if (TxId.hash(text).equals(head.get().id())) {
        listener.accept(new String(text, StandardCharsets.UTF_8).lines().toList());
      } else {
        isDamaged = true;
      }
    }
  }

  boolean isDamaged() {
    return isDamaged;
  }

  static void write(OutputStream out, long fileMark, List<String> statements) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (String statement : statements) {
      byte[] line = (statement + '\n').getBytes(StandardCharsets.UTF_8);
      if (text.size() + line.length > MAX_RECORD_BYTES) {
        writeRecord(out, fileMark, text.toByteArray());
        text.reset();
      }
      text.writeBytes(line);
    }
    if (text.size() > 0) {
      writeRecord(out, fileMark, text.toByteArray());
    }
  }

  private static void writeRecord(OutputStream out, long fileMark, byte[] text) throws IOException {
    byte[] head = new byte[RecordHead.BYTES];
    new RecordHead(0, 0, text.length, TxId.hash(text)).put(head, ~fileMark);
    out.write(head);
    out.write(text);
  }
}
