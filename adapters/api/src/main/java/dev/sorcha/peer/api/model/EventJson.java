package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.LoggedEvent;
import java.util.List;

/** The JSON documents about the event log. */
public final class EventJson {

  public static final String SCHEMA = "events/v1";

  private EventJson() {}

  /**
   * A page of the event log, oldest first.
   *
   * @param last cursor of the next page: the newest sequence that was searched
   * @param newest newest sequence in the log
   */
  public record Page(String schema, List<LoggedEvent> events, long last, long newest) {}
}
