package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The operations of {@link Admin} that need more than the core and the store. */
public interface NodeControl {

  /** Reads the configuration again, and applies what needs no restart. */
  Reloaded reload();

  /**
   * Ends one of the {@link FindingCode#dismissible} findings until the next loss. Completes after
   * the fsync.
   *
   * @param cause if present, the finding must still have it
   * @return the finding; empty if the node did not have it
   */
  CompletableFuture<Optional<Finding>> dismiss(FindingCode code, Optional<String> cause);

  LogLevel logLevel();

  /** Changes the log level to one of {@link LogLevel#WORDS} for a limited time. */
  LogLevel setLogLevel(String level, Duration time);

  /** Returns the signal with which a drain ends the node. */
  StopSignal stopSignal();

  NetworkAdmin network();

  /** Empty unless the node validates. */
  Optional<Validation> validation();

  /**
   * Stores transactions from a file, one batch at a time. Completes after the fsync.
   *
   * @param transactions at most 1,024 of up to 1 MiB each, or a single larger one
   * @param from the node that wrote the file
   * @param oldAt if they are too old to be offered as new, when the newest was first received
   */
  CompletableFuture<Report.Imported> importBatch(
      List<Transaction> transactions, PeerId from, Optional<Instant> oldAt);
}
