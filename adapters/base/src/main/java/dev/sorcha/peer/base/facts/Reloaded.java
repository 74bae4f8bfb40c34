package dev.sorcha.peer.base.facts;

import java.util.List;
import java.util.Optional;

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

  /** Names the defaults that are in force, which a closed network raises above the usual ones. */
  public Reloaded withDefaultsOf(List<Setting> before, List<Setting> after) {
    List<Change> inForce =
        changed.stream()
            .map(it ->
                new Change(
                    it.key,
                    defaultIn(before, it.key).orElse(it.before),
                    defaultIn(after, it.key).orElse(it.after),
                    it.origin))
            .toList();
    return new Reloaded(inForce, needRestart, mistakes);
  }

  private static Optional<String> defaultIn(List<Setting> settings, String key) {
    return settings.stream()
        .filter(it -> it.key().equals(key) && it.origin().equals("default"))
        .map(Setting::value)
        .findAny();
  }

  /** Nothing changed, for these reasons. */
  public static Reloaded refused(List<String> mistakes) {
    return new Reloaded(List.of(), List.of(), mistakes);
  }
}
