package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Gzip compression of content from 1 KiB on, used only if it saves a tenth. */
public final class Gzip {

  private static final int MIN_BYTES = 1 << 10;
  private static final int SAMPLE_BYTES = 4 << 10;

  private static final Pattern NOT_ACCEPTABLE = Pattern.compile("q\\s*=\\s*0(\\.0{0,3})?");

  private Gzip() {}

  public static boolean isWorthTrying(int bytes) {
    return bytes >= MIN_BYTES;
  }

  /**
   * Whether a message is likely to shrink by a tenth, judged by its first {@value #SAMPLE_BYTES}
   * bytes. gRPC must know this before it compresses.
   */
  public static boolean isWorthIt(ByteString message) {
    return isWorthIt(message, GzipSections.ONE);
  }

  /** The sample is compressed in the same sections, or the decision would reveal what they hide. */
  static boolean isWorthIt(ByteString message, GzipSections sections) {
    if (!isWorthTrying(message.size())) {
      return false;
    }
    byte[] sample = message.substring(0, Math.min(message.size(), SAMPLE_BYTES)).toByteArray();
    Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    try {
      byte[] into = new byte[sample.length];
      int size = 0;
      int from = 0;
      for (int start : sections.starts()) {
        if (start >= sample.length) {
          break;
        }
        deflater.setInput(sample, from, start - from);
        size += deflater.deflate(into, size, into.length - size, Deflater.FULL_FLUSH);
        if (size == into.length) {
          return false;
        }
        from = start;
      }
      deflater.setInput(sample, from, sample.length - from);
      deflater.finish();
      size += deflater.deflate(into, size, into.length - size);
      return deflater.finished() && saves(sample.length, size);
    } finally {
      deflater.end();
    }
  }

  public static boolean saves(int before, int after) {
    return after < before && after <= before - before / 10;
  }

  public static byte[] compressed(byte[] bytes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length / 2);
    try (GZIPOutputStream gzip = new GZIPOutputStream(out, 8 << 10)) {
      gzip.write(bytes);
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return out.toByteArray();
  }

  /** Whether this node can decode content with this {@code Content-Encoding} header. */
  public static boolean isKnown(String encoding) {
    return switch (encoding.strip().toLowerCase(Locale.ROOT)) {
      case "", "identity", "gzip", "x-gzip" -> true;
      default -> false;
    };
  }

  /** Whether an {@code Accept-Encoding} header accepts gzip, by name or by {@code *}. */
  public static boolean isAccepted(String header) {
    boolean any = false;
    for (String entry : header.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] parts = entry.split(";", 2);
      String name = parts[0].strip();
      boolean taken = parts.length == 1 || !NOT_ACCEPTABLE.matcher(parts[1].strip()).matches();
      if (name.equals("gzip") || name.equals("x-gzip")) {
        return taken;
      }
      any |= name.equals("*") && taken;
    }
    return any;
  }

  /**
   * Decodes content. Memory grows only with the output, and inflating stops one byte above the
   * limit (threat A5).
   *
   * @param encoding the header's value, for which {@link #isKnown} is true
   */
  public static byte[] decoded(byte[] content, String encoding, int maxBytes)
      throws MalformedMessageException {
    if (encoding.isEmpty() || encoding.equalsIgnoreCase("identity")) {
      return content;
    }
    if (!isKnown(encoding)) {
      throw new MalformedMessageException(
          "content-encoding: '" + encoding + "' (expected: gzip, or none)");
    }
    try (GzipStream gzip = new GzipStream(new ByteArrayInputStream(content))) {
      byte[] inflated = gzip.readNBytes(maxBytes + 1);
      if (inflated.length > maxBytes) {
        throw new MalformedMessageException(
            "content: inflates to more than " + maxBytes + " bytes");
      }
      return inflated;
    } catch (IOException bad) {
      throw new MalformedMessageException("content: invalid gzip: " + ErrorText.oneLine(bad));
    }
  }
}
