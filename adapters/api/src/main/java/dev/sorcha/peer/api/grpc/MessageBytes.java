package dev.sorcha.peer.api.grpc;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Takes the array out of a message's bytes: a copy would double the memory of a submission. */
final class MessageBytes extends ByteOutput {

  private final int size;
  private byte[] bytes = {};
  private int filled;

  private MessageBytes(int size) {
    this.size = size;
  }

  /** Returns the bytes. The message shares the array, so it must not be written to. */
  static byte[] of(ByteString from) {
    MessageBytes out = new MessageBytes(from.size());
    try {
      UnsafeByteOperations.unsafeWriteTo(from, out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.bytes;
  }

  @Override
  public void writeLazy(byte[] value, int offset, int length) {
    if (offset == 0 && length == size && value.length == size) {
      bytes = value;
    } else {
      write(value, offset, length);
    }
  }

  @Override
  public void write(byte[] value, int offset, int length) {
    write(ByteBuffer.wrap(value, offset, length));
  }

  @Override
  public void write(byte value) {
    write(new byte[] {value}, 0, 1);
  }

  @Override
  public void writeLazy(ByteBuffer value) {
    write(value);
  }

  @Override
  public void write(ByteBuffer value) {
    if (bytes.length < size) {
      bytes = new byte[size];
    }
    int length = value.remaining();
    value.get(bytes, filled, length);
    filled += length;
  }
}
