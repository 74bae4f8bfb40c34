package dev.sorcha.peer.client;

import java.util.List;

/**
 * How far a transaction has come, as far as one node knows.
 *
 * @param hash SHA-256 of the bytes, 64 lower-case hex digits
 * @param stage {@code queued}, {@code offered}, {@code confirming}, {@code in-custody}, {@code
 *     dead}, {@code discarded} for a discarded dead letter, or {@code not-ours} if the outbox has
 *     no record of it. Later nodes may add stages
 * @param custody number of peers that have confirmed a copy on their disk
 * @param attempts number of attempts to pass it on
 * @param reason why the last attempt failed; may be empty
 * @param verdicts the verdicts of this node's subscribers
 */
public record TransactionStatus(
    String hash, String stage, int custody, int attempts, String reason, List<Verdict> verdicts) {

  /** Copies the list. */
  public TransactionStatus {
    verdicts = List.copyOf(verdicts);
  }

  /** Whether it is among the node's dead letters. */
  public boolean isDeadLetter() {
    return stage.equals("dead");
  }

  /** Whether any subscriber has rejected the transaction. */
  public boolean isRejected() {
    return verdicts.stream().anyMatch(verdict -> !verdict.accepted());
  }
}
