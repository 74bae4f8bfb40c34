package dev.sorcha.peer.api.service.validation;

import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * The transactions that wait for a validator, and those that it has rejected. Any thread may call
 * it, and only {@link #largeBody} blocks.
 */
public interface Validation {

  /** The most transactions that one exchange returns, and the most verdicts that it takes. */
  int MAX_BATCH = 1_024;

  /** The number of rejected transactions that a node lists. */
  int MAX_INVALID = 10_000;

  /**
   * A transaction that waits for its verdict.
   *
   * @param isSubmitted whether an application has submitted it to this node
   * @param body empty above 1 MiB; see {@link #largeBody}
   */
  record Unjudged(TxId id, int sizeBytes, boolean isSubmitted, Optional<Transaction> body) {}

  /** A validator's result for one transaction. The reason is made short and printable. */
  record Verdict(TxId id, Kind kind, String reason) {

    /** The results. {@code FAILED} means that the validator cannot process the transaction. */
    public enum Kind {
      VALID,
      INVALID,
      FAILED
    }

    public static Verdict valid(TxId id) {
      return new Verdict(id, Kind.VALID, "");
    }

    public static Verdict invalid(TxId id, String reason) {
      return new Verdict(
          id, Kind.INVALID, reason.isBlank() ? "rejected by the validator" : printable(reason));
    }

    public static Verdict failed(TxId id, String reason) {
      return new Verdict(
          id,
          Kind.FAILED,
          printable("the validator failed" + (reason.isBlank() ? "" : ": " + reason)));
    }

    private static String printable(String reason) {
      return PrintableText.of(reason, DeclineReason.MAX_DETAIL);
    }
  }

  /**
   * A transaction that the validator has rejected, or has failed on.
   *
   * @param sender empty for a submission to this node
   * @param at Unix milliseconds of the wall clock
   * @param isSetAside whether the node keeps a copy for {@link #retry}
   */
  record Invalid(
      TxId id,
      int sizeBytes,
      Optional<PeerId> sender,
      long at,
      String reason,
      boolean isSetAside) {}

  /**
   * Applies verdicts, and then returns the oldest transactions without one, up to 4 MiB. A verdict
   * is ignored unless an earlier exchange has returned its transaction, and that still waits.
   */
  List<Unjudged> exchange(List<Verdict> verdicts, int limit);

  /** Completes when a transaction waits for a verdict. Callers share it, and must not cancel it. */
  CompletableFuture<Void> whenWaiting();

  /** Reads a transaction that an exchange has returned. Empty if it waits no longer. */
  Optional<byte[]> largeBody(TxId id);

  /** The latest rejected transactions, the newest first. */
  List<Invalid> invalid();

  /**
   * Begins to judge again what was set aside, and what the neighbours have and this node lacks.
   *
   * @return the number of copies; empty if nothing has begun, because the validator is absent
   */
  OptionalInt retry();
}
