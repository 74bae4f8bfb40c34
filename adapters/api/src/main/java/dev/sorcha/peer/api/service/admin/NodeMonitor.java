package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.events.EventFile;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The health, metrics and events of a node, which are kept outside its core and its store. */
public interface NodeMonitor {

  NodeFacts facts();

  /** Returns the version of this program. Does not block. */
  String version();

  /** Returns findings that are at most half a second old. Blocks for about a second at most. */
  HealthVerdict health();

  /** Returns the names of this node and its peers. */
  PeerNames names();

  /** Returns the carrier of this node's last dial of each peer. Does not block. */
  Map<PeerId, String> carriers();

  /** Whether the settings allow this node to open streams. */
  boolean prefersStreams();

  /** Whether this node was given a peer to dial, and no address at which to be dialled. */
  boolean isConfiguredAsBranch();

  /** Returns the name of the node's network; empty for the unnamed one. */
  String networkName();

  /** Returns the later of this node's time and that of its linked peers. Does not block. */
  Instant latestTime();

  /** Returns the measurements for the success criteria. Does not block. */
  Measured measured();

  /** Returns the backlogs of all named subscribers, about a second old. Does not block. */
  List<Facts.Backlog> backlogs();

  /** Returns what members had yet to read of this node's log at the last check. Does not block. */
  List<Facts.Unread> unread();

  /** Returns the traffic since the start. Does not block. */
  TrafficTotals traffic();

  /** Returns the eleven metrics of the original services under their original names. */
  Map<String, Object> originalMetrics();

  /** Returns what this node has recorded about the route of a transaction. */
  Trail trace(TxId id);

  /** Returns the event log. Only a node with local listeners has one. */
  EventFile events();

  /** Logs a change that an operator has asked for. */
  void recordAction(String action, String target);

  /** Counts a submission that was too large to be passed to the core. */
  void countOversizedSubmission();
}
