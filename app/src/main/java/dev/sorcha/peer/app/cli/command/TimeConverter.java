package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.base.config.Quantities;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a time as the configuration does. A number without a unit means seconds. */
public final class TimeConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    return Quantities.time(text, ChronoUnit.SECONDS)
        .filter(Duration::isPositive)
        .orElseThrow(() ->
            new TypeConversionException("'" + text + "' (expected: a time such as 30s or 5m)"));
  }
}
