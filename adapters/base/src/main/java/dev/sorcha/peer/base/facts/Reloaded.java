package dev.sorcha.peer.base.facts;

import java.util.List;

/**
 * Result of reading the configuration of a running node again.
 *
 * @param changed settings that are in force at once
 * @param needRestart settings that only a restart applies
 * @param mistakes reasons for which nothing changed; then the other lists are empty
 */
public record Reloaded(List<Change> changed, List<Change> needRestart, List<String> mistakes) {

  public Reloaded {
    changed = List.copyOf(changed);
    needRestart = List.copyOf(needRestart);
    mistakes = List.copyOf(mistakes);
  }

  /**
   * A changed setting.
   *
   * @param before value in force until the reload; a password is hidden
   * @param after configured value
   * @param origin origin of the configured value, as in {@link Setting}
   */
  public record Change(String key, String before, String after, String origin) {}

  /** Nothing changed, for these reasons. */
  public static Reloaded refused(List<String> mistakes) {
    return new Reloaded(List.of(), List.of(), mistakes);
  }
}
