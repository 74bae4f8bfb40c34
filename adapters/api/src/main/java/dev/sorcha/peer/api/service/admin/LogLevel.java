package dev.sorcha.peer.api.service.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The node's log level.
 *
 * @param now one of {@link #WORDS}, or another word that was set at the start
 * @param usual level of the start
 * @param until time of the return to the usual level; empty if that is in force
 */
public record LogLevel(String now, String usual, Optional<Instant> until) {

  /** Levels in the order of growing detail. */
  public static final List<String> WORDS = List.of("error", "warn", "info", "debug", "trace");
}
