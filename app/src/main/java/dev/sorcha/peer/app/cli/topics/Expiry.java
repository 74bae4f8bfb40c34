package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.app.cli.command.Moment;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.base.config.Quantities;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of {@code --expires}. */
sealed interface Expiry {

  /** Returns the marks of a message that the command has read at this time. */
  MessageMarks marksAt(Instant now);

  record Never() implements Expiry {
    @Override
    public MessageMarks marksAt(Instant now) {
      return MessageMarks.NONE;
    }
  }

  record After(Duration lifetime) implements Expiry {
    @Override
    public MessageMarks marksAt(Instant now) {
      long deadline = now.plus(lifetime).toEpochMilli();
      if (deadline < MessageMarks.MIN_DEADLINE) {
        throw new UsageException("--expires: this machine's clock shows " + now + "; set it first");
      }
      return MessageMarks.expiringAt(deadline);
    }
  }

  record At(Instant deadline) implements Expiry {
    @Override
    public MessageMarks marksAt(Instant now) {
      return MessageMarks.expiringAt(deadline.toEpochMilli());
    }
  }

  /** Reads the value of the option. */
  final class Converter implements ITypeConverter<Expiry> {

    private static final Duration MAX_LIFETIME = Duration.ofDays(36_500);

    @Override
    public Expiry convert(String text) {
      return lifetime(text)
          .or(() ->
              Moment.absolute(text, ZoneId.systemDefault())
                  .filter(Converter::isDeadline)
                  .map(At::new))
          .orElseThrow(() ->
              new TypeConversionException(
                  "'%s' (expected: a lifetime with a unit, such as 10m, or a date and time such as 2030-03-02T09:15)"
                      .formatted(text)));
    }

    private static boolean isDeadline(Instant time) {
      return time.isAfter(Instant.ofEpochMilli(MessageMarks.MIN_DEADLINE))
          && time.isBefore(Instant.ofEpochMilli(MessageMarks.MAX_DEADLINE));
    }

    /** Without a unit, a Unix time or a time of day would pass for a very long lifetime. */
    private static Optional<Expiry> lifetime(String text) {
      return Optional.of(text)
          .filter(it -> it.chars().anyMatch(Character::isLetter))
          .flatMap(it -> Quantities.time(it, ChronoUnit.SECONDS))
          .filter(time -> time.isPositive() && time.compareTo(MAX_LIFETIME) <= 0)
          .map(After::new);
    }
  }
}
