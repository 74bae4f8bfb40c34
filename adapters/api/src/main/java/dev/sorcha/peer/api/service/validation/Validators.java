package dev.sorcha.peer.api.service.validation;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.validation.Validation.Invalid;
import dev.sorcha.peer.api.service.validation.Validation.Unjudged;
import dev.sorcha.peer.api.service.validation.Validation.Verdict;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Serves validators and their operators. On a node that does not validate, every method throws an
 * {@link ApiException} with VALIDATION_OFF.
 */
public final class Validators {

  /** A call proves that its validator runs, so none may outlast the validator for long. */
  private static final long WAIT_SECONDS = 1;

  private final Optional<Validation> validation;
  private final BiConsumer<String, String> recordAction;

  public Validators(Optional<Validation> validation, BiConsumer<String, String> recordAction) {
    this.validation = validation;
    this.recordAction = recordAction;
  }

  /** Like {@link Validation#exchange}, but waits up to a second for a transaction. */
  public List<Unjudged> exchange(List<Verdict> verdicts, int limit) {
    Validation queue = required();
    List<Unjudged> waiting = queue.exchange(verdicts, limit);
    if (limit == 0 || !waiting.isEmpty()) {
      return waiting;
    }
    try {
      queue.whenWaiting().get(WAIT_SECONDS, TimeUnit.SECONDS);
      return queue.exchange(List.of(), limit);
    } catch (TimeoutException | ExecutionException idle) {
      return List.of();
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  /** Returns the bytes of a transaction that waits for its verdict, or throws NOT_FOUND. */
  public byte[] body(TxId id) {
    return required()
        .largeBody(id)
        .orElseThrow(() ->
            new ApiException(
                ErrorCode.NOT_FOUND, "transaction " + id.hex() + " does not wait for a verdict"));
  }

  /** See {@link Validation#invalid}. */
  public List<Invalid> invalid() {
    return required().invalid();
  }

  /** See {@link Validation#retry}. */
  public int retry() {
    int copies =
        required()
            .retry()
            .orElseThrow(
                () -> new ApiException(ErrorCode.VALIDATOR_ABSENT, "no validator is working"));
    recordAction.accept("invalid retry", "all");
    return copies;
  }

  private Validation required() {
    return validation.orElseThrow(() ->
        new ApiException(
            ErrorCode.VALIDATION_OFF,
            "this node does not validate: set TransactionDistribution.Validate to true, and"
                + " restart it"));
  }
}
