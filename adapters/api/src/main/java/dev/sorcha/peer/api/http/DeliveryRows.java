package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.core.boundary.Frame;
import io.javalin.http.Context;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Turns a batch of delivered transactions into JSON, with their bodies if these were asked for. */
final class DeliveryRows {

  private final DeliveryReader reader;
  private final MessageReader messages;
  private final List<Delivered> rows;
  private final BodyPrefetcher bodies;
  private final int bodyBytes;

  /**
   * @param bodyBytes the result of {@link #bodyBytes}
   */
  DeliveryRows(Services services, List<Delivered> rows, int bodyBytes) {
    this.reader = services.reader();
    this.messages = services.messages();
    this.rows = rows;
    this.bodies = new BodyPrefetcher(reader, rows);
    this.bodyBytes = bodyBytes;
  }

  /** Returns how much of each body a request asks for; 0 for none. */
  static int bodyBytes(Context ctx) {
    int max = Parameter.number(ctx, "bodyBytes", Frame.MAX_WHOLE, 1, Frame.MAX_WHOLE);
    return Parameter.flag(ctx, "bodies") || ctx.queryParam("bodyBytes") != null ? max : 0;
  }

  /**
   * @param index of the row; never lower than before
   * @param deliveries see {@link Feed#deliveries}
   */
  DeliveryJson.Row get(int index, int deliveries) {
    Delivered row = rows.get(index);
    return DeliveryJson.Row.of(row, deliveries, messages.isEnvelope(row), body(index));
  }

  /** Whether a row lacks the body that was asked for. */
  boolean lacksBody(DeliveryJson.Row row) {
    return bodyBytes > 0 && row.text() == null && row.data() == null;
  }

  private Optional<byte[]> body(int index) {
    Delivered row = rows.get(index);
    if (bodyBytes == 0) {
      return Optional.empty();
    }
    return row.sizeBytes() > Frame.MAX_WHOLE
        ? reader.storedParts(row.id()).map(parts -> parts.first(bodyBytes))
        : bodies
            .of(index)
            .map(body -> Arrays.copyOf(body.bytes(), Math.min(bodyBytes, body.size())));
  }
}
