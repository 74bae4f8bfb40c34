package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the transactions of a batch straight from its request. One array for the whole body would
 * be a humongous object for G1, each of which can start a collection.
 */
public final class BatchBody {

  /** Most transactions in a batch. */
  public static final int MAX = 1_024;

  /** Largest batch. */
  public static final int MAX_BYTES = 1 << 20;

  private BatchBody() {}

  /**
   * Returns the bytes of each transaction.
   *
   * @param declaredBytes the length that the request states; negative if it states none
   * @throws ApiException if the body is empty, malformed or too large
   */
  public static List<byte[]> read(InputStream request, long declaredBytes) throws IOException {
    if (declaredBytes > MAX_BYTES) {
      throw tooManyBytes();
    }
    InputStream in = new BufferedInputStream(request);
    List<byte[]> bodies = new ArrayList<>();
    int at = 0;
    for (byte[] head = in.readNBytes(Integer.BYTES);
        head.length > 0;
        head = in.readNBytes(Integer.BYTES)) {
      int length = head.length < Integer.BYTES ? -1 : ByteBuffer.wrap(head).getInt();
      int room = MAX_BYTES - at - head.length;
      // A refusal reads the rest of the body, so that its sender gets to see the response.
      boolean isRefused = length < 0 || length > room || bodies.size() == MAX;
      byte[] body = in.readNBytes(isRefused ? Math.max(0, room + 1) : length);
      if (body.length > room) {
        throw tooManyBytes();
      }
      if (length < 0 || body.length < length) {
        throw new ApiException(
            ErrorCode.BAD_REQUEST,
            "body: invalid length at byte "
                + at
                + " (expected: 4 bytes, big-endian, then as many bytes; nothing was submitted)");
      }
      if (isRefused) {
        throw new ApiException(ErrorCode.TOO_LARGE, "body (expected: <= " + MAX + " transactions)");
      }
      bodies.add(body);
      at += head.length + length;
    }
    if (bodies.isEmpty()) {
      throw new ApiException(ErrorCode.EMPTY, "the batch is empty");
    }
    return bodies;
  }

  private static ApiException tooManyBytes() {
    return new ApiException(ErrorCode.TOO_LARGE, "body (expected: <= " + MAX_BYTES + " bytes)");
  }
}
