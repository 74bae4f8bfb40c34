package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.model.Chunk;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ChunkInPlaceTest {

  private final byte[] message = new byte[1_000];

  ChunkInPlaceTest() {
    new Random(1).nextBytes(message);
  }

  @Test
  void chunkSharesTheArrayOfItsMessage() {
    ByteString data = UnsafeByteOperations.unsafeWrap(message, 100, 800);
    Chunk chunk = ChunkInPlace.of(data);
    assertThat(chunk).isEqualTo(Chunk.of(Arrays.copyOfRange(message, 100, 900)));
    assertThat(chunk.toBytes()).isEqualTo(data.toByteArray());
    assertThat(chunk.buffer().array()).isSameAs(message);
  }

  /** Longer pieces than 128 bytes are concatenated without a copy. */
  @Test
  void copiesBytesFromSeveralArrays() {
    ByteString data =
        ByteString.copyFrom(message, 0, 500).concat(ByteString.copyFrom(message, 500, 500));
    assertThat(ChunkInPlace.of(data)).isEqualTo(Chunk.of(message));
  }
}
