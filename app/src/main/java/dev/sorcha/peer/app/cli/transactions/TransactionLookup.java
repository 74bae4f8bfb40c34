package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.EventJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.LargeDocuments;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.input.Digits;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds a transaction by its hash or by the short form that lists print. */
public final class TransactionLookup {

  private TransactionLookup() {}

  /** Checks an argument without asking a node. */
  public static String checked(String text) throws CommandFailed {
    return Digits.ofHash(text)
        .orElseThrow(() ->
            new CommandFailed(
                ExitCode.USAGE,
                "HASH: '"
                    + Formats.sanitize(text, 80)
                    + "' (expected: 64 hex digits or at least the first 6, Base64 or"
                    + " Base64url)"));
  }

  /**
   * Finds the only transaction with this beginning. The ID of a message stands for its envelope.
   *
   * @param digits result of {@link #checked}
   */
  public static TxId find(NodeClient client, String digits)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    if (digits.length() == Digits.ALL) {
      return TxId.parse(isUnknown(client, digits) ? envelopeOf(client, digits) : digits);
    }
    Set<String> found = new TreeSet<>();
    Optional<ApiProblem> refusal = addTransactions(client, digits, found);
    if (found.isEmpty()) {
      messages(client, digits).forEach(message -> found.add(message.value().envelope()));
    }
    if (found.isEmpty() && refusal.isPresent()) {
      throw refusal.get();
    }
    return TxId.parse(only(found, digits));
  }

  /**
   * Adds the hashes with this beginning. If the token may read only topics, it returns that error,
   * which matters only if no message matches either.
   */
  public static Optional<ApiProblem> addTransactions(
      NodeClient client, String digits, Set<String> found) throws NodeUnreachable, ApiProblem {
    try {
      found.addAll(transactions(client, digits));
      return Optional.empty();
    } catch (ApiProblem problem) {
      if (problem.status() != 403) {
        throw problem;
      }
      return Optional.of(problem);
    }
  }

  private static boolean isUnknown(NodeClient client, String hash) throws NodeUnreachable {
    return OptionalDetails.get(
            client, "/api/v1/transactions/" + hash + "/status?ask=false", StatusJson.class)
        .isEmpty();
  }

  /** Returns the ID itself if it is no message's, so that the command reports what is wrong. */
  private static String envelopeOf(NodeClient client, String id)
      throws CommandFailed, NodeUnreachable {
    try {
      return messages(client, id).stream()
          .map(Document::value)
          .filter(message -> message.id().equals(id))
          .map(TopicJson.Message::envelope)
          .findFirst()
          .orElse(id);
    } catch (ApiProblem unavailable) {
      return id;
    }
  }

  /**
   * Returns the hashes with this beginning of the transactions that the node stores or remembers.
   */
  private static Set<String> transactions(NodeClient client, String digits)
      throws NodeUnreachable, ApiProblem {
    Set<String> found = new TreeSet<>();
    new StoredTransactions(client)
        .withPrefix(digits)
        .forEach(row -> add(found, row.hash(), digits));
    if (!found.isEmpty()) {
      return found;
    }
    OutboxClient outbox = new OutboxClient(client);
    outbox
        .queue(Long.MAX_VALUE)
        .entries()
        .forEach(entry -> add(found, entry.value().hash(), digits));
    InvalidRows.find(client, digits).forEach(invalid -> add(found, invalid.hash(), digits));
    outbox.deadLetters("").forEach(letter -> add(found, letter.value().hash(), digits));
    client
        .get("/api/v1/events?limit=1000&kind=transaction", EventJson.Page.class)
        .value()
        .events()
        .forEach(event -> add(found, event.fields().getOrDefault("tx", ""), digits));
    return found;
  }

  /** Returns the messages whose ID or envelope begins so; none if the node has no topics. */
  public static List<Document<TopicJson.Message>> messages(NodeClient client, String digits)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return LargeDocuments.get(
              client,
              "/api/v1/messages?strangers=true&limit=1000&prefix=" + digits,
              TopicJson.Page.class)
          .elements("messages", TopicJson.Message.class);
    } catch (ApiProblem problem) {
      if (problem.status() == 404) {
        return List.of();
      }
      throw problem;
    }
  }

  /** Returns the only match of these digits, and fails if there are none or several. */
  public static String only(Set<String> found, String digits) throws CommandFailed {
    if (found.size() == 1) {
      return found.iterator().next();
    }
    throw found.isEmpty()
        ? new CommandFailed(
            ExitCode.NOT_FOUND,
            "the node has no transaction or message that begins with "
                + digits
                + "; 'sorcha-peer list' shows the newest, and a whole hash is also looked for at"
                + " peers")
        : new CommandFailed(
            ExitCode.USAGE,
            "HASH: '"
                + digits
                + "' has several matches: "
                + String.join(", ", found.stream().limit(10).toList()));
  }

  private static void add(Set<String> found, String hash, String digits) {
    if (hash.startsWith(digits) && hash.length() == Digits.ALL) {
      found.add(hash);
    }
  }
}
