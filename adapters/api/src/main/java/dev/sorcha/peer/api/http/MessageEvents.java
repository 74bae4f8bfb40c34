package dev.sorcha.peer.api.http;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Payload;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes one batch of messages as events, in the form that the reader has asked for.
 *
 * <p>An event {@code block} stands for a run of messages, each of which {@linkplain
 * OpenedMessage#continues continues} the one before it. It has the JSON of the first one, and these
 * raw bytes, with numbers in big-endian order:
 *
 * <pre>
 *   the envelope's identity (32 bytes)  the first one's index in the envelope (4 bytes)
 *   for each message: the length of its payload (4 bytes)  the payload
 * </pre>
 */
final class MessageEvents implements AutoCloseable {

  /** A large payload goes from the disk to the stream in parts. */
  private static final int PART_BYTES = 64 << 10;

  /**
   * The limit for the payloads of a block. Beyond it, one more line of JSON costs next to nothing.
   */
  private static final int MAX_BLOCK_BYTES = 64 << 10;

  record Form(boolean isRaw, boolean hasBlocks) {
    static Form of(Context ctx) {
      boolean isRaw = Parameter.flag(ctx, "raw");
      return new Form(isRaw, Parameter.flag(ctx, "blocks") && isRaw);
    }
  }

  private final Form form;
  private final OutputStream out;

  /** The messages that wait for the end of their run. Their payloads are in memory. */
  private final List<OpenedMessage> run = new ArrayList<>();

  private int runBytes;

  MessageEvents(Form form, OutputStream out) {
    this.form = form;
    this.out = out;
  }

  /** Writes a message, at the latest on {@link #close}. Its payload is read at once. */
  void write(OpenedMessage message) throws IOException {
    int size = message.content().payload().size();
    boolean fitsBlock = form.hasBlocks() && message.withheld().isEmpty() && size <= MAX_BLOCK_BYTES;
    if (!run.isEmpty()
        && !(fitsBlock && runBytes + size <= MAX_BLOCK_BYTES && message.continues(run.getLast()))) {
      writeRun();
    }
    if (fitsBlock) {
      run.add(message.loaded());
      runBytes += size;
    } else {
      writeAlone(message);
    }
  }

  /** Writes the messages that wait. The stream stays open. */
  @Override
  public void close() throws IOException {
    writeRun();
  }

  /** Empties the run first, so that closing does not repeat a write that has failed. */
  private void writeRun() throws IOException {
    List<OpenedMessage> messages = List.copyOf(run);
    int payloadBytes = runBytes;
    run.clear();
    runBytes = 0;
    if (messages.size() == 1) {
      writeAlone(messages.getFirst());
    } else if (!messages.isEmpty()) {
      writeBlock(messages, payloadBytes);
    }
  }

  private void writeBlock(List<OpenedMessage> messages, int payloadBytes) throws IOException {
    OpenedMessage first = messages.getFirst();
    ByteBuffer block =
        ByteBuffer.allocate(TxId.BYTES + Integer.BYTES * (1 + messages.size()) + payloadBytes)
            .put(first.entry().identity().toBytes())
            .putInt(first.index());
    for (OpenedMessage message : messages) {
      ByteString payload = message.content().payload().readAll();
      payload.copyTo(block.putInt(payload.size()));
    }
    writeHead("block", messages.getLast());
    writeRawJson(first, block.capacity());
    out.write(block.array());
    out.write(HttpDeliveries.END_OF_EVENT);
  }

  private void writeAlone(OpenedMessage message) throws IOException {
    writeHead(message.withheld().isPresent() ? "withheld" : "message", message);
    if (form.isRaw() && message.withheld().isEmpty()) {
      Payload payload = message.content().payload();
      writeRawJson(message, payload.size());
      for (int offset = 0; offset < payload.size(); offset += PART_BYTES) {
        payload.read(offset, PART_BYTES).writeTo(out);
      }
    } else {
      TopicJson.Message.write(message, out);
    }
    out.write(HttpDeliveries.END_OF_EVENT);
  }

  private void writeHead(String event, OpenedMessage last) throws IOException {
    writeText("id: " + last.row().sequence() + "\nevent: " + event + "\ndata: ");
  }

  private void writeRawJson(OpenedMessage message, int followingBytes) throws IOException {
    out.write(ApiJson.bytes(TopicJson.Message.withoutPayload(message)));
    writeText("\nbytes: " + followingBytes + "\n");
  }

  private void writeText(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
  }
}
