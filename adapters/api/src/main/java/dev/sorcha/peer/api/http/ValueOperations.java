package dev.sorcha.peer.api.http;

import static dev.sorcha.peer.api.http.Operation.Query.number;
import static dev.sorcha.peer.api.http.Operation.Query.text;

import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.http.Operation.Answer;
import dev.sorcha.peer.api.http.Operation.Query;
import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.api.schema.Schemas;
import java.util.List;
import java.util.Optional;

/** The part of {@link Operations} about tables of values. */
final class ValueOperations {

  private static final Query DRY_RUN =
      new Query(
          "dryRun",
          Schemas.schema("type", "boolean"),
          "Only count what would change; needs the right to read the topic");

  static final List<Operation> ALL =
      List.of(
          Operation.of(
                  "replaceValues",
                  "PUT /api/v1/values/{topic}",
                  Right.SUBMIT,
                  "Create or replace this node's table of values",
                  on -> on.values::replace)
              .forTopics()
              .with(DRY_RUN)
              .takes(ValueJson.Replacement.class)
              .answers(ValueJson.Written.class),
          Operation.of(
                  "getValues",
                  "GET /api/v1/values/{topic}",
                  Right.READ,
                  "Read a table of values, or wait for it to change",
                  on -> on.values::read)
              .forTopics()
              .with(
                  text("origin", "Name or ID of the node that writes it; by default this node"),
                  text("key", "Only this key"),
                  text("prefix", "Only a page of the keys that begin with this"),
                  text("from", "Only a page of the keys from this one on"),
                  number(
                      "limit", 1, ValueRoutes.MAX_PAGE_KEYS, "Only a page of at most so many keys"),
                  text("after", "Wait until the etag differs from this; none waits for the table"),
                  number(
                      "confirmedAt",
                      0,
                      Long.MAX_VALUE,
                      "With after: also stop waiting when confirmedAt differs from this"),
                  new Query(
                      "changes",
                      Schemas.schema("type", "boolean"),
                      "With after: only what has changed since, if the response has base"),
                  number("wait", 0, ValueRoutes.MAX_WAIT_SECONDS, "Longest wait in seconds"))
              .answers(ValueJson.Content.class)
              .answers(new Answer(304, Optional.empty())),
          Operation.of(
                  "updateValues",
                  "PATCH /api/v1/values/{topic}",
                  Right.SUBMIT,
                  "Set and delete keys of this node's table of values",
                  on -> on.values::update)
              .forTopics()
              .with(DRY_RUN)
              .takes(ValueJson.Change.class)
              .answers(ValueJson.Written.class),
          Operation.of(
                  "dropValues",
                  "DELETE /api/v1/values/{topic}",
                  Right.OPERATE,
                  "Drop this node's table of values at every site, or its copy of another",
                  on -> on.values::drop)
              .with(text("origin", "Name or ID of the node that writes it; by default this node"))
              .answers(ValueJson.Written.class),
          Operation.of(
                  "listValueTables",
                  "GET /api/v1/values",
                  Right.READ,
                  "List the tables of values",
                  on -> on.values::list)
              .forTopics()
              .with(text("after", "Cursor: the value of next in the previous page"))
              .answers(ValueJson.TableList.class));

  private ValueOperations() {}
}
