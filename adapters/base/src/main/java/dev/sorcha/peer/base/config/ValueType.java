package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Scope;
import dev.sorcha.peer.core.model.TopicPatterns;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Type of a configuration value. Blanks at the ends of a text are ignored, except in a path.
 *
 * @param expected valid values, as in messages after "expected:"
 * @param reader parses a text; empty if it is invalid
 * @param cause describes the error in an invalid text, in place of {@code expected}
 * @param form form of a value in a file
 */
record ValueType<T>(
    String expected,
    Function<String, Optional<T>> reader,
    Function<String, String> cause,
    ValueForm form) {

  /** Labels with dots between them; the last one is no number, as in a mistyped address. */
  private static final Pattern HOST_NAME =
      Pattern.compile("(?!(.*\\.)?[0-9]+$)[a-z0-9_][a-z0-9_-]*(\\.[a-z0-9_][a-z0-9_-]*)*");

  private static final Pattern PATH_PREFIX =
      Pattern.compile("(/(?!\\.{1,2}(/|$))[A-Za-z0-9._~-]+)*");

  private ValueType(String expected, Function<String, Optional<T>> reader) {
    this(expected, new ValueForm.Text(), reader);
  }

  private ValueType(String expected, ValueForm form, Function<String, Optional<T>> reader) {
    this(expected, text -> reader.apply(text.strip()), text -> expected, form);
  }

  /** Parses a value; empty if the text is invalid. */
  Optional<T> read(String text) {
    return reader.apply(text);
  }

  static ValueType<Integer> integer(int min, int max) {
    return new ValueType<>(
        min + ".." + max,
        new ValueForm.Whole(min, max),
        text -> wholeNumber(text).filter(n -> min <= n && n <= max).map(Long::intValue));
  }

  /** A size in bytes, at most {@link Integer#MAX_VALUE}. */
  static ValueType<Integer> size(int min, int max) {
    return new ValueType<>(
        min + ".." + max + " bytes, or with a unit as in 512KiB or 10MiB",
        new ValueForm.Quantity(),
        text -> Quantities.bytes(text).filter(n -> min <= n && n <= max).map(Long::intValue));
  }

  /** A size in bytes that may exceed {@link Integer#MAX_VALUE}. */
  static ValueType<Long> size(long min, long max) {
    return new ValueType<>(
        min + ".." + max + " bytes, or with a unit as in 512MiB or 10GB",
        text -> Quantities.bytes(text).filter(n -> min <= n && n <= max));
  }

  /** A time. A number without a unit uses the original services' unit of the key. */
  static ValueType<Duration> time(ChronoUnit unit, Duration min, Duration max) {
    String unitName = unit.name().toLowerCase(Locale.ROOT);
    return new ValueType<>(
        "%s..%s, a number of %s or with a unit as in 30s or 15m"
            .formatted(Quantities.text(min), Quantities.text(max), unitName),
        new ValueForm.Quantity(),
        text ->
            Quantities.time(text, unit)
                .filter(time -> time.compareTo(min) >= 0 && time.compareTo(max) <= 0));
  }

  /** A time in seconds or with a unit, or one of the words {@code auto} and {@code never}. */
  static ValueType<RepeatInterval> repeatInterval(Duration min, Duration max) {
    ValueType<Duration> time = time(ChronoUnit.SECONDS, min, max);
    return new ValueType<>(
        time.expected() + ", auto or never",
        text ->
            Stream.of(RepeatInterval.AUTO, RepeatInterval.NEVER)
                .filter(word -> text.equalsIgnoreCase(word.toString()))
                .findFirst()
                .or(() -> time.read(text).map(RepeatInterval::of)));
  }

  static ValueType<Boolean> flag() {
    return new ValueType<>(
        "true or false",
        new ValueForm.Flag(),
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true" -> Optional.of(true);
              case "false" -> Optional.of(false);
              default -> Optional.empty();
            });
  }

  /** Accepts only true; the reason is for an operator who tries to set false. */
  static ValueType<Boolean> always(String reason) {
    return new ValueType<>(
        "true: " + reason, new ValueForm.Flag(), text -> flag().read(text).filter(on -> on));
  }

  /** A switch that must stay off. */
  static ValueType<Boolean> never(String reason) {
    return new ValueType<>(
        "false: " + reason, new ValueForm.Flag(), text -> flag().read(text).filter(on -> !on));
  }

  /** One of these words in any spelling: {@code read-only} is {@code ReadOnly}. */
  static ValueType<String> oneOf(String... words) {
    return new ValueType<>(
        String.join(" or ", words),
        new ValueForm.Word(List.of(words)),
        text ->
            List.of(words).stream()
                .filter(word -> Names.normal(word).equals(Names.normal(text)))
                .findFirst());
  }

  /** One line of text that is safe to show in a terminal. */
  static ValueType<String> line(int maxCharacters) {
    return new ValueType<>(
        "1.." + maxCharacters + " characters, none of them a control character",
        text ->
            text.isBlank()
                    || text.length() > maxCharacters
                    || text.chars().anyMatch(Character::isISOControl)
                ? Optional.empty()
                : Optional.of(text));
  }

  /** The name of a network, which is part of certificates and headers. */
  static ValueType<String> networkName() {
    return new ValueType<>(
        "1 to 63 lower-case letters, digits and hyphens",
        text -> Optional.of(text).filter(name -> name.matches("[a-z0-9][a-z0-9-]{0,62}")));
  }

  static ValueType<String> topicPattern() {
    return new ValueType<>(
        "a topic, or a pattern such as alarms.*",
        text -> {
          try {
            TopicPatterns.requirePattern(text);
            return Optional.of(text);
          } catch (IllegalArgumentException _) {
            return Optional.empty();
          }
        });
  }

  static ValueType<Path> path() {
    return new ValueType<>(
        "a path",
        text -> PathText.expected(text).isEmpty() ? Optional.of(Path.of(text)) : Optional.empty(),
        text -> PathText.expected(text).orElse("a path"),
        new ValueForm.Text());
  }

  /**
   * An address that a socket can bind; {@code 0.0.0.0} and {@code ::} mean all addresses of this
   * machine.
   */
  static ValueType<String> bindable() {
    return new ValueType<>(
        "an IP address without a port", text -> Optional.of(text).filter(Hosts::isIpLiteral));
  }

  /** A range of trusted addresses, which therefore cannot be all of them. */
  static ValueType<IpRange> ipRange() {
    return new ValueType<>(
        "an IP address, or a range such as 10.0.4.0/24 other than /0",
        text -> IpRange.parse(text).filter(range -> range.bits() > 0));
  }

  /** A name or IP address of this node, as its clients write it into a URL. */
  static ValueType<String> host() {
    return new ValueType<>(
        "a host name or an IP address, without a port",
        text ->
            Optional.of(text.toLowerCase(Locale.ROOT))
                .filter(host -> host.length() <= 253)
                .filter(host -> Hosts.isIpLiteral(host) || HOST_NAME.matcher(host).matches())
                .map(Hosts::canonical));
  }

  /** The beginning of all paths behind a reverse proxy; {@code /} means none. */
  static ValueType<String> pathPrefix() {
    return new ValueType<>(
        "a path such as /node-1, of letters, digits and . _ ~ -",
        text -> {
          String path = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
          return Optional.of(path)
              .filter(value -> value.length() <= 255 && PATH_PREFIX.matcher(value).matches());
        });
  }

  /** An address that peers can dial. */
  static ValueType<String> dialable() {
    return new ValueType<>(
        "an IP address or name that others can dial, with an optional port, or wss://NAME/PATH",
        text -> Optional.of(text).filter(ValueType::isDialable));
  }

  private static boolean isDialable(String text) {
    try {
      String host = PeerAddress.parse(text, 1).host();
      // A mistyped IP address is not a name.
      return Hosts.isIpLiteral(host)
          ? isBeyondThisWire(Hosts.scopeOf(host))
          : !host.matches("[0-9.]+");
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  private static boolean isBeyondThisWire(Scope scope) {
    return scope != Scope.NONE && scope != Scope.LINK;
  }

  /** Address of a server: a name or an IP address, with a port. */
  static ValueType<PeerAddress> address() {
    return new ValueType<>(
        "HOST:PORT or [IPV6]:PORT",
        text -> {
          try {
            return Optional.of(PeerAddress.parse(text)).filter(it -> !it.isWebSocket());
          } catch (IllegalArgumentException none) {
            return Optional.empty();
          }
        });
  }

  /** An HTTP or HTTPS address. */
  static ValueType<URI> httpUri() {
    return new ValueType<>(
        "a URI that begins with https:// or http://",
        text -> {
          try {
            URI uri = new URI(text);
            boolean http =
                "https".equalsIgnoreCase(uri.getScheme())
                    || "http".equalsIgnoreCase(uri.getScheme());
            return http && uri.getHost() != null ? Optional.of(uri) : Optional.empty();
          } catch (URISyntaxException none) {
            return Optional.empty();
          }
        });
  }

  static ValueType<BootstrapNode> bootstrapNode() {
    return new ValueType<>(
        "HOST:PORT, [IPV6]:PORT, https://HOST:PORT or ID@HOST:PORT, or wss://HOST/PATH",
        text -> {
          String bare = PeerAddress.withoutScheme(text);
          try {
            return Optional.of(BootstrapNode.parse(bare));
          } catch (IllegalArgumentException none) {
            return Optional.empty();
          }
        });
  }

  private static Optional<Long> wholeNumber(String text) {
    try {
      return Optional.of(Long.parseLong(text));
    } catch (NumberFormatException none) {
      return Optional.empty();
    }
  }
}
