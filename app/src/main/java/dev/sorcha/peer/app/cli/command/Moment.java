package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.base.config.Quantities;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A point in time on the command line. It may be relative to the node's clock. */
public final class Moment {

  /** For the help of options. */
  public static final String FORMS =
      "an age such as 1h or 2d, today, yesterday, or a local time such as 09:15 or"
          + " 2026-03-02T09:15";

  private final UnaryOperator<Instant> fromNow;

  private Moment(UnaryOperator<Instant> fromNow) {
    this.fromNow = fromNow;
  }

  /** Returns Unix milliseconds, at least 0. */
  public long millis(Instant now) {
    Instant time = fromNow.apply(now);
    return time.isBefore(Instant.EPOCH) ? 0 : time.toEpochMilli();
  }

  static Optional<Moment> parse(String text, ZoneId zone) {
    if (text.equals("today") || text.equals("yesterday")) {
      int days = text.equals("today") ? 0 : 1;
      return Optional.of(
          new Moment(now ->
              LocalDate.ofInstant(now, zone).minusDays(days).atStartOfDay(zone).toInstant()));
    }
    if (text.matches("([01]\\d|2[0-3]):[0-5]\\d(:[0-5]\\d)?")) {
      LocalTime time = LocalTime.parse(text);
      return Optional.of(
          new Moment(now -> LocalDate.ofInstant(now, zone).atTime(time).atZone(zone).toInstant()));
    }
    return Quantities.time(text, ChronoUnit.SECONDS)
        .map(age ->
            new Moment(
                now -> age.toSeconds() > now.getEpochSecond() ? Instant.EPOCH : now.minus(age)))
        .or(() -> absolute(text, zone).map(time -> new Moment(_ -> time)));
  }

  /** Reads a date with an optional time, which is local unless it has an offset. */
  public static Optional<Instant> absolute(String text, ZoneId zone) {
    try {
      if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
        return Optional.of(LocalDate.parse(text).atStartOfDay(zone).toInstant());
      }
      return text.matches("\\d{4}-.*")
          ? Optional.of(
              Instant.from(
                  DateTimeFormatter.ISO_DATE_TIME.withZone(zone).parse(text.replace(' ', 'T'))))
          : Optional.empty();
    } catch (DateTimeException otherForm) {
      return Optional.empty();
    }
  }

  /** Reads the value of an option. */
  public static final class Converter implements ITypeConverter<Moment> {
    @Override
    public Moment convert(String text) {
      return parse(text, ZoneId.systemDefault())
          .orElseThrow(
              () -> new TypeConversionException("'" + text + "' (expected: " + FORMS + ")"));
    }
  }
}
