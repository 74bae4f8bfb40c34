package dev.sorcha.peer.app;

import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/** Formats the message of a log line, without the stack traces that gRPC puts into its warnings. */
public final class LogMessage extends MessageConverter {

  @Override
  public String convert(ILoggingEvent event) {
    String text = super.convert(event);
    return LogCause.isOneLine(event) ? text.lines().findFirst().orElse("") : text;
  }
}
