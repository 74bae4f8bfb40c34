package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.StartPoint;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the options that say where reading starts. */
public final class StartOptions {

  private StartOptions() {}

  /** Checks {@code --newest} too, and returns the query parameter for a start without a place. */
  public static String parameter(boolean isNamed, boolean isNewest, @Nullable Object... others) {
    if (isNewest && Stream.of(others).anyMatch(Objects::nonNull)) {
      throw new UsageException("--newest: given with another start (expected: at most one)");
    }
    if (!isNamed) {
      return "";
    }
    return isNewest ? "&after=newest" : "&after=0";
  }

  /** Parses the values of {@code --accept}. */
  public static Gate gate(List<String> accepted) {
    try {
      return Gate.parse(accepted, false);
    } catch (ApiException invalid) {
      throw new UsageException("--" + invalid.detail());
    }
  }

  /** Accepts at most one of them, within its range. */
  public static void check(@Nullable Long after, @Nullable Moment since, @Nullable Long last) {
    UsageException.requireAtLeast("--after", after, 0);
    if (last != null && (last < 1 || last > StartPoint.Last.MAX)) {
      throw new UsageException("--last: " + last + " (expected: 1.." + StartPoint.Last.MAX + ")");
    }
    if (Stream.of(after, since, last).filter(Objects::nonNull).count() > 1) {
      throw new UsageException("--after, --since, --last: several given (expected: at most one)");
    }
  }
}
