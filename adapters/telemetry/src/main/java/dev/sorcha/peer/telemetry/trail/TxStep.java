package dev.sorcha.peer.telemetry.trail;

import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;

/** Something that happened to a transaction in this node. Codes are stable words. */
public sealed interface TxStep {

  /** An application submitted the transaction. */
  record Submitted(TxId id) implements TxStep {}

  /** The application learned that the transaction is accepted, or was accepted earlier. */
  record Confirmed(TxId id, boolean already) implements TxStep {}

  /** The application learned that the transaction is refused. */
  record Refused(TxId id, String code) implements TxStep {}

  /** The node began to save the transaction. */
  record Saving(TxId id) implements TxStep {}

  /** The transaction is on disk. */
  record Saved(TxId id, boolean relayed) implements TxStep {}

  /** The transaction could not be saved. */
  record NotSaved(TxId id, String code) implements TxStep {}

  /** A peer showed that it has the transaction. */
  record Heard(TxId id, PeerId peer, String how) implements TxStep {}

  /** The node requested the transaction from a peer. */
  record Asked(TxId id, PeerId peer, String how) implements TxStep {}

  /** A peer did not serve a request. */
  record Missed(TxId id, PeerId peer, String code, String detail) implements TxStep {}

  /** The time for a request is over. The peer may have answered. */
  record Expired(TxId id, PeerId peer) implements TxStep {}

  /** Verified bytes arrived for the first time: by push, get or chunks. */
  record Arrived(TxId id, PeerId peer, int sizeBytes, String via) implements TxStep {}

  /** The node announced the transaction to a peer. */
  record Told(TxId id, PeerId peer, String how) implements TxStep {}

  /** The node sent the transaction to a peer that had not called for it by a request. */
  record Pushed(TxId id, PeerId peer) implements TxStep {}

  /** A further exchange with a peer, which only the answer of {@code trace} shows. */
  record Exchanged(TxId id, Trail.What what, PeerId peer, String detail) implements TxStep {}

  /** The core published an event. It may concern no transaction. */
  record Published(NodeEvent event) implements TxStep {}

  /** A link to a peer ended, and all requests on it failed. */
  record LinkLost(PeerId peer) implements TxStep {}
}
