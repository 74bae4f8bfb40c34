package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.schema.Content;
import dev.sorcha.peer.api.schema.Schemas;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import io.javalin.http.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A route of the API, with its handler and its description for {@link OpenApi}.
 *
 * @param id name of the call in generated clients
 * @param right the right that a token needs
 * @param topicRights rights that are enough too, even for only some topics; the handler then checks
 *     which
 * @param handler selects the method that serves the route
 */
record Operation(
    String id,
    String method,
    String path,
    Right right,
    List<Right> topicRights,
    String summary,
    Function<Handlers, Handler> handler,
    List<Query> query,
    Optional<Body> body,
    List<Answer> answers) {

  /**
   * A parameter of the query, or a request header.
   *
   * @param schema its JSON Schema
   */
  record Query(
      String name,
      Map<String, Object> schema,
      String meaning,
      boolean isHeader,
      boolean isRequired) {

    Query(String name, Map<String, Object> schema, String meaning) {
      this(name, schema, meaning, false, false);
    }

    static Query header(String name, String meaning) {
      return new Query(name, Schemas.schema("type", "string"), meaning, true, false);
    }

    Query required() {
      return new Query(name, schema, meaning, isHeader, true);
    }

    static Query ask() {
      return oneOf("ask", List.of("true", "false"), "With false, do not ask the linked peers");
    }

    static Query[] copyWait() {
      return new Query[] {
        oneOf(
            "wait",
            List.of("custody", "strict"),
            "Answer once it has custody, or with strict once three nodes have it on disk"),
        number(
            "copies",
            2,
            CopyWait.CUSTODY,
            "Wait for this many nodes, this one included, and never settle for fewer"),
        number("seconds", 0, CopyWait.MAX_SECONDS, "Longest wait for them")
      };
    }

    /** The start of a reader of deliveries. */
    static Query after(String meaning) {
      return number(
          "after", 0, Long.MAX_VALUE, meaning + ". The word newest starts with the next one");
    }

    static Query number(String name, long min, long max, String meaning) {
      Map<String, Object> schema = Schemas.schema("type", "integer", "minimum", min);
      schema.put("format", max > Integer.MAX_VALUE ? "int64" : "int32");
      // Tools that read JSON numbers as doubles would round the largest long out of its range.
      if (max < Long.MAX_VALUE) {
        schema.put("maximum", max);
      }
      return new Query(name, schema, meaning);
    }

    static Query text(String name, String meaning) {
      return new Query(name, Schemas.schema("type", "string"), meaning);
    }

    static Query oneOf(String name, List<String> words, String meaning) {
      return new Query(name, Schemas.schema("type", "string", "enum", words), meaning);
    }
  }

  /**
   * The body of a request.
   *
   * @param isRequired whether a request without one is refused
   */
  record Body(Content content, boolean isRequired) {}

  /**
   * A possible response.
   *
   * @param content empty if the answer has none
   */
  record Answer(int status, Optional<Content> content) {}

  /**
   * @param route method and path
   */
  static Operation of(
      String id, String route, Right right, String summary, Function<Handlers, Handler> handler) {
    String[] parts = route.split(" ", 2);
    return new Operation(
        id,
        parts[0],
        parts[1],
        right,
        List.of(),
        summary,
        handler,
        List.of(),
        Optional.empty(),
        List.of());
  }

  Operation forTopics() {
    return forTopics(right);
  }

  Operation forTopics(Right... enough) {
    return new Operation(
        id, method, path, right, List.of(enough), summary, handler, query, body, answers);
  }

  Operation with(Query... parameters) {
    return new Operation(
        id,
        method,
        path,
        right,
        topicRights,
        summary,
        handler,
        Stream.concat(query.stream(), Stream.of(parameters)).toList(),
        body,
        answers);
  }

  private Operation takes(Body taken) {
    return new Operation(
        id, method, path, right, topicRights, summary, handler, query, Optional.of(taken), answers);
  }

  Operation takes(Content content) {
    return takes(new Body(content, true));
  }

  Operation takes(Class<?> document) {
    return takes(new Content.Json(document));
  }

  Operation mayTake(Class<?> document) {
    return takes(new Body(new Content.Json(document), false));
  }

  Operation mayTake(Content content) {
    return takes(new Body(content, false));
  }

  Operation answers(int status, Class<?> document) {
    return answers(new Answer(status, Optional.of(new Content.Json(document))));
  }

  Operation answers(Class<?> document) {
    return answers(200, document);
  }

  Operation answers(Content content) {
    return answers(new Answer(200, Optional.of(content)));
  }

  Operation answers(Answer answer) {
    List<Answer> more = new ArrayList<>(answers);
    more.add(answer);
    return new Operation(
        id, method, path, right, topicRights, summary, handler, query, body, List.copyOf(more));
  }
}
