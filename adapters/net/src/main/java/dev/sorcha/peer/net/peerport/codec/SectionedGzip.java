package dev.sorcha.peer.net.peerport.codec;

import io.grpc.Codec;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes ordinary gzip, but forgets all earlier bytes at the start of each of the {@link
 * GzipSections}. The size of a section therefore depends only on its own content.
 */
public final class SectionedGzip extends GZIPOutputStream {

  /** gRPC passes nothing but the bytes to a compressor, which it calls on the sending thread. */
  private static final ScopedValue<GzipSections> SENDING = ScopedValue.newInstance();

  /** Compresses messages of gRPC. */
  public static final CompressorRegistry FOR_MESSAGES = registry();

  private final List<Integer> starts;
  private int next;
  private int written;

  SectionedGzip(OutputStream out, GzipSections sections) throws IOException {
    super(out);
    this.starts = sections.starts();
  }

  /** Runs the sending of a message of gRPC that has these sections. */
  public static void sendWith(GzipSections sections, Runnable send) {
    ScopedValue.where(SENDING, sections).run(send);
  }

  private static CompressorRegistry registry() {
    CompressorRegistry registry = CompressorRegistry.newEmptyInstance();
    registry.register(Codec.Identity.NONE);
    registry.register(
        new Compressor() {
          @Override
          public String getMessageEncoding() {
            return "gzip";
          }

          @Override
          public OutputStream compress(OutputStream out) throws IOException {
            return new SectionedGzip(out, SENDING.orElse(GzipSections.ONE));
          }
        });
    return registry;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    int done = 0;
    while (next < starts.size() && starts.get(next) < written + length) {
      int end = starts.get(next++) - written;
      super.write(bytes, offset + done, end - done);
      done = end;
      endSection();
    }
    super.write(bytes, offset + done, length - done);
    written += length;
  }

  private void endSection() throws IOException {
    int size;
    do {
      size = def.deflate(buf, 0, buf.length, Deflater.FULL_FLUSH);
      out.write(buf, 0, size);
    } while (size == buf.length);
  }
}
