package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.http.Operation.Query;
import dev.sorcha.peer.api.model.RejectionJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.schema.Schemas;
import java.util.List;

/** The part of {@link Operations} about subscribers that are held up, and their rejections. */
final class SubscriberOperations {

  static final List<Operation> ALL =
      List.of(
          Operation.of(
                  "reportFailure",
                  "POST /api/v1/subscribers/{name}/failures",
                  Right.READ,
                  "Report the error of a handler",
                  on -> on.subscribers::reportFailure)
              .forTopics()
              .takes(SubscriberJson.Failed.class)
              .answers(SubscriberJson.FailureNoted.class),
          Operation.of(
                  "reject",
                  "POST /api/v1/subscribers/{name}/rejections",
                  Right.READ,
                  "Keep an item that the subscriber cannot handle",
                  on -> on.rejections::reject)
              .forTopics()
              .with(
                  new Query(
                      "countExcess",
                      Schemas.schema("type", "boolean"),
                      "Only count it if its origin has used its share, or there is no room"),
                  new Query(
                      "expired",
                      Schemas.schema("type", "boolean"),
                      "Only count it as a message that has expired since it was sent"))
              .takes(RejectionJson.Reject.class)
              .answers(RejectionJson.Changed.class),
          Operation.of(
                  "listRejections",
                  "GET /api/v1/subscribers/{name}/rejections",
                  Right.READ,
                  "List what it has rejected",
                  on -> on.rejections::list)
              .forTopics()
              .with(
                  Query.number(
                      "after", 0, Long.MAX_VALUE, "The last position of the previous page"),
                  new Query(
                      "positions",
                      Schemas.schema("type", "boolean"),
                      "Add the positions of all rejections; needs the right to read everything"))
              .answers(RejectionJson.Page.class),
          Operation.of(
                  "retryRejections",
                  "POST /api/v1/subscribers/{name}/rejections/retry",
                  Right.OPERATE,
                  "Deliver rejected items again",
                  on -> on.rejections::retry)
              .takes(RejectionJson.Selection.class)
              .answers(RejectionJson.Changed.class),
          Operation.of(
                  "discardRejections",
                  "POST /api/v1/subscribers/{name}/rejections/discard",
                  Right.OPERATE,
                  "Delete rejected items",
                  on -> on.rejections::discard)
              .takes(RejectionJson.Discard.class)
              .answers(RejectionJson.Changed.class),
          Operation.of(
                  "extend",
                  "POST /api/v1/subscribers/{name}/extend",
                  Right.READ,
                  "Restart the timeout of a shared subscriber's deliveries",
                  on -> on.subscribers::extend)
              .forTopics()
              .takes(SubscriberJson.Extend.class)
              .answers(SubscriberJson.Extension.class),
          Operation.of(
                  "changeSubscriberTopics",
                  "POST /api/v1/subscribers/{name}/topics",
                  Right.READ,
                  "Change a subscriber's topics, and keep its cursor",
                  on -> on.subscribers::changeTopics)
              .forTopics()
              .takes(SubscriberJson.ChangeTopics.class)
              .answers(SubscriberJson.TopicsChanged.class),
          Operation.of(
                  "moveSubscriber",
                  "POST /api/v1/subscribers/{name}/move",
                  Right.OPERATE,
                  "Move a subscriber back or forward",
                  on -> on.subscribers::move)
              .takes(SubscriberJson.Move.class)
              .answers(SubscriberJson.Moved.class),
          Operation.of(
                  "skipItem",
                  "POST /api/v1/subscribers/{name}/skip",
                  Right.OPERATE,
                  "Reject the item that holds a subscriber up",
                  on -> on.subscribers::skip)
              .mayTake(SubscriberJson.Skip.class)
              .answers(SubscriberJson.Skipped.class));

  private SubscriberOperations() {}
}
