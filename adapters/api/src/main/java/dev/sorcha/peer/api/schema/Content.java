package dev.sorcha.peer.api.schema;

import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.ApiJson;
import java.util.Map;

/** What the body of a request or response contains. A document is given as its record. */
public sealed interface Content {

  /** Returns the media type. */
  default String type() {
    return ApiJson.TYPE;
  }

  /** One JSON document. */
  record Json(Class<?> document) implements Content {}

  /** A JSON array of documents. */
  record JsonArray(Class<?> item) implements Content {}

  /** One JSON document per line. */
  record JsonLines(Class<?> line) implements Content {
    @Override
    public String type() {
      return "application/jsonl";
    }
  }

  /**
   * Server-sent events.
   *
   * @param data the document in {@code data}, by the name of the event
   */
  record Events(Map<String, Class<?>> data) implements Content {
    @Override
    public String type() {
      return HttpListener.EVENTS_TYPE;
    }
  }

  /** Raw bytes, with a description of their format. */
  record Bytes(String description) implements Content {
    @Override
    public String type() {
      return HttpListener.BYTES_TYPE;
    }
  }
}
