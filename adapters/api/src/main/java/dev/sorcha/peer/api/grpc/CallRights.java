package dev.sorcha.peer.api.grpc;

import static dev.sorcha.peer.api.auth.Right.OPERATE;
import static dev.sorcha.peer.api.auth.Right.READ;
import static dev.sorcha.peer.api.auth.Right.SUBMIT;

import dev.sorcha.peer.api.auth.Right;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The right that each gRPC call needs. A call that is not listed needs {@link Right#OPERATE}. */
public final class CallRights {

  /** Calls of {@code NodeService}. */
  public static final Map<String, Right> CALLS =
      table(
          Map.of(
              READ,
              List.of(
                  "Get",
                  "SubscribeMessages",
                  "ListTopics",
                  "RejectMessage",
                  "GetParts",
                  "GetStatus",
                  "Subscribe",
                  "SubscribeBatches",
                  "Acknowledge",
                  "Release",
                  "Extend",
                  "ResumeSubscriber",
                  "ChangeSubscriberTopics",
                  "ReportFailure",
                  "ListSubscribers",
                  "ListQueue",
                  "ListDeadLetters",
                  "GetNode",
                  "ListPeers"),
              SUBMIT,
              List.of(
                  "Submit",
                  "SubmitParts",
                  "SubmitStream",
                  "SubmitBatches",
                  "Publish",
                  "PublishStream",
                  "Judge"),
              OPERATE,
              List.of(
                  "RemoveSubscriber",
                  "RetryDeadLetters",
                  "DiscardDeadLetters",
                  "Drain",
                  "RefreshPeers",
                  "RemovePeer")));

  /** Calls for which the right for some topics is enough. Their handlers check which. */
  private static final Set<String> OF_TOPICS =
      Set.of(
          "Get",
          "GetParts",
          "Publish",
          "PublishStream",
          "SubscribeMessages",
          "ListTopics",
          "RejectMessage",
          "Acknowledge",
          "Release",
          "Extend",
          "ResumeSubscriber",
          "ChangeSubscriberTopics",
          "ReportFailure");

  private CallRights() {}

  private static Map<String, Right> table(Map<Right, List<String>> byRight) {
    Map<String, Right> table = new HashMap<>();
    byRight.forEach((right, names) -> names.forEach(name -> table.put(name, right)));
    return Map.copyOf(table);
  }

  /**
   * Returns the right that a call needs.
   *
   * @param call name of the method in {@code node_api.proto}
   */
  public static Right ofCall(@Nullable String call) {
    return call == null ? OPERATE : CALLS.getOrDefault(call, OPERATE);
  }

  /** Returns the right that is enough for a call even if a token has it for only some topics. */
  static Optional<Right> topicRightOf(String call) {
    return call.equals("GetStatus")
        ? Optional.of(SUBMIT)
        : Optional.of(call).filter(OF_TOPICS::contains).map(CallRights::ofCall);
  }
}
