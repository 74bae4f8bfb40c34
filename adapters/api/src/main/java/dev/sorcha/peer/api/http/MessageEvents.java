package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.topics.envelope.Payload;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes one batch of messages as events, in the form that the reader has asked for. */
final class MessageEvents {

  /** A large payload goes from the disk to the stream in parts. */
  private static final int PART_BYTES = 64 << 10;

  record Form(boolean isRaw, boolean isCompact) {
    static Form of(Context ctx) {
      return new Form(Parameter.flag(ctx, "raw"), Parameter.flag(ctx, "compact"));
    }
  }

  private final OutputStream out;
  private final boolean isRaw;
  private final boolean isCompact;
  private @Nullable OpenedMessage previous;

  MessageEvents(Form form, OutputStream out) {
    this.out = out;
    this.isRaw = form.isRaw();
    this.isCompact = isRaw && form.isCompact();
  }

  void write(OpenedMessage message) throws IOException {
    if (message.withheld().isPresent()) {
      writeText("id: " + message.row().sequence() + "\nevent: withheld\ndata: ");
      TopicJson.Message.write(message, out);
    } else if (isCompact && previous != null && message.continues(previous)) {
      writeRaw("event: next\ndata: " + message.id().hex(), message);
    } else {
      writeText("id: " + message.row().sequence() + "\nevent: message\ndata: ");
      if (isRaw) {
        out.write(ApiJson.bytes(TopicJson.Message.withoutPayload(message)));
        writeRaw("", message);
      } else {
        TopicJson.Message.write(message, out);
      }
    }
    out.write(HttpDeliveries.END_OF_EVENT);
    previous = message.withheld().isEmpty() ? message : null;
  }

  private void writeRaw(String head, OpenedMessage message) throws IOException {
    Payload payload = message.content().payload();
    writeText(head + "\nbytes: " + payload.size() + "\n");
    for (int offset = 0; offset < payload.size(); offset += PART_BYTES) {
      payload.read(offset, PART_BYTES).writeTo(out);
    }
  }

  private void writeText(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
  }
}
