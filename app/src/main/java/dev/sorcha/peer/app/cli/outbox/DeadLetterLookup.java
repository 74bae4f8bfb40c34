package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.transactions.TransactionLookup;
import java.util.List;

/** Finds a dead letter by the short hash that lists print. */
final class DeadLetterLookup {

  private DeadLetterLookup() {}

  /**
   * Finds the only dead letter whose hash, or the ID of one of whose messages, begins with this
   * text.
   *
   * @throws CommandFailed if none or several match, or the text is not the beginning of a hash
   */
  static Document<OutboxJson.Letter> beginningWith(
      NodeClient client, String text, List<Document<OutboxJson.Letter>> letters)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String prefix = TransactionLookup.checked(text);
    List<Document<OutboxJson.Letter>> found =
        letters.stream().filter(letter -> letter.value().hash().startsWith(prefix)).toList();
    if (found.isEmpty() && letters.stream().anyMatch(letter -> letter.value().messages() != null)) {
      List<String> envelopes =
          TransactionLookup.messages(client, prefix).stream()
              .map(message -> message.value().envelope())
              .toList();
      found = letters.stream().filter(letter -> envelopes.contains(letter.value().hash())).toList();
    }
    if (found.isEmpty()) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND, "no dead letter " + prefix + "; nothing was changed");
    }
    if (found.size() > 1) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "HASH: '"
              + prefix
              + "' matches "
              + found.size()
              + " dead letters (expected: exactly one); nothing was changed");
    }
    return found.getFirst();
  }
}
