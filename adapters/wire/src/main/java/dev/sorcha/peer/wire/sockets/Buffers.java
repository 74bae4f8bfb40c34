package dev.sorcha.peer.wire.sockets;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.internal.PlatformDependent;

/**
 * Allocates the buffers of connections: small ones from a pool, larger ones from the C library,
 * which gets each of them back at its release.
 *
 * <p>Rationale: one part of an incomplete message keeps a whole chunk of a pool. With slow peers
 * and applications, a pool for all sizes took twice the memory of its buffers: 100 MB for 50.
 */
public final class Buffers extends AbstractByteBufAllocator {

  /** Largest pooled buffer. Filling a larger one takes longer than allocating it. */
  static final int POOLED_BYTES = 8 << 10;

  /**
   * Largest outgoing message outside the heap, twice a chunk of a large body. A larger one may wait
   * long for a slow reader, and the heap has room for the limits of such messages anyway.
   */
  static final int DIRECT_BYTES = 128 << 10;

  /** Chunks of the pool have 16 pages, 128 KiB. */
  private static final int CHUNK_ORDER = 4;

  /** gRPC's own choice for a pool of all sizes: chunks of 2 MiB. */
  private static final int LARGE_CHUNK_ORDER = 8;

  /**
   * The allocator of this process. Without native access, as in some programs that embed a node,
   * the release of an unpooled buffer stops all threads; all sizes are then pooled.
   */
  public static final ByteBufAllocator SHARED =
      PlatformDependent.class.getModule().isNativeAccessEnabled()
          ? new Buffers(pool(CHUNK_ORDER), new UnpooledByteBufAllocator(true))
          : pool(LARGE_CHUNK_ORDER);

  private final ByteBufAllocator small;
  private final ByteBufAllocator large;

  Buffers(ByteBufAllocator small, ByteBufAllocator large) {
    super(true);
    this.small = small;
    this.large = large;
  }

  private static ByteBufAllocator pool(int chunkOrder) {
    return new PooledByteBufAllocator(
        true,
        0,
        PooledByteBufAllocator.defaultNumDirectArena(),
        PooledByteBufAllocator.defaultPageSize(),
        chunkOrder,
        PooledByteBufAllocator.defaultSmallCacheSize(),
        PooledByteBufAllocator.defaultNormalCacheSize(),
        PooledByteBufAllocator.defaultUseCacheForAllThreads());
  }

  /** gRPC frames its messages in these. Sockets and TLS ask for direct buffers by name. */
  @Override
  public ByteBuf buffer(int initialCapacity, int maxCapacity) {
    return initialCapacity > DIRECT_BYTES
        ? heapBuffer(initialCapacity, maxCapacity)
        : directBuffer(initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return (initialCapacity <= POOLED_BYTES ? small : large)
        .directBuffer(initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return large.heapBuffer(initialCapacity, maxCapacity);
  }

  /** Tells Netty that direct buffers are cheap, so that it keeps none of its own per thread. */
  @Override
  public boolean isDirectBufferPooled() {
    return true;
  }
}
