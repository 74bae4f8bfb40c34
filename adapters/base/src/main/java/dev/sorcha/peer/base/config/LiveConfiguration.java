package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.facts.Reloaded;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of a running node. It can be read again from the same file, environment and
 * options; {@link Keys#LIVE} changes at once, and everything else keeps its value until a restart.
 * Thread-safe.
 */
public final class LiveConfiguration {

  private final Optional<Path> file;
  private final Map<String, String> environment;
  private final ConfigOptions options;
  private Configuration.Draft inForce;
  private Configuration current;

  /**
   * Reads the configuration for a start.
   *
   * @param environment variables that set keys, also for {@code ${NAME}} in the file
   * @throws ConfigException with all errors
   */
  public LiveConfiguration(
      Optional<Path> file, Map<String, String> environment, ConfigOptions options)
      throws ConfigException {
    this.file = file;
    this.environment = environment;
    this.options = options;
    this.inForce = Configuration.draft(file, environment, options);
    this.current = inForce.build();
  }

  /** Returns the configuration in force. */
  public synchronized Configuration current() {
    return current;
  }

  /**
   * Reads the configuration again. The old one stays in force after a mistake, if the file has
   * become empty, and if the new one lacks a {@link Purpose} of the node.
   */
  public synchronized Reloaded reload() {
    Configuration.Draft read;
    try {
      // An empty file is usually a failed template or a full disk, not a wish for the defaults.
      boolean mayBeEmpty = file.filter(current::isFrom).isEmpty();
      read = Configuration.draft(file, mayBeEmpty, environment, options);
      Set<Purpose> dropped = Purpose.of(current.settings());
      dropped.removeAll(Purpose.of(read.build().settings()));
      if (!dropped.isEmpty()) {
        return Reloaded.refused(dropped.stream().map(Purpose::refusal).toList());
      }
      List<Reloaded.Change> changed = new ArrayList<>();
      List<Reloaded.Change> needRestart = new ArrayList<>();
      Map<Key<?>, Given> next = new LinkedHashMap<>();
      for (Key<?> key : Keys.ALL) {
        boolean live = Keys.LIVE.contains(key);
        if (!read.all(key).equals(inForce.all(key))) {
          (live ? changed : needRestart)
              .add(
                  new Reloaded.Change(
                      key.path(),
                      inForce.setting(key).value(),
                      read.setting(key).value(),
                      read.setting(key).origin()));
        }
        (live ? read : inForce).given(key).ifPresent(value -> next.put(key, value));
      }
      Configuration.Draft merged = new Configuration.Draft(next);
      current = merged.build();
      inForce = merged;
      return new Reloaded(changed, needRestart, List.of());
    } catch (ConfigException wrong) {
      return Reloaded.refused(wrong.problems());
    }
  }
}
