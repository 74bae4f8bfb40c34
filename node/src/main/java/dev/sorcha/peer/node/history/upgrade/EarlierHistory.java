package dev.sorcha.peer.node.history.upgrade;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;

/** Reads what earlier releases kept in {@code history.json}. The next save writes today's form. */
public final class EarlierHistory {

  private EarlierHistory() {}

  /** Version 0.1.0 kept a plain sequence for each archive node. It becomes a cursor in run 0. */
  public static Map<PeerId, CatchUpState.Cursor> cursors(JsonNode root) {
    Map<PeerId, CatchUpState.Cursor> cursors = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> row : root.path("cursors").properties()) {
      var position = new LogPosition(0, row.getValue().asLong(0));
      var cursor = new CatchUpState.Cursor(position, 0, 0, 0, OptionalInstant.NONE, true);
      PeerId.named(row.getKey()).ifPresent(peer -> cursors.put(peer, cursor));
    }
    return cursors;
  }

  /** Where a reader's cursor in run 0 lies in this node's log; empty if it has read nothing. */
  public static OptionalLong resolve(LogPosition cursor) {
    return cursor.position() == 0 ? OptionalLong.empty() : OptionalLong.of(cursor.position());
  }

  /**
   * Releases up to 0.5.0 did not save whether the node has caught up. Any cursor counts as that.
   */
  public static boolean hasCaughtUp(JsonNode catchUp) {
    return !catchUp.path("cursors").isEmpty();
  }

  /**
   * The member that says until when the node lacked a cursor for some members. Version 0.2.0 did
   * not save it, and in a large network kept cursors only for its neighbours.
   */
  public static String untrackedUntilIn(JsonNode catchUp) {
    return catchUp.has("untrackedUntil") ? "untrackedUntil" : "completeUntil";
  }
}
