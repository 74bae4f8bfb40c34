package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats messages for a terminal. Their payloads and headers come from other nodes. */
public final class MessageText {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private MessageText() {}

  /** Formats the time of publication, the topic, the member and the content. */
  public static String line(TopicJson.Message message) {
    return String.join(
        "  ",
        time(message.publishedAt()),
        PayloadText.escape(message.topic()),
        member(message.origin()),
        (hasRetiredKey(message) ? "(retired key) " : "")
            + (isInOrder(message) ? "" : "(" + marks(message) + ") ")
            + content(message));
  }

  /** Formats the deadline, the headers and the payload. */
  public static String content(TopicJson.Message message) {
    return deadline(message.expiresAt(), isExpired(message))
        + PayloadText.line(message.headers(), payload(message));
  }

  /** Returns what precedes the content of a message with a deadline, and nothing for others. */
  static String deadline(@Nullable Long expiresAt, boolean isExpired) {
    return expiresAt == null
        ? ""
        : (isExpired ? "(expired " : "(expires ") + time(expiresAt) + ") ";
  }

  public static boolean isExpired(TopicJson.Message message) {
    return Boolean.TRUE.equals(message.expired());
  }

  static boolean hasRetiredKey(TopicJson.Message message) {
    return "retired".equals(message.keyStatus());
  }

  static boolean isInOrder(TopicJson.Message message) {
    return message.order().equals("next") && !Boolean.TRUE.equals(message.retry());
  }

  /** Says why a message is not in order. */
  static String marks(TopicJson.Message message) {
    List<String> marks = new ArrayList<>();
    if (!message.order().equals("next")) {
      marks.add(PayloadText.escape(message.order()));
    } else if (Boolean.TRUE.equals(message.overtaken())) {
      marks.add("late");
    }
    if (Boolean.TRUE.equals(message.retry())) {
      marks.add("retry");
    }
    return String.join(", ", marks);
  }

  /** Describes a gap in one clause. */
  public static String gap(GapJson gap) {
    return "messages after position %d may be missing (cause: %s)"
        .formatted(gap.after(), Cells.text(gap.cause()));
  }

  /** {@code 7}, or {@code 7-9}. */
  static String numbers(long first, long last) {
    return first == last ? Long.toString(first) : first + "-" + last;
  }

  static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  /** Returns the certified name, or else the short ID. */
  public static String member(TopicJson.Signer origin) {
    String name =
        PayloadText.escape(origin.name().isEmpty() ? Formats.shortId(origin.id()) : origin.name());
    return switch (origin.standing()) {
      case "member", "unknown" -> name;
      default -> name + " (" + PayloadText.escape(origin.standing()) + ")";
    };
  }

  /**
   * Returns the bytes of a message.
   *
   * @throws IllegalArgumentException if the data is not Base64
   */
  public static byte[] payload(TopicJson.Message message) {
    return PayloadText.decode(message.text(), message.data());
  }
}
