package dev.sorcha.peer.api.httpserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.api.service.ApiException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches whose requests state no length, as with chunked encoding. */
final class BatchBodyTest {

  private static final int LARGEST = BatchBody.MAX_BYTES - Integer.BYTES;

  /** Reads a body of this size, which begins with a transaction of this stated length. */
  private static List<byte[]> read(int bodyBytes, int length) throws IOException {
    byte[] body = ByteBuffer.allocate(bodyBytes).putInt(length).array();
    return BatchBody.read(new ByteArrayInputStream(body), -1);
  }

  @Test
  void bodyOfTheLargestSizeIsRead() throws IOException {
    assertThat(read(BatchBody.MAX_BYTES, LARGEST)).containsExactly(new byte[LARGEST]);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, LARGEST - 3, LARGEST, LARGEST + 1, Integer.MAX_VALUE})
  void oneMoreByteIsTooLargeWhateverTheFirstLengthSays(int length) {
    assertThatThrownBy(() -> read(BatchBody.MAX_BYTES + 1, length))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("<= 1048576 bytes");
  }

  @Test
  void lengthBeyondTheEndOfASmallBodyIsInvalid() {
    assertThatThrownBy(() -> read(10, Integer.MAX_VALUE))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("invalid length at byte 0");
  }
}
