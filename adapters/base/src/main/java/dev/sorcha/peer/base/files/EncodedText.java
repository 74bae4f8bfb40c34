package dev.sorcha.peer.base.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Text that an operator has saved with an editor or a shell. A byte order mark decides its
 * encoding, and nothing is guessed.
 *
 * @param bytes those after the mark
 */
public record EncodedText(InputStream bytes, Charset charset) {

  /**
   * Reads the byte order mark, if there is one.
   *
   * @param unmarked the encoding of a text without a mark
   */
  public static EncodedText open(InputStream in, Charset unmarked) throws IOException {
    BOMInputStream bytes =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    return new EncodedText(
        bytes, bytes.hasBOM() ? Charset.forName(bytes.getBOMCharsetName()) : unmarked);
  }

  /** Reads UTF-8 unless a mark says otherwise. Malformed bytes, as in a comment, become U+FFFD. */
  public static String decode(byte[] bytes) throws IOException {
    EncodedText text = open(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8);
    return new String(text.bytes.readAllBytes(), text.charset);
  }

  /** Does the same, but throws a {@code CharacterCodingException} for malformed bytes. */
  public static String decodeStrictly(byte[] bytes) throws IOException {
    EncodedText text = open(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8);
    return new InputStreamReader(text.bytes, text.charset.newDecoder()).readAllAsString();
  }
}
