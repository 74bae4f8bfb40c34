package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.api.model.ImportJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import java.time.Duration;
import java.util.Set;

/** Sends the parts of an import to a node. */
final class ImportParts {

  /** The limits of one request. A single larger transaction is sent alone. */
  private static final int MAX_TRANSACTIONS = 1_024;

  private static final int MAX_BYTES = 8 << 20;

  /** The codes of temporary errors. */
  private static final Set<String> BUSY = Set.of("BUSY", "QUEUE_FULL");

  /** The attempts take at least a minute. */
  private static final int MAX_ATTEMPTS = 60;

  private ImportParts() {}

  /** Whether a part with so many transactions and bytes has no room for one of this size. */
  static boolean isFull(long transactions, long bytes, int size) {
    return transactions == MAX_TRANSACTIONS || (transactions > 0 && bytes + size > MAX_BYTES);
  }

  /** An import is long enough to meet a moment in which the node is busy. */
  static ImportJson.Imported store(NodeClient client, byte[] part, boolean offersOld)
      throws NodeUnreachable, ApiProblem {
    for (int attempt = 1; ; attempt++) {
      try {
        return client.importPart(part, offersOld);
      } catch (ApiProblem busy) {
        if (attempt == MAX_ATTEMPTS || !BUSY.contains(busy.code())) {
          throw busy;
        }
        pause(busy.retryAfterSeconds().orElse(1));
      }
    }
  }

  private static void pause(long seconds) {
    try {
      Thread.sleep(Duration.ofSeconds(seconds));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
