package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The JSON documents about validation. */
public final class ValidationJson {

  private ValidationJson() {}

  /**
   * A validator's verdicts.
   *
   * @param valid hashes
   * @param failed the transactions that it cannot process
   */
  public record Verdicts(
      @Nullable List<String> valid,
      @Nullable List<Reason> invalid,
      @Nullable List<Reason> failed) {}

  /** Why a transaction is invalid, or how the validator has failed on it. */
  public record Reason(String hash, @Nullable String reason) {}

  /**
   * A rejected transaction.
   *
   * @param sender the peer's ID, or null for a submission to this node
   * @param at Unix milliseconds
   * @param setAside whether the node keeps a copy, because the validator has failed on it
   */
  public record Invalid(
      String hash, int size, @Nullable String sender, long at, String reason, boolean setAside) {

    public static Invalid of(Validation.Invalid it) {
      return new Invalid(
          it.id().hex(),
          it.sizeBytes(),
          it.sender().map(PeerId::hex).orElse(null),
          it.at(),
          it.reason(),
          it.isSetAside());
    }
  }

  /**
   * The latest rejected transactions, the newest first.
   *
   * @param total those that match, also beyond the limit
   * @param bySender the number of them from each peer
   */
  public record Page(
      String schema, int total, Map<String, Long> bySender, List<Invalid> transactions) {

    public static final String SCHEMA = "invalid/v1";
  }

  /**
   * A retry has begun.
   *
   * @param setAside the number of copies that are being judged again
   */
  public record Retry(String schema, int setAside) {

    public static final String SCHEMA = "invalid-retry/v1";
  }
}
