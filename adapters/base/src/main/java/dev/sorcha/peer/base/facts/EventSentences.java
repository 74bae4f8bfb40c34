package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.Wording;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says in a sentence what an event means. Sentences are made from the stored fields when they are
 * read, so they use today's names.
 */
public final class EventSentences {

  /** {@code {field}}, or {@code {field:format}}. A format that is no keyword is a noun to count. */
  private static final Pattern FIELD = Pattern.compile("\\{([a-z-]+)(?::([a-z ]+))?}");

  private EventSentences() {}

  /** Returns untrusted text, which is empty for an unknown code. */
  public static String of(String code, Map<String, String> fields, PeerNames names) {
    String sentence =
        FIELD
            .matcher(template(code, fields))
            .replaceAll(field -> Matcher.quoteReplacement(value(field, fields, names)));
    if (sentence.isEmpty()) {
      return sentence;
    }
    String detail = Wording.of(fields.getOrDefault("reason", ""));
    String reason = code.equals("refused-by-peer") ? Wording.ofRefusal(detail) : detail;
    String whole = reason.isEmpty() ? sentence : sentence + ": " + reason;
    return whole.endsWith(".") ? whole : whole + ".";
  }

  private static String template(String code, Map<String, String> fields) {
    return switch (code) {
      case "node-started" -> "This node started with version {version}";
      case "node-stopping" -> "This node is stopping";
      case "state-changed" -> "This node is now {to:word}";
      case "finding-raised" -> "{code:finding}: {cause}";
      case "finding-cleared" -> "No longer reported: {code:finding}";
      case "action" -> "An operator ran {what}: {target}";
      case "events-alike" -> "The node left out {more:more event} of the type {code}";
      case "peer-up" -> "Connected to {peer}";
      case "peer-down" -> "Disconnected from {peer}";
      case "rung-chosen" -> "This node reaches {peer} at {address} by {rung:transport}";
      case "dial-failed" -> "Could not connect to {address}";
      case "check-failed" -> "{peer} has failed {failures:check} in a row";
      case "breaker-opened" -> "Stopped dialling {peer} for a while after {failures:failure}";
      case "breaker-closed" -> "Dialling {peer} again";
      case "bootstrap-silent" -> "No bootstrap node answers; the next try is in {next-try:time}";
      case "peers-discovered" -> "Learned of {added:new peer} from {peer}";
      case "discovery-round" -> "Discovery found {added:new peer}, so this node knows {known}";
      case "peer-verified" -> "{peer} answers at {address}";
      case "peer-removed" -> "This node forgot {peer}";
      case "peer-suspected" -> "{peer} has been silent for {silent-for:time}";
      case "peer-refused" -> "This node refused {peer}";
      case "refused-by-peer" -> "{peer} refused this node";
      case "member-removed" ->
          Removal.successorIn(fields.getOrDefault("reason", "")).isPresent()
              ? "The authority retired the former key of {name}"
              : "The authority removed {name} from the network";
      case "removed-from-network" -> "The authority removed this node from the network";
      case "partition-suspected" -> "The network may be split: {signs}";
      case "partition-over" -> "The signs of a split ended after {lasted:time}";
      case "address-changed" -> "This node's address is now {address}";
      case "reachability-changed" -> "This node's address counts as {verdict:word}";
      case "limit-reached" -> "{peer} reached the limit {limit} of {most}";
      case "peer-offended" -> "{peer} broke the protocol, and now has the score {score}";
      case "score-changed" -> "{peer} now has the score {score}";
      case "peer-banned" -> "This node banned {peer} for {for:time}";
      case "peer-banned-by-operator" -> "An operator banned {peer} for {for:time}";
      case "peer-unbanned" -> "The ban of {peer} has ended";
      default -> ofTransactions(code, fields);
    };
  }

  private static String ofTransactions(String code, Map<String, String> fields) {
    return switch (code) {
      case "transactions" ->
          "Transactions in ten seconds: {accepted} submitted, {in-custody} confirmed and"
              + " {learned} received";
      case "transfer-begun" -> "Began to fetch {tx}, which has {bytes:byte}";
      case "transfer-moved" -> "Fetching {tx} from other peers than {peer}";
      case "transfer-ended" -> "Fetched {tx} via {sources:peer} in {took:time}";
      case "transfer-failed" -> "Could not fetch {tx}";
      case "attempt-failed" -> "{tx} is not confirmed yet, and is sent again in {next-in:time}";
      case "dead-letter" -> "{tx} became a dead letter after {attempts:attempt}";
      case "dead-letters-full" -> "There is no room for more than {kept:dead letter}";
      case "dead-letter-retried" -> "The dead letter {tx} is back in the outbox";
      case "dead-letter-discarded" -> "The dead letter {tx} was discarded";
      case "subscriber-suspended" ->
          "The subscriber {subscriber} is suspended, because it may have missed transactions";
      case "storage-damaged" -> "Found damage in {transactions:stored transaction}";
      case "storage-repaired" -> "Repaired {transactions:transaction}, with {left} still damaged";
      case "storage-failed" -> "Could not store {tx}";
      case "draining" ->
          "This node stops within {at-most:time}, and has {waiting:transaction} in its outbox";
      case "drained" -> "The drain ended with {waiting:transaction} in the outbox";
      case "transactions-lost" -> "No peer can supply {count:transaction} that {peer} had";
      case "transactions-possibly-lost" -> "This node may have missed transactions that {peer} had";
      case "transaction-too-large" ->
          "This node does not fetch {tx}, which has {bytes:byte}, because its limit is {limit}";
      case "reconciled" ->
          "Compared transactions with {peer}: this node lacked {lacking}, and the peer {told}";
      case "order-read" -> "The log of {peer} lists {lacking:transaction} that this node lacked";
      case "history-begun" -> "Began to catch up via {peer}";
      case "history-ended" ->
          ("true".equals(fields.get("complete")) ? "Caught up" : "Stopped catching up")
              + " via {peer} after {transactions:transaction} in {took:time}";
      default -> "";
    };
  }

  private static String value(MatchResult field, Map<String, String> fields, PeerNames names) {
    String value = fields.getOrDefault(field.group(1), "?");
    return switch (field.group(2)) {
      case null -> PeerId.named(value).map(names::label).orElseGet(() -> Wording.of(value));
      case "word" -> Wording.constant(value);
      case "time" -> time(value);
      case "finding" -> FindingCode.of(value).map(FindingCode::title).orElse(value);
      case "transport" ->
          switch (value) {
            case "GRPC_STREAM" -> "a stream";
            case "GRPC" -> "single gRPC calls";
            default -> value;
          };
      case String noun -> value + " " + noun + (value.equals("1") ? "" : "s");
    };
  }

  private static String time(String value) {
    try {
      return Wording.span(Duration.parse(value));
    } catch (DateTimeParseException word) {
      return value;
    }
  }
}
