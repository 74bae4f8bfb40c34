package dev.sorcha.peer.client.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Cuts a file of certificates, keys or revocation lists into blocks for the parsers of the JDK and
 * Bouncy Castle. Given the whole file, they take a block that they do not recognise for a comment,
 * and a skipped revocation list admits a revoked peer. This returns every block or refuses the
 * file.
 *
 * <p>People concatenate such files, so each part may be DER, or PEM in UTF-8 or UTF-16. PEM is
 * ASCII, which reads the same in both once zeros and byte order marks are dropped.
 */
public final class Pem {

  /** The bytes of byte order marks and no-break spaces, and the upper half of ASCII in UTF-16. */
  private static final String INVISIBLE = "\0\u00ef\u00bb\u00bf\u00ff\u00fe\u00c2\u00a0";

  /** A sequence's tag is the digit 0. No text goes on with a long length, a number or an ID. */
  private static final Pattern DER = Pattern.compile("(0[^\0]){0,2}0([\u0080-\u0084]|[^\0][\2\6])");

  /** Finds what is not plain text. The first alternative that matches counts. */
  private static final Pattern PART =
      Pattern.compile(
          """
          (?<ignored>
              # A block or a marker that is commented out, or a marker in a sentence.
              COMMENT -----BEGIN\\h(?<off>LABEL)----- (-?[^-])*+
                (?<=COMMENT) -----END\\h\\k<off>-----
            | COMMENT -----(BEGIN|END)\\hLABEL-----
            | \\b[A-Z]?[a-z]{1,20}[:,]?\\h["'`]? -----(BEGIN|END)\\hLABEL----- (?!\\s*M))
          | -----BEGIN\\h(?<label>LABEL)----- (?<headers>(\\s*+\\w[\\w-]*+:(-?[^-\\r\\n])*+)*+)
              (?<content>[^-]*+) (?<end>-----END\\h\\k<label>-----)?
          # What a damaged block leaves: part of a marker, its first Base64, or a name in DER.
          | -----(BEGIN|END) | -----B(E|EG|EGI)?\\h*$
          | (BEGIN|END)\\h[A-Z0-9\\h]{0,30}(CRL|CERTIFICATE|KEY|PKCS7)-
          | (^|(?<=-----)) \\h*+ M[A-I][A-Za-z0-9+/]{62}
          | \\x06\\x03U\\x04
          """
              .replace("COMMENT", "(^|(?<=-----))\\h{0,80}(\\#|;|//)[\\h\\#;/]{0,80}")
              .replace("LABEL", "[\\w\\h.\\#]{1,60}"),
          Pattern.COMMENTS | Pattern.MULTILINE);

  /** The decoder would skip other characters. */
  private static final Pattern BASE64 = Pattern.compile("\\s*+[A-Za-z0-9+/\\s]++[=\\s]*+");

  /** The length of an element that two zeros end, as in some PKCS #7 and PFX files. */
  private static final int INDEFINITE = 0x80;

  /**
   * One object of a file.
   *
   * @param label such as {@code CERTIFICATE}; empty for DER
   * @param headers lines such as {@code Proc-Type: 4,ENCRYPTED}
   * @param name names the block and its place in messages
   */
  @SuppressWarnings("ArrayRecordComponent") // Nobody changes or compares it.
  public record Block(String label, String headers, byte[] der, String name) {

    /** Returns the block in the strict form that every library reads. */
    public String text() {
      return "-----BEGIN %s-----%s\n%s\n-----END %1$s-----\n"
          .formatted(label, headers, Base64.getMimeEncoder().encodeToString(der));
    }
  }

  private final List<Block> blocks = new ArrayList<>();

  /** The visible characters since the last DER object. */
  private final StringBuilder text;

  private int line = 1;

  private Pem(int capacity) {
    text = new StringBuilder(capacity);
  }

  /**
   * Returns the blocks in the order of the file; none if it has only text.
   *
   * @throws IOException with the place and the cause, but never with content, which may be a key
   */
  public static List<Block> blocks(byte[] file) throws IOException {
    Pem pem = new Pem(beginsDer(file, 0) ? 0 : file.length);
    ByteBuffer in = ByteBuffer.wrap(file);
    while (in.hasRemaining()) {
      int at = in.position();
      if (file[at] == '0' && pem.isAfterSpaceOrMarker() && beginsDer(file, at)) {
        pem.cutText();
        pem.cutDer(file, in);
      } else {
        char next = (char) (in.get() & 0xff);
        if (INVISIBLE.indexOf(next) < 0) {
          pem.text.append(next);
        }
      }
    }
    pem.cutText();
    return pem.blocks;
  }

  private boolean isAfterSpaceOrMarker() {
    return text.isEmpty() || "\n\r\t -".indexOf(text.charAt(text.length() - 1)) >= 0;
  }

  private static boolean beginsDer(byte[] file, int at) {
    return DER.matcher(new String(file, at, Math.min(8, file.length - at), ISO_8859_1)).lookingAt();
  }

  private void cutDer(byte[] file, ByteBuffer in) throws IOException {
    int start = in.position();
    String name = "the DER object at byte " + start;
    try {
      int open = 0;
      do {
        int tag = in.get();
        int length = in.get() & 0xff;
        if (length == INDEFINITE) {
          open++;
        } else if (tag == 0) {
          open--;
        } else {
          if (length > INDEFINITE) {
            byte[] digits = new byte[length - INDEFINITE];
            in.get(digits);
            length = new BigInteger(1, digits).intValueExact();
          }
          in.position(Math.addExact(in.position(), length));
        }
      } while (open > 0);
    } catch (BufferUnderflowException | IllegalArgumentException | ArithmeticException beyondEnd) {
      throw new IOException(name + " is incomplete", beyondEnd);
    }
    int end = in.position();
    byte[] der = end - start == file.length ? file : Arrays.copyOfRange(file, start, end);
    blocks.add(new Block("", "", der, name));
  }

  private void cutText() throws IOException {
    int counted = 0;
    for (Matcher part = PART.matcher(text); part.find(); counted = part.start()) {
      countLines(counted, part.start());
      if (part.group("label") != null) {
        blocks.add(block(part));
      } else if (part.start("ignored") < 0) {
        throw new IOException(
            "line " + line + " belongs to a block without a valid -----BEGIN line");
      }
    }
    countLines(counted, text.length());
    text.setLength(0);
  }

  private void countLines(int from, int to) {
    line += (int) CharBuffer.wrap(text, from, to).chars().filter(next -> next == '\n').count();
  }

  private Block block(Matcher part) throws IOException {
    String label = part.group("label");
    String name = "the " + label + " block at line " + line;
    if (part.group("end") == null) {
      throw new IOException(name + " has no -----END " + label + "----- line");
    }
    // A view, because copies of a list of 20 MiB would fill a small heap.
    CharBuffer content = CharBuffer.wrap(text, part.start("content"), part.end("content"));
    if (content.chars().allMatch(Character::isWhitespace)) {
      throw new IOException(name + " is empty");
    }
    try {
      if (BASE64.matcher(content).matches()) {
        byte[] der = Base64.getMimeDecoder().decode(ISO_8859_1.encode(content)).array();
        return new Block(label, part.group("headers"), der, name);
      }
    } catch (IllegalArgumentException wrongLength) {
      // It is reported like a wrong character.
    }
    throw new IOException(name + " is not valid Base64");
  }
}
