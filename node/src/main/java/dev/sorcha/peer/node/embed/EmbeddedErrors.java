package dev.sorcha.peer.node.embed;

import dev.sorcha.peer.node.api.service.ApiException;
import dev.sorcha.peer.node.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;

/** Turns the failures of the services into the exceptions that this package documents. */
final class EmbeddedErrors {

  private EmbeddedErrors() {}

  static <T> T call(Callable<T> call) {
    try {
      return call.call();
    } catch (RuntimeException failure) {
      throw translate(failure);
    } catch (Exception failure) {
      throw new CompletionException(failure);
    }
  }

  /** Explains a body that neither this node nor a peer has. */
  static NodeException missingBody(long cursor, long sequence, long prunedThrough) {
    if (sequence <= prunedThrough) {
      return new NodeException.CursorTooOld(
          "the transactions up to sequence " + prunedThrough + " were pruned before they were read",
          new Gap(cursor, prunedThrough, "pruned"));
    }
    return new NodeException.CursorTooOld(
        "the transaction with sequence " + sequence + " is damaged",
        new Gap(cursor, sequence, "damaged"));
  }

  private static RuntimeException translate(RuntimeException failure) {
    if (failure instanceof ApiException error) {
      return switch (error.code()) {
        case CURSOR_TOO_OLD ->
            new NodeException.CursorTooOld(error.detail(), Gap.of(error.gap().orElseThrow()));
        case CURSOR_AHEAD -> new NodeException.CursorAhead(error.detail());
        case SHUTTING_DOWN -> new NodeException.ShuttingDown(error.detail());
        default -> new UncheckedIOException(new IOException(error.detail()));
      };
    }
    return failure.getCause() instanceof StoreException unreadable
        ? new UncheckedIOException(new IOException(unreadable))
        : failure;
  }
}
