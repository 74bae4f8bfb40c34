package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Removes the secrets of a configuration from texts. The sinks' own messages have none, but the
 * exceptions and log lines of libraries quote addresses and properties.
 */
final class Secrets {

  private static final String MASK = "***";

  /** Masking shorter texts would make the log unreadable. In a URL they are masked anyway. */
  private static final int MIN_LENGTH = 4;

  private static final int MAX_LINE_BYTES = 1 << 20;

  private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^/\\s]+(?=@)");
  private static final Pattern SECRET_PROPERTY =
      Pattern.compile("(?i).*(password|secret|token|jaas\\.config|\\.key|user\\.info)");

  /** The longest comes first, because one may contain another. */
  private final List<String> texts;

  private Secrets(Set<String> found) {
    this.texts =
        found.stream()
            .filter(text -> text.length() >= MIN_LENGTH)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  static Secrets of(Settings settings) {
    Set<String> found = new HashSet<>();
    add(settings.token(), found);
    addUrl(settings.api(), found);
    Settings.WebhookSettings webhook = settings.webhook();
    if (webhook != null) {
      add(webhook.secret(), found);
      addUrl(webhook.url(), found);
      if (webhook.headers() != null) {
        webhook.headers().values().forEach(value -> add(value, found));
      }
    }
    if (settings.nats() != null) {
      addProperties(settings.nats().properties(), found);
    }
    if (settings.kafka() != null) {
      addProperties(settings.kafka().properties(), found);
    }
    if (settings.mqtt() != null) {
      add(settings.mqtt().password(), found);
    }
    return new Secrets(found);
  }

  private static void add(@Nullable String text, Set<String> found) {
    if (text != null) {
      text.lines().map(String::strip).forEach(found::add);
    }
  }

  /** Some receivers have their key in the path or the query. */
  private static void addUrl(@Nullable URI url, Set<String> found) {
    if (url != null) {
      add(url.getUserInfo(), found);
      add(url.getRawQuery(), found);
      if (url.getHost() != null && url.getRawPath() != null && url.getRawPath().length() > 1) {
        add(url.getRawAuthority() + url.getRawPath(), found);
      }
    }
  }

  private static void addProperties(@Nullable Map<String, String> properties, Set<String> found) {
    if (properties == null) {
      return;
    }
    properties.forEach((name, value) -> {
      if (value == null) {
        return;
      }
      if (SECRET_PROPERTY.matcher(name).matches()) {
        add(value, found);
      }
      if (name.endsWith("jaas.config")) {
        // Its parser quotes the word at which it stops. Only the names of options are safe.
        String options = value.substring(value.indexOf('=') + 1).replaceAll("\\s\\w+=", " ");
        found.addAll(List.of(options.split("\\W+", -1)));
      }
      for (String address : value.split(",", -1)) {
        addUserInfo(address, found);
      }
    });
  }

  /** The address may be malformed, which is when a library quotes it. */
  private static void addUserInfo(String address, Set<String> found) {
    String rest = address.replaceFirst("^\\s*\\w+://", "");
    int end = rest.lastIndexOf('@');
    if (end > 0) {
      String userInfo = rest.substring(0, end);
      add(userInfo, found);
      add(userInfo.substring(userInfo.indexOf(':') + 1), found);
    }
  }

  String mask(String text) {
    String masked = text;
    for (String secret : texts) {
      masked = masked.replace(secret, MASK);
    }
    return USER_INFO.matcher(masked).replaceAll(MASK);
  }

  /** Returns the message of a failure, and of its cause if that says more, without secrets. */
  String describe(Throwable failure) {
    String message = Optional.ofNullable(failure.getMessage()).orElse(failure.toString());
    Throwable cause = failure.getCause();
    return mask(
        cause == null || cause.getMessage() == null || message.contains(cause.getMessage())
            ? message
            : message + ": " + cause.getMessage());
  }

  /** Returns a stream that masks each line before it passes it on. */
  PrintStream masking(PrintStream target) {
    OutputStream lines =
        new OutputStream() {
          private final ByteArrayOutputStream line = new ByteArrayOutputStream();

          @Override
          public void write(int next) {
            line.write(next);
            if (next == '\n' || line.size() >= MAX_LINE_BYTES) {
              target.print(mask(line.toString(UTF_8)));
              target.flush();
              line.reset();
            }
          }
        };
    return new PrintStream(lines, true, UTF_8);
  }
}
