package dev.sorcha.peer.net.peerport.codec;

import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Inflates gzip, which may consist of several members. The JDK's class calls itself again for each
 * empty one, so that 1 MiB of them would exhaust the stack (threat A5).
 */
public final class GzipStream extends GZIPInputStream {

  /** More empty members in a row than any compressor writes. A guess. */
  private static final int MAX_EMPTY = 16;

  private int empty;

  GzipStream(InputStream compressed) throws IOException {
    super(compressed);
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    if (empty > MAX_EMPTY) {
      throw new ZipException("more than " + MAX_EMPTY + " empty members in a row");
    }
    empty++;
    try {
      return super.read(into, from, length);
    } finally {
      empty--;
    }
  }

  /** Inflates messages of gRPC. */
  public static final DecompressorRegistry FOR_MESSAGES =
      DecompressorRegistry.emptyInstance()
          .with(
              new Decompressor() {
                @Override
                public String getMessageEncoding() {
                  return "gzip";
                }

                @Override
                public InputStream decompress(InputStream message) throws IOException {
                  return new GzipStream(message);
                }
              },
              true)
          .with(Codec.Identity.NONE, false);
}
