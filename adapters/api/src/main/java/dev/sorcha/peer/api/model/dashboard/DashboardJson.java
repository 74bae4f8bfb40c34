package dev.sorcha.peer.api.model.dashboard;

import dev.sorcha.peer.base.facts.Setting;
import java.util.List;

/** The JSON documents about the configuration and the dashboard's charts. */
public final class DashboardJson {

  public static final String HISTORY_SCHEMA = "history/v1";
  public static final String CONFIG_SCHEMA = "config/v1";

  private DashboardJson() {}

  /** The effective configuration, in the order of the reference. */
  public record Config(String schema, List<Setting> settings) {}

  /**
   * Samples by column, oldest first; counters start at zero with the node.
   *
   * @param at Unix milliseconds
   */
  public record Columns(
      String schema,
      List<Long> at,
      List<Long> sentBytes,
      List<Long> receivedBytes,
      List<Long> submitted,
      List<Long> received,
      List<Long> reachable,
      List<Long> outbox) {}
}
