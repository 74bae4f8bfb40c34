package dev.sorcha.peer.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Writes the binary body of {@code POST /messages}, which {@code design/client-protocol.md}
 * describes.
 */
final class BulkEncoder {

  /** A bit in the count of headers. */
  private static final int HAS_DEADLINE = 0x8000;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private BulkEncoder() {}

  static byte[] encode(List<NodeCalls.Batch> batches) {
    BulkEncoder encoder = new BulkEncoder();
    batches.forEach(encoder::writeBatch);
    return encoder.out.toByteArray();
  }

  private void writeBatch(NodeCalls.Batch batch) {
    writeText(batch.topic());
    writeShort(batch.groups().size());
    for (NodeCalls.Group group : batch.groups()) {
      writeText(group.key());
      writeShort(group.messages().size());
      group.messages().forEach(this::writeMessage);
    }
  }

  private void writeMessage(OutgoingMessage message) {
    writeShort(message.headers().size() | (message.expiresAt().isPresent() ? HAS_DEADLINE : 0));
    message.expiresAt().map(Instant::toEpochMilli).ifPresent(this::writeLong);
    for (Map.Entry<String, String> header : message.headers().entrySet()) {
      writeText(header.getKey());
      writeText(header.getValue());
    }
    writeShort(message.bytes().length >>> Short.SIZE);
    writeShort(message.bytes().length);
    out.writeBytes(message.bytes());
  }

  private void writeText(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    writeShort(bytes.length);
    out.writeBytes(bytes);
  }

  private void writeLong(long value) {
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  private void writeShort(int value) {
    out.write(value >>> Byte.SIZE);
    out.write(value);
  }
}
