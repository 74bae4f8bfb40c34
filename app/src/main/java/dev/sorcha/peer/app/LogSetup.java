package dev.sorcha.peer.app;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Configures the log of the program before the first logger is created. An application that embeds
 * a node keeps its own configuration, so the jar has none that Logback finds by itself.
 */
final class LogSetup {

  private static final String LEVEL = "SORCHA_PEER_LOG";
  private static final String FILE = "logback.configurationFile";

  private static final List<String> LEVELS =
      List.of("off", "error", "warn", "info", "debug", "trace");

  /** Level names of other logging systems. */
  private static final Map<String, String> SYNONYMS =
      Map.of("warning", "warn", "information", "info", "none", "off", "all", "trace");

  private LogSetup() {}

  /**
   * Sets the properties that Logback reads. A system property overrides the environment.
   *
   * @return the problem with the level; empty if it is valid
   */
  static Optional<String> apply(Map<String, String> environment) {
    String given = System.getProperty(LEVEL, environment.getOrDefault(LEVEL, ""));
    Optional<String> level = level(given);
    if (level.isEmpty()) {
      return Optional.of(
          "%s: '%s' (expected: %s)".formatted(LEVEL, given, String.join(", ", LEVELS)));
    }
    System.setProperty(LEVEL, level.get());
    if (System.getProperty(FILE) == null) {
      System.setProperty(FILE, "dev/sorcha/peer/app/logback.xml");
    }
    return Optional.empty();
  }

  /** Parses a level; an empty text means the default. */
  static Optional<String> level(String text) {
    String word = text.strip().toLowerCase(Locale.ROOT);
    if (word.isEmpty()) {
      return Optional.of("info");
    }
    return Optional.of(SYNONYMS.getOrDefault(word, word)).filter(LEVELS::contains);
  }
}
