package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Makes a chunk of a message's bytes without a copy: {@link MessageMarshaller} reads each message
 * into its own array, which never changes.
 */
final class ChunkInPlace extends ByteOutput {

  private Optional<Chunk> chunk = Optional.empty();

  private ChunkInPlace() {}

  static Chunk of(ByteString data) {
    ChunkInPlace place = new ChunkInPlace();
    try {
      UnsafeByteOperations.unsafeWriteTo(data, place);
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
    // Bytes from several arrays arrive in several parts and must be copied.
    return place.chunk.filter(it -> it.size() == data.size()).orElseGet(() -> copy(data));
  }

  private static Chunk copy(ByteString data) {
    return Chunk.of(data.toByteArray());
  }

  /** Called with bytes that never change. */
  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    chunk = Optional.of(Chunk.of(value, offset, length));
  }

  @Override
  public void write(byte value) {}

  @Override
  public void write(byte[] value, int offset, int length) {}

  @Override
  public void write(ByteBuffer value) {}

  @Override
  public void writeLazy(ByteBuffer value) {}
}
