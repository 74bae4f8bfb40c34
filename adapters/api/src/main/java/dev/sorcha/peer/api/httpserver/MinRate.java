package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Ends a transfer that falls behind 64 KiB a second, because others wait for its place. The
 * listener's time-out ends one that stands still.
 */
public final class MinRate {

  private static final long NANOS_PER_BYTE = Duration.ofSeconds(1).toNanos() / (64 << 10);

  /** Includes the wait for memory. */
  private static final Duration GRACE = Duration.ofSeconds(20);

  private final LongSupplier nanos;
  private long dueNanos;

  public MinRate(LongSupplier nanos) {
    this.nanos = nanos;
    this.dueNanos = nanos.getAsLong() + GRACE.toNanos();
  }

  /** Watches the reads of arrays. */
  public InputStream of(InputStream from) {
    return new FilterInputStream(from) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = in.read(bytes, offset, length);
        onMoved(Math.max(0, read));
        return read;
      }
    };
  }

  /** Watches the writes of arrays. */
  public OutputStream of(OutputStream to) {
    return new FilterOutputStream(to) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        onMoved(length);
      }
    };
  }

  private void onMoved(int bytes) {
    dueNanos += bytes * NANOS_PER_BYTE;
    if (nanos.getAsLong() - dueNanos > 0) {
      throw new ApiException(
          ErrorCode.BAD_REQUEST, "the transfer is too slow (expected: 64 KiB a second or more)");
    }
  }
}
