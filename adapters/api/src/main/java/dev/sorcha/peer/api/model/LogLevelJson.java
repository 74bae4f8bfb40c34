package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.admin.LogLevel;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The JSON documents about the log level. */
public final class LogLevelJson {

  public static final String SCHEMA = "log-level/v1";

  private LogLevelJson() {}

  /**
   * The log level.
   *
   * @param until time of the return to the usual level, in Unix milliseconds, or null
   */
  public record Shown(String schema, String level, String usual, @Nullable Long until) {

    public static Shown of(LogLevel level) {
      return new Shown(
          SCHEMA,
          level.now(),
          level.usual(),
          level.until().map(Instant::toEpochMilli).orElse(null));
    }
  }
}
