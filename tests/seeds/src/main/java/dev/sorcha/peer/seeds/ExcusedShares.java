package dev.sorcha.peer.seeds;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Sums up how many deliveries random tests were owed, and how many they excused for each cause. */
public final class ExcusedShares {
  private static final String OWED = "owed ";
  private static final String EXCUSED = "excused ";

  private final Map<String, Long> counts = new TreeMap<>();

  /** Counts one owed delivery of a kind, such as "messages", with its excuse if it needed one. */
  public void count(String kind, Optional<String> cause) {
    counts.merge(OWED + kind, 1L, Long::sum);
    cause.ifPresent(it -> counts.merge(EXCUSED + kind + " " + it, 1L, Long::sum));
  }

  /** Returns the report entries that a test publishes for a {@link SeedSearch}. */
  public Map<String, String> toEntries() {
    Map<String, String> entries = new TreeMap<>();
    counts.forEach((key, count) -> entries.put(key, count.toString()));
    return entries;
  }

  /** Adds a report entry, if it comes from {@link #toEntries}. */
  public void addEntry(String key, String count) {
    if (key.startsWith(OWED) || key.startsWith(EXCUSED)) {
      counts.merge(key, Long.parseLong(count), Long::sum);
    }
  }

  /** Returns a line for each kind, followed by one for each of its causes. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    withPrefix(OWED)
        .forEach((kind, owed) -> {
          Map<String, Long> causes = withPrefix(EXCUSED + kind + " ");
          long excused = causes.values().stream().mapToLong(Long::longValue).sum();
          lines.add(
              share(excused, owed)
                  + " of "
                  + owed
                  + " owed deliveries of "
                  + kind
                  + " were excused");
          causes.forEach(
              (cause, count) -> lines.add(share(count, owed) + "   " + cause + " (" + count + ")"));
        });
    return lines;
  }

  private Map<String, Long> withPrefix(String prefix) {
    Map<String, Long> found = new TreeMap<>();
    counts.forEach((key, count) -> {
      if (key.startsWith(prefix)) {
        found.put(key.substring(prefix.length()), count);
      }
    });
    return found;
  }

  private static String share(long part, long whole) {
    return String.format(Locale.ROOT, "%6.2f%%", 100.0 * part / whole);
  }
}
