package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.TableInput.Refused;
import dev.sorcha.peer.base.files.EncodedText;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.HexFormat;

/**
 * The characters of a table's file. Its start can be examined before all of it is read. A read
 * throws {@link Refused} at bytes that are not text in the file's encoding.
 */
final class TableText extends Reader {

  /** Enough for the titles, the header and hundreds of rows. */
  private static final int START_CHARS = 65_536;

  /** Ends endless input. Each of the most keys can have a row of 1,000 characters. */
  private static final long MAX_CHARS = 256 << 20;

  private static final int SIGNATURE_BYTES = 4;

  private final Reader in;
  private final Charset charset;
  private String start = "";
  private int startOffset;
  private long count;
  private long line = 1;
  private char previous;

  private TableText(EncodedText text) {
    charset = text.charset();
    // No table has a zero, and unlike an exception, it shows where the wrong bytes are.
    in =
        new InputStreamReader(
            text.bytes(),
            charset
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith("\0"));
  }

  static TableText open(InputStream file, Charset unmarked) throws IOException {
    var bytes = new PushbackInputStream(file, SIGNATURE_BYTES);
    byte[] first = bytes.readNBytes(SIGNATURE_BYTES);
    String signature = HexFormat.of().formatHex(first);
    if (signature.equals("504b0304") || signature.equals("d0cf11e0")) {
      throw new Refused(
          "it is a workbook (.xlsx, .xls or .ods) or an archive; save the sheet as \"CSV UTF-8\"");
    }
    bytes.unread(first);
    TableText text = new TableText(EncodedText.open(bytes, unmarked));
    text.readStart();
    return text;
  }

  private void readStart() throws IOException {
    char[] chars = new char[START_CHARS];
    int length = 0;
    while (length < chars.length) {
      int read = decode(chars, length, chars.length - length);
      if (read < 0) {
        break;
      }
      length += read;
    }
    start = new String(chars, 0, length);
  }

  String start() {
    return start;
  }

  /** Whether the start is the whole text. */
  boolean isShort() {
    return start.length() < START_CHARS;
  }

  /** Drops characters from the start, before anything has been read. */
  void dropStart(int length) {
    startOffset = length;
  }

  /** Returns the part of the start that has been neither dropped nor read. */
  String unreadStart() {
    return start.substring(startOffset);
  }

  @Override
  public int read(char[] chars, int offset, int length) throws IOException {
    if (startOffset == start.length()) {
      return decode(chars, offset, length);
    }
    int read = Math.min(length, start.length() - startOffset);
    start.getChars(startOffset, startOffset + read, chars, offset);
    startOffset += read;
    return read;
  }

  private int decode(char[] chars, int offset, int length) throws IOException {
    int read = in.read(chars, offset, length);
    for (int at = offset; at < offset + read; at++) {
      char next = chars[at];
      if (next == 0) {
        throw new Refused(
            line,
            "the text is not %s; name its encoding with --encoding, such as windows-1252 (western Europe), windows-1251 (Cyrillic) or UTF-16LE"
                .formatted(charset.name()));
      }
      if (next == '\r' || (next == '\n' && previous != '\r')) {
        line++;
      }
      previous = next;
    }
    count += Math.max(0, read);
    if (count > MAX_CHARS) {
      throw new Refused("too large (expected: <= " + MAX_CHARS + " characters)");
    }
    return read;
  }

  /** The caller of {@link #open} closes the file. */
  @Override
  public void close() {}
}
