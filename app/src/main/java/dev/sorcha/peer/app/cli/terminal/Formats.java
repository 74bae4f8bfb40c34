package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.core.model.TextWidth;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Formats values and tables as text. */
public final class Formats {

  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);
  private static final Duration HALF_A_DAY = Duration.ofHours(12);
  private static final DateTimeFormatter HOUR_AND_MINUTE =
      DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT);

  private Formats() {}

  /** Returns the first ten digits of an ID, the short form in all text output. */
  public static String shortId(String id) {
    return TxId.shorten(id);
  }

  /** How full the outbox is. Entries that a peer has stored take none of its places. */
  public static String outbox(int waiting, int copied, int capacity) {
    if (waiting == 0) {
      return "empty";
    }
    String places = (waiting - copied) + " of at most " + count(capacity, "transaction");
    return copied == 0 ? places : places + ", and " + copied + " more that a peer has stored";
  }

  /** {@code 12 s ago}, {@code in 3 min}, {@code now}. */
  public static String relative(Instant time, Instant now) {
    Duration past = Duration.between(time, now);
    String amount = amount(past.abs());
    if (amount.isEmpty()) {
      return "now";
    }
    return past.isNegative() ? "in " + amount : amount + " ago";
  }

  /** Formats a due time: {@code now}, {@code in 20 s}, {@code 11:42}, {@code in 2 d}. */
  public static String clock(Instant time, Instant now, ZoneId zone) {
    Duration left = Duration.between(now, time);
    return left.compareTo(ONE_MINUTE) < 0 || left.compareTo(HALF_A_DAY) > 0
        ? left.isNegative() ? "now" : relative(time, now)
        : HOUR_AND_MINUTE.format(time.atZone(zone));
  }

  /** Formats bytes in decimal units: {@code 3 KB}, {@code 70 MB}, {@code 2.0 GB}. */
  public static String size(long bytes) {
    if (bytes < 1_000_000) {
      return Math.ceilDiv(bytes, 1_000) + " KB";
    }
    return bytes < 1_000_000_000
        ? bytes / 1_000_000 + " MB"
        : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
  }

  /** {@code 1 check}, {@code 2 checks}. */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /**
   * Sanitises untrusted text for a terminal: replaces characters that could move the cursor or hide
   * text by a question mark, and truncates it.
   */
  public static String sanitize(String text, int max) {
    return PrintableText.of(text, max) + (text.codePointCount(0, text.length()) > max ? "..." : "");
  }

  /** Formats a duration without rounding: {@code 1 d}, {@code 90 min}, {@code 24 s}. */
  public static String duration(Duration time) {
    long seconds = time.toSeconds();
    return seconds % 86_400 == 0
        ? seconds / 86_400 + " d"
        : seconds % 3_600 == 0
            ? seconds / 3_600 + " h"
            : seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
  }

  /** Formats a duration in its largest unit only: {@code 2 min}; empty below a second. */
  public static String amount(Duration time) {
    if (time.toDays() > 0) {
      return time.toDays() + " d";
    }
    if (time.toHours() > 0) {
      return time.toHours() + " h";
    }
    if (time.toMinutes() > 0) {
      return time.toMinutes() + " min";
    }
    return time.toSeconds() > 0 ? time.toSeconds() + " s" : "";
  }

  /** Formats a heading and a row per item. */
  public static <T> List<String> table(
      List<String> columns, Iterable<T> items, Function<T, List<String>> cells) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(columns);
    items.forEach(item -> rows.add(cells.apply(item)));
    return table(rows);
  }

  /** Aligns columns to their widest cell; the last one is not padded. */
  public static List<String> table(List<List<String>> rows) {
    List<Integer> widths = new ArrayList<>();
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        int width = TextWidth.of(row.get(i));
        if (i == widths.size()) {
          widths.add(width);
        } else {
          widths.set(i, Math.max(widths.get(i), width));
        }
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(row.get(i)).repeat(' ', widths.get(i) - TextWidth.of(row.get(i)) + 2);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }
}
