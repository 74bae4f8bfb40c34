package dev.sorcha.peer.base.exchange;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/** Recognises a file by its first bytes. Names of files that people send say little. */
final class FileForm {

  /** First bytes of archives and compressed files that this program does not unpack. */
  private static final Map<String, String> PACKED =
      Map.of(
          "PK\3\4", "a ZIP archive",
          "\u00fd7zXZ", "compressed with xz",
          "(\u00b5/\u00fd", "compressed with zstd",
          "BZh", "compressed with bzip2",
          "7z\u00bc\u00af", "a 7z archive");

  private static final int MAX_LENGTH = 5;

  private FileForm() {}

  /** Unpacks a file compressed with gzip while it is read. */
  static InputStream unpacked(InputStream in) throws IOException {
    PushbackInputStream file = new PushbackInputStream(in, 2);
    byte[] first = file.readNBytes(2);
    file.unread(first);
    boolean packed = first.length == 2 && first[0] == 0x1f && first[1] == (byte) 0x8b;
    try {
      return packed ? new GZIPInputStream(file, 64 << 10) : file;
    } catch (EOFException cut) {
      throw new WrongFileException("ends within its first bytes: copy it again");
    }
  }

  /**
   * Reads the first valid copy of a file's head.
   *
   * @throws WrongFileException if there is none
   */
  static FileHead head(ReadBuffer window) throws IOException {
    boolean whole = window.has(2 * FileHead.BYTES);
    byte[] first = window.copy(0, Math.min(window.size(), 2 * FileHead.BYTES));
    if (!whole) {
      throw new WrongFileException(
          first.length == 0
              ? "is empty"
              : isOurs(first) ? "ends within its first bytes: copy it again" : said(first));
    }
    Optional<FileHead> head = FileHead.read(first, 0);
    if (head.isEmpty()) {
      head = FileHead.read(first, FileHead.BYTES);
    }
    if (head.isEmpty()) {
      throw new WrongFileException(
          isOurs(first)
              ? "has damaged first bytes: copy it again, as binary and not as text"
              : said(first));
    }
    window.skip(first.length);
    return head.get();
  }

  private static boolean isOurs(byte[] first) {
    return new String(first, StandardCharsets.ISO_8859_1).startsWith("SPX", 1);
  }

  private static String said(byte[] first) {
    String begin =
        new String(first, 0, Math.min(first.length, MAX_LENGTH), StandardCharsets.ISO_8859_1);
    return PACKED.entrySet().stream()
        .filter(form -> begin.startsWith(form.getKey()))
        .findFirst()
        .map(form -> "is " + form.getValue() + ": unpack it first")
        .orElse("is no export, bundle or sketch of a node");
  }
}
