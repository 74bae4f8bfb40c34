package dev.sorcha.peer.wire.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.Test;

final class BuffersTest {

  private final PooledByteBufAllocator small = new PooledByteBufAllocator(true);
  private final UnpooledByteBufAllocator large = new UnpooledByteBufAllocator(true);
  private final Buffers buffers = new Buffers(small, large);

  @Test
  void largeBufferReturnsItsMemoryAtItsRelease() {
    ByteBuf buffer = buffers.buffer(Buffers.POOLED_BYTES + 1);
    assertThat(large.metric().usedDirectMemory()).isEqualTo(Buffers.POOLED_BYTES + 1);

    buffer.release();

    assertThat(large.metric().usedDirectMemory()).isZero();
    assertThat(small.metric().usedDirectMemory()).isZero();
  }

  @Test
  void largeMessageIsInTheHeap() {
    ByteBuf buffer = buffers.buffer(1 << 20, 1 << 20);

    assertThat(large.metric().usedHeapMemory()).isEqualTo(1 << 20);
    assertThat(large.metric().usedDirectMemory()).isZero();
    buffer.release();
  }

  @Test
  void smallBufferComesFromThePool() {
    ByteBuf buffer = buffers.buffer(Buffers.POOLED_BYTES);

    assertThat(small.metric().usedDirectMemory()).isPositive();
    assertThat(large.metric().usedDirectMemory()).isZero();
    buffer.release();
  }

  @Test
  void sharedBufferGrowsBeyondAChunk() {
    ByteBuf buffer = Buffers.SHARED.buffer(4).writeInt(7).writeZero(1 << 20);

    assertThat(Buffers.SHARED).isInstanceOf(Buffers.class);
    assertThat(buffer.readInt()).isEqualTo(7);
    assertThat(buffer.release()).isTrue();
  }
}
