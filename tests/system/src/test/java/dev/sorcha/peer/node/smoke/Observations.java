package dev.sorcha.peer.node.smoke;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the calls of the smoke test share: their placeholders, and what they have seen. */
final class Observations {

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$([A-Z_]+)");

  /** The value of each $NAME in a call. */
  final Map<String, String> placeholders = new ConcurrentHashMap<>();

  /** The commands, routes and methods that were called. */
  final Set<String> called = ConcurrentHashMap.newKeySet();

  /** Calls with an unexpected outcome. All are collected, so that one run reports them together. */
  final List<String> failures = new CopyOnWriteArrayList<>();

  /** Returns the calls of a text, one per line, with their placeholders filled in. */
  List<String> calls(String text) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(name ->
            Matcher.quoteReplacement(placeholders.getOrDefault(name.group(1), name.group())))
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .toList();
  }

  void expect(String call, Object expected, Object actual, Object details) {
    if (!expected.toString().equals(actual.toString())) {
      failures.add("%s%n  gave %s: %.600s".formatted(call, actual, details));
    }
  }
}
