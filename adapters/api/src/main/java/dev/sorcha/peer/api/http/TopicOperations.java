package dev.sorcha.peer.api.http;

import static dev.sorcha.peer.api.http.Operation.Query.number;
import static dev.sorcha.peer.api.http.Operation.Query.text;

import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.http.Operation.Query;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.api.model.ProblemJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.model.WaitJson;
import dev.sorcha.peer.api.schema.Content;
import dev.sorcha.peer.api.schema.Schemas;
import dev.sorcha.peer.api.service.admin.TopicWaits;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.api.service.reading.Window;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import io.javalin.http.Handler;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The part of {@link Operations} about topics. */
final class TopicOperations {

  static final Query WINDOW =
      number(
          "window",
          Window.MIN,
          Window.MAX,
          "Most items of an exclusive subscriber without acknowledgement");

  static final Query AUTO_WINDOW =
      flag("autoWindow", "Add the items that were acknowledged in the last second to the window");

  private static final Content PAYLOAD =
      new Content.Bytes(
          "The payload. A request header Sorcha-Header-NAME becomes the message's header NAME, and"
              + " Idempotency-Key makes a retry safe.");

  static final Content BULK_RESULTS = new Content.JsonLines(TopicJson.BulkResult.class);

  private static final Query IDEMPOTENCY_KEY =
      Query.header(
          "Idempotency-Key",
          "Up to 128 ASCII characters; a retry with the same key publishes nothing again");

  private static final Query TOPICS =
      text("topics", "Names or prefixes such as stock.*, separated by commas; by default all");

  private static final Query STRANGERS =
      flag("strangers", "Also messages of keys that were never allowed to publish them");

  private static final List<Query> SELECTION =
      List.of(
          text(
              "topics",
              "Names or prefixes such as stock.*, separated by commas; by default all. Add"
                  + " origin:NAME or origin:ID for each trusted origin, and key:valid for only keys"
                  + " that were valid on arrival"),
          STRANGERS,
          text(
              "accept",
              "Some of expired, late, retired, loss and markers, separated by commas; by default"
                  + " none"),
          Query.after("Cursor: the position of the last known message, or 0 for the oldest"),
          text(
              "afterId",
              "Full or short ID of the message at the cursor; another one there refuses it"),
          number("since", 0, Long.MAX_VALUE, "Begin at this time of arrival, in Unix milliseconds"),
          number("last", 1, StartPoint.Last.MAX, "Begin with this many of the newest messages"));

  static final List<Operation> ALL =
      List.of(
          Operation.of(
                  "publish",
                  "POST /api/v1/topics/{topic}/messages",
                  Right.SUBMIT,
                  "Publish the body as a message",
                  on -> on.publish::one)
              .forTopics()
              .with(Query.copyWait())
              .with(IDEMPOTENCY_KEY)
              .mayTake(PAYLOAD)
              .answers(202, TopicJson.Published.class)
              .answers(200, TopicJson.Published.class),
          Operation.of(
                  "publishExpiring",
                  "POST /api/v1/topics/{topic}/expiring",
                  Right.SUBMIT,
                  "Publish the body as a message with a deadline",
                  on -> on.publish::expiring)
              .forTopics()
              .with(
                  number(
                          "expiresAt",
                          MessageMarks.MIN_DEADLINE,
                          MessageMarks.MAX_DEADLINE,
                          "The deadline in Unix milliseconds, which a retry must repeat")
                      .required())
              .with(Query.copyWait())
              .with(IDEMPOTENCY_KEY)
              .mayTake(PAYLOAD)
              .answers(202, TopicJson.Published.class)
              .answers(200, TopicJson.Published.class),
          Operation.of(
                  "publishBatch",
                  "POST /api/v1/topics/{topic}/batch",
                  Right.SUBMIT,
                  "Publish several messages, all or none",
                  on -> on.publish::several)
              .forTopics()
              .with(Query.copyWait())
              .with(IDEMPOTENCY_KEY)
              .takes(TopicJson.NewMessages.class)
              .answers(202, TopicJson.Published.class)
              .answers(200, TopicJson.Published.class),
          Operation.of(
                  "publishBulk",
                  "POST /api/v1/messages",
                  Right.SUBMIT,
                  "Publish messages with several topics and keys",
                  on -> on.publish::bulk)
              .forTopics()
              .with(Query.copyWait())
              .takes(
                  new Content.Bytes(
                      "Topics, keys and messages in the binary format of"
                          + " design/client-protocol.md."))
              .answers(BULK_RESULTS),
          read("listTopics", "GET /api/v1/topics", "List topics", on -> on.topics::list)
              .with(
                  TOPICS,
                  text("after", "Cursor: the value of next in the previous page"),
                  number("limit", 1, TopicQuery.MAX_LIMIT, "Most topics"))
              .answers(TopicJson.TopicList.class),
          read(
                  "listWaits",
                  "GET /api/v1/topics/waiting",
                  "List the messages that wait for earlier ones",
                  on -> on.topics::waiting)
              .with(
                  TOPICS,
                  number("limit", 1, TopicWaits.MAX_LIMIT, "Most pairs of origin and topic"))
              .answers(WaitJson.WaitList.class),
          Operation.of(
                  "releaseMessages",
                  "POST /api/v1/topics/release",
                  Right.OPERATE,
                  "Deliver waiting messages without the earlier ones",
                  on -> on.topics::release)
              .takes(WaitJson.WaitSelection.class)
              .answers(WaitJson.ReleasedMessages.class),
          read("readMessages", "GET /api/v1/messages", "Read messages", on -> on.messages::page)
              .with(
                  selectionAnd(
                      number("limit", 1, StartPoint.Last.MAX, "Most messages"),
                      text(
                          "prefix",
                          "Only those whose ID or envelope begins with these 6 to 64 hex digits")))
              .answers(TopicJson.Page.class),
          read(
                  "searchMessages",
                  "GET /api/v1/messages/search",
                  "Find messages, newest first",
                  on -> on.messages::search)
              .with(
                  text(
                      "q",
                      "The start of an ID or of an envelope's hash, or text in a payload or"
                          + " header"),
                  TOPICS,
                  STRANGERS,
                  number(
                      "before",
                      0,
                      Long.MAX_VALUE,
                      "Cursor: the value of next in the previous page"),
                  number("limit", 1, StartPoint.Last.MAX, "Most messages"))
              .answers(PreviewJson.MessageMatches.class),
          read(
                  "streamMessages",
                  "GET /api/v1/messages/stream",
                  "Stream messages",
                  on -> on.messages::stream)
              .with(
                  selectionAnd(
                      text("subscriber", "Name under which the node keeps the cursor"),
                      flag("gaps", "Also report a gap at once, as an event of its own"),
                      flag(
                          "raw",
                          "Send payloads as bytes, in a format that extends server-sent events"),
                      flag("blocks", "With raw: send a run of similar messages as one event"),
                      flag("compact", "Has no effect; use blocks"),
                      flag(
                          "countExcess",
                          "Only count the messages that cannot be set aside within their origin's"
                              + " share"),
                      flag("shared", "Share them with other streams"),
                      number(
                          "prefetch",
                          1,
                          SharingTerms.MAX_PREFETCH,
                          "Most messages of a shared stream without acknowledgement"),
                      WINDOW,
                      AUTO_WINDOW,
                      number(
                          "ackSeconds",
                          1,
                          SharingTerms.MAX_ACK_SECONDS,
                          "Time for an acknowledgement on a shared stream")))
              .answers(
                  new Content.Events(
                      Map.of(
                          "message",
                          TopicJson.Message.class,
                          "withheld",
                          TopicJson.Message.class,
                          "gap",
                          GapJson.class,
                          "lagged",
                          ProblemJson.class,
                          "taken",
                          ProblemJson.class,
                          "moved",
                          ProblemJson.class,
                          "removed",
                          ProblemJson.class))));

  private TopicOperations() {}

  private static Operation read(
      String id, String route, String summary, Function<Handlers, Handler> handler) {
    return Operation.of(id, route, Right.READ, summary, handler).forTopics();
  }

  private static Query flag(String name, String meaning) {
    return new Query(name, Schemas.schema("type", "boolean"), meaning);
  }

  private static Query[] selectionAnd(Query... others) {
    return Stream.concat(SELECTION.stream(), Stream.of(others)).toArray(Query[]::new);
  }
}
