package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;

/**
 * A reminder for a state machine. Timers are never cancelled: the handler checks whether the
 * reminder still matters.
 */
public sealed interface Timer {

  /** Dial the bootstrap nodes again if the node has no link. */
  record BootstrapDue() implements Timer {}

  /** Ask a peer for its peer list. */
  record DiscoveryDue() implements Timer {}

  /** The time for answers in a discovery round is over. */
  record RoundExpired(int number) implements Timer {}

  /** Send recently reached peers to the peers that asked for them. */
  record NewsDue() implements Timer {}

  /** Check the next row of the peer table. */
  record RefreshDue() implements Timer {}

  /** Try a peer known only by hearsay. */
  record FeelerDue() implements Timer {}

  /** Retry a departed peer. */
  record DepartedDue() implements Timer {}

  /** Save the changed rows of the peer table. */
  record PeersSaveDue() implements Timer {}

  /** Check for silent links. */
  record LinksDue() implements Timer {}

  /** The time for answers about a silent peer is over. */
  record ReachExpired(PeerId peer) implements Timer {}

  /** The time for old links to prove themselves after a network change is over. */
  record ProbeExpired() implements Timer {}

  /** Ask every source for the node's own address. */
  record AddressDue() implements Timer {}

  /** Ask peers to dial back. */
  record DialBackDue() implements Timer {}

  /** Choose peers to dial: a backoff may be over. */
  record DialDue() implements Timer {}

  /** Check whether a nearer peer should replace a linked one. */
  record NearDue() implements Timer {}

  /** Begin or end an audit connection. */
  record VisitDue() implements Timer {}

  /** The search for a peer that serves withheld transactions takes its next step. */
  record SearchDue() implements Timer {}

  /** Try better transports to some peers. */
  record ClimbDue() implements Timer {}

  /** Repeat an unanswered call. */
  record RetryDue() implements Timer {}

  /** The time for the other end's hello is over. */
  record HelloExpired(LinkId link) implements Timer {}

  /** The time for a peer to serve a body is over. */
  record PullExpired(TxId id, PeerId peer) implements Timer {}

  /** Drop old announcements that no peer could serve. */
  record PullsSwept() implements Timer {}

  /** Ask peers without a log again for the transactions that they have not served. */
  record RefetchDue() implements Timer {}

  /** Check for stalled transfers of large transactions. */
  record TransfersDue() implements Timer {}

  /** Send delayed lists, or request transactions that waited for a push. */
  record GossipDue() implements Timer {}

  /** Start the next round of announcements for the oldest transactions. */
  record RoundDue() implements Timer {}

  /** Check the outbox for attempts, pauses and confirmations that are over. */
  record ReannounceDue() implements Timer {}

  /** The time of a caller that waits for an empty outbox is over. */
  record DrainExpired() implements Timer {}

  /** The time of a caller that waits for copies of a submission is over. */
  record CopiesExpired() implements Timer {}

  /** The time for answers to a trace is over. */
  record TraceExpired(long number) implements Timer {}

  /** The time for a peer to serve a pruned body is over. */
  record RefillExpired(long number, PeerId peer) implements Timer {}

  /** Check the timeouts of tunnels and of the calls in them. */
  record TunnelsDue() implements Timer {}

  /** Ask peers when they last heard of each node. */
  record SummariesDue() implements Timer {}

  /** Check the transfers of history, and begin due ones. */
  record HistoryDue() implements Timer {}

  /** Begin due rounds of reconciliation, and end stuck ones. */
  record ReconcileDue() implements Timer {}
}
