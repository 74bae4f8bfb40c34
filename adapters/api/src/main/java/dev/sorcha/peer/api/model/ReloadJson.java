package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.Reloaded;
import java.util.List;

/** The JSON documents about reloading the configuration. */
public final class ReloadJson {

  public static final String SCHEMA = "config-reload/v1";

  private ReloadJson() {}

  /**
   * The answer. With mistakes, nothing changed.
   *
   * @param changed in force at once
   */
  public record Answer(
      String schema,
      List<Reloaded.Change> changed,
      List<Reloaded.Change> needRestart,
      List<String> mistakes) {}
}
