package dev.sorcha.peer.api.model.dashboard;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.service.admin.TrafficTotals;
import dev.sorcha.peer.base.facts.LoggedEvent;
import java.util.List;

/** The JSON documents about the dashboard's live stream. */
public final class LiveJson {

  private LiveJson() {}

  /**
   * Status and counters at one moment. Times are Unix milliseconds.
   *
   * @param statusAt time of the core's last answer; verdict and counters are newer
   */
  public record Now(long at, long statusAt, NodeJson.Status status, TrafficTotals flow) {}

  /**
   * New and changed peers.
   *
   * @param full true if these are all peers and replace earlier ones
   * @param total size of the peer table, of which at most 2,000 are sent
   * @param absent all peers lost within the last 72 hours, newest first
   */
  public record Peers(
      boolean full,
      int total,
      int failureThreshold,
      List<PeerJson.Peer> changed,
      List<String> removed,
      List<PeerJson.Peer> absent) {}

  public record Deliveries(List<DeliveryJson.Row> rows) {}

  public record Events(List<LoggedEvent> events) {}
}
