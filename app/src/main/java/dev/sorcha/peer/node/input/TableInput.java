package dev.sorcha.peer.node.input;

import dev.sorcha.peer.node.files.EncodedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A table of values in a file of JSON or CSV, as people and spreadsheets save them.
 *
 * @param values in the order of the file; empty if it has none
 * @param version present if the file is the listing of a node's table
 * @param defect why such a listing is not the whole table
 */
public record TableInput(
    Map<String, byte[]> values, OptionalLong version, Optional<String> defect) {

  /** Enough for the largest table in UTF-16, or with indentation. */
  public static final int MAX_BYTES = 32 << 20;

  /** What the first row of a CSV file is. */
  public enum FirstRow {
    HEADER,
    VALUES,
    /** A header if it reads {@code key,value}. Another row that looks like one is refused. */
    UNSTATED
  }

  /** The file is not a table. The message names the cause, and its line if it has one. */
  public static final class Refused extends Exception {

    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }

    Refused(long line, String message) {
      this("line " + line + ": " + message);
    }
  }

  /**
   * Reads a file to its end.
   *
   * @param name its extension decides between JSON and CSV, and otherwise its first character does
   */
  public static TableInput read(InputStream in, String name, FirstRow firstRow)
      throws IOException, Refused {
    byte[] bytes = in.readNBytes(MAX_BYTES + 1);
    if (bytes.length > MAX_BYTES) {
      throw new Refused("too large (expected: <= " + MAX_BYTES + " bytes)");
    }
    String text = decode(bytes);
    if (text.isBlank()) {
      // A command that has failed before a pipe leaves this, so no option makes it a table.
      throw new Refused("it is empty (expected: a JSON object, or CSV with two columns)");
    }
    return isJson(name, text)
        ? JsonTable.parse(text)
        : new TableInput(CsvTable.parse(text, firstRow), OptionalLong.empty(), Optional.empty());
  }

  private static boolean isJson(String name, String text) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (lower.endsWith(".csv") || lower.endsWith(".tsv")) {
      return false;
    }
    return lower.endsWith(".json") || "{[".indexOf(text.stripLeading().charAt(0)) >= 0;
  }

  private static String decode(byte[] bytes) throws Refused {
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 4));
    if (start.equals("504b0304") || start.equals("d0cf11e0")) {
      throw new Refused(
          "it is a workbook (.xlsx, .xls or .ods) or an archive; save the sheet as \"CSV UTF-8\"");
    }
    String text = EncodedText.decode(bytes);
    int lost = text.indexOf(0xfffd);
    if (lost >= 0 && !isUtf8(bytes)) {
      throw new Refused(
          text.substring(0, lost + 1).lines().count(),
          "the text is not UTF-8, but perhaps Windows-1252; save the file as \"CSV UTF-8\", or"
              + " convert it with iconv -f WINDOWS-1252 -t UTF-8");
    }
    return text;
  }

  private static boolean isUtf8(byte[] bytes) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException other) {
      return false;
    }
  }
}
