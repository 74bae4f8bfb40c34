package dev.sorcha.peer.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the exception of a log line: a stack trace for errors and for this program's own lines.
 * Warnings of libraries concern the network, so only their causes follow, on the same line.
 */
public final class LogCause extends ThrowableProxyConverter {

  /** Limit of causes, because chains can be circular. */
  private static final int MAX_CAUSES = 5;

  @Override
  public String convert(ILoggingEvent event) {
    IThrowableProxy thrown = event.getThrowableProxy();
    if (thrown == null) {
      return "";
    }
    if (!isOneLine(event)) {
      return System.lineSeparator() + super.convert(event).stripTrailing();
    }
    List<String> causes = new ArrayList<>();
    for (IThrowableProxy at = thrown;
        at != null && causes.size() < MAX_CAUSES;
        at = at.getCause()) {
      String type = at.getClassName().substring(at.getClassName().lastIndexOf('.') + 1);
      causes.add(at.getMessage() == null ? type : type + ": " + at.getMessage());
    }
    return "(" + String.join("; ", causes).replaceAll("\\s+", " ") + ")";
  }

  /** Whether the line is a warning of a library. */
  static boolean isOneLine(ILoggingEvent event) {
    return !event.getLevel().isGreaterOrEqual(Level.ERROR)
        && !event.getLoggerName().startsWith("dev.sorcha");
  }
}
