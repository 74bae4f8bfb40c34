package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An event for operators. {@code node.metrics} writes each into the log and counts some. {@code
 * Driver} also tells the store when a suspected partition begins and ends.
 */
public sealed interface NodeEvent {

  /**
   * A peer became reachable.
   *
   * @param isLinked whether it has a link, which the path rest may have too
   */
  record PeerUp(PeerId peer, String path, boolean isLinked) implements NodeEvent {

    /** A peer that has a link if its path is a stream. */
    public PeerUp(PeerId peer, String path) {
      this(peer, path, path.startsWith("stream"));
    }
  }

  /** A peer became unreachable. */
  record PeerDown(PeerId peer, String reason) implements NodeEvent {}

  /**
   * The node chose a transport for a peer.
   *
   * @param transport the transport
   * @param reason why better ones are not used, as text
   * @param nextTry when better ones are tried again; empty if there is none
   */
  record TransportChosen(
      PeerId peer, PeerAddress at, Transport transport, String reason, Optional<Instant> nextTry)
      implements NodeEvent {}

  /** A peer failed several times in a row, and is left alone for a while. */
  record BreakerOpened(PeerId peer, int failures, Instant until) implements NodeEvent {}

  /** A peer that was left alone answers again. */
  record BreakerClosed(PeerId peer) implements NodeEvent {}

  /** A dial failed on every suitable transport. */
  record DialFailed(PeerAddress address, Failure failure) implements NodeEvent {}

  /** No bootstrap node answered. */
  record BootstrapSilent(int tried, Duration nextTry) implements NodeEvent {}

  /** A discovery round ended with new peers. */
  record PeersDiscovered(PeerId from, int added, int known) implements NodeEvent {}

  /**
   * A discovery round ended.
   *
   * @param number counts rounds since the start, from 1
   * @param asked number of peers asked
   * @param answered number of peers that answered
   * @param heard entries in their lists
   * @param added entries that were new and accepted
   * @param refused entries that break an address rule
   * @param known size of the peer table
   */
  record RoundEnded(
      int number, int asked, int answered, int heard, int added, int refused, int known)
      implements NodeEvent {}

  /** A peer answered for the first time at its announced address. */
  record PeerVerified(PeerId peer, PeerAddress at) implements NodeEvent {}

  /**
   * A check of a peer failed.
   *
   * @param failures failed checks in a row
   */
  record CheckFailed(PeerId peer, int failures, Failure failure) implements NodeEvent {}

  /**
   * This node or the peer refuses the other's certificate or network.
   *
   * @param byPeer whether the peer refuses this node
   * @param detail one line for people
   */
  record Excluded(PeerId peer, boolean byPeer, Exclusion why, String detail) implements NodeEvent {}

  /**
   * The network's authority removed a member.
   *
   * @param self whether that is this node
   */
  record MemberRemoved(Removal removal, boolean self) implements NodeEvent {}

  /** A peer left the table. */
  record PeerRemoved(PeerId peer, String reason) implements NodeEvent {}

  /** A link is silent; other peers are asked whether they reach its peer. */
  record PeerSuspected(PeerId peer, Duration silentFor) implements NodeEvent {}

  /**
   * The node may be cut off from a part of the network.
   *
   * @param signs the evidence, as text
   */
  record PartitionSuspected(List<String> signs) implements NodeEvent {
    public PartitionSuspected {
      signs = List.copyOf(signs);
    }
  }

  /** The signs of a partition are gone. */
  record PartitionOver(Duration lasted) implements NodeEvent {}

  /** The node announces another address. */
  record AddressChanged(String address, String source) implements NodeEvent {}

  /** Peers that dialled back agree whether this node can be dialled. */
  record ReachabilityChanged(AddressView.Verdict verdict, String reason) implements NodeEvent {}

  /** The network state changed. */
  record StateChanged(NetworkState from, NetworkState to, String reason) implements NodeEvent {}

  /** An own submission is durable. */
  record Accepted(TxId id, int sizeBytes) implements NodeEvent {}

  /** A new body arrived and matches its ID. */
  record Learned(TxId id, PeerId from, int sizeBytes) implements NodeEvent {}

  /** A known body arrived again. */
  record DuplicateBody(TxId id, PeerId from) implements NodeEvent {}

  /** The transfer of a large transaction started. */
  record TransferBegun(TxId id, int sizeBytes) implements NodeEvent {}

  /** A source of a large transaction stopped serving; others continue after this many chunks. */
  record TransferMoved(TxId id, PeerId from, int chunks, String reason) implements NodeEvent {}

  /** All chunks of a large transaction are here and match its ID. */
  record TransferEnded(TxId id, int sizeBytes, int sources, Duration took) implements NodeEvent {}

  /** The chunks of a large transaction were discarded. */
  record TransferFailed(TxId id, int chunks, String reason) implements NodeEvent {}

  /** An own submission reached custody and left the outbox. */
  record InCustody(TxId id, int peers) implements NodeEvent {}

  /** An attempt failed: no peer took an own submission. */
  record AttemptFailed(TxId id, int attempts, Duration pause, String reason) implements NodeEvent {}

  /** An own submission became a dead letter after its last attempt. */
  record DeadLettered(DeadLetter letter) implements NodeEvent {}

  /** The limit for dead letters is reached: further ones stay in the outbox. */
  record DeadLettersFull(int kept) implements NodeEvent {}

  /** A dead letter returned to the outbox, by an operator or a repeated submission. */
  record DeadLetterRetried(TxId id) implements NodeEvent {}

  /** An operator discarded a dead letter: the outbox no longer offers it. */
  record DeadLetterDiscarded(TxId id, String reason) implements NodeEvent {}

  /**
   * The store pruned transactions that a named subscriber had not acknowledged. Its delivery is
   * paused until an operator resumes it; relaying continues.
   *
   * @param after transactions after this sequence, up to {@code through}, may be missing
   */
  record SubscriberSuspended(String subscriber, long after, long through) implements NodeEvent {}

  /** The stored bytes of this many transactions were found damaged or missing. */
  record StorageDamaged(long transactions) implements NodeEvent {}

  /**
   * The bytes of this many damaged transactions are back.
   *
   * @param left the number that still await their repair
   */
  record StorageRepaired(long transactions, long left) implements NodeEvent {}

  /**
   * The node is being drained.
   *
   * @param waiting entries in the outbox
   * @param atMost longest wait
   */
  record Draining(int waiting, Duration atMost) implements NodeEvent {}

  /**
   * Draining ended.
   *
   * @param waiting entries that are left, and stay on disk
   */
  record Drained(int waiting) implements NodeEvent {}

  /** No announcer served a transaction; the next announcement starts a new fetch. */
  record PullExhausted(TxId id, int asked) implements NodeEvent {}

  /** An announcement was dropped, because of a bound or the size limit. */
  record AnnouncementIgnored(TxId id, PeerId from, String reason) implements NodeEvent {}

  /**
   * This node lacks transactions that a peer had and that no neighbour has served.
   *
   * @param ids some of them; empty if the node cannot tell which they are
   * @param age the time since the newest one reached that peer, or zero if that is unknown
   */
  record TransactionsMissed(List<TxId> ids, Duration age) implements NodeEvent {
    public TransactionsMissed {
      ids = List.copyOf(ids);
    }
  }

  /** A peer announced a transaction above this node's size limit, which the node will lack. */
  record TransactionTooLarge(TxId id, PeerId from, long sizeBytes, int limitBytes)
      implements NodeEvent {}

  /**
   * A peer violated the protocol.
   *
   * @param score of the peer, with this violation
   */
  record Offended(PeerId peer, Offence offence, String detail, int score) implements NodeEvent {

    /** An offence without a score. */
    public Offended(PeerId peer, Offence offence, String detail) {
      this(peer, offence, detail, 0);
    }
  }

  /**
   * A peer met one of its limits, for the first time in a minute.
   *
   * @param most the limit
   */
  record LimitReached(PeerId peer, Limit limit, long most) implements NodeEvent {}

  /** The score of a peer changed without a violation. */
  record ScoreChanged(PeerId peer, int score, String cause) implements NodeEvent {}

  /** A peer was banned for protocol violations. */
  record Banned(PeerId peer, Duration time, String reason) implements NodeEvent {}

  /** An operator banned a peer; permanently if no time is given. */
  record BannedByOperator(PeerId peer, Optional<Duration> time, String reason)
      implements NodeEvent {}

  /** An operator lifted a ban. */
  record Unbanned(PeerId peer) implements NodeEvent {}

  /** The store could not commit a body. */
  record StorageFailed(TxId id, String detail) implements NodeEvent {}

  /**
   * A round of reconciliation by this node ended.
   *
   * @param symbols coded symbols received
   * @param lacking transactions missing here
   * @param told transactions missing at the other end
   */
  record Reconciled(PeerId peer, RoundResult result, int symbols, int lacking, int told)
      implements NodeEvent {}

  /** Results of a round of reconciliation. */
  enum RoundResult {
    /** Both ends had the same transactions. */
    ALIKE,
    /** All differences were found. */
    DECODED,
    /** Too much differs for one round: slices follow. */
    DIVIDED,
    /** Too much differs for slices: the other end's delivery log is read. */
    FAR,
    /** The other end refused the round. */
    REFUSED,
    /** The other end did not answer in time. */
    EXPIRED
  }

  /**
   * The node has recorded a gap, because no neighbour has supplied what a log showed to be missing.
   *
   * @param source the node whose log has or had the transactions
   * @param count how many are certainly missing; 0 if the loss is only possible
   * @param isPassedOn whether it is the gap of a neighbour through which this node would get them
   */
  record TransactionsLost(PeerId source, long count, boolean isPassedOn) implements NodeEvent {}

  /** The node fetches a backlog from the log of a peer, which need not be an archive node. */
  record HistoryBegun(PeerId archive, long after) implements NodeEvent {}

  /**
   * The node has stopped fetching a backlog.
   *
   * @param transactions fetched
   * @param bytes of their bodies
   * @param complete whether it has reached the end of the log
   * @param reason why it stopped, as text
   */
  record HistoryEnded(
      PeerId archive, long transactions, long bytes, Duration took, boolean complete, String reason)
      implements NodeEvent {}

  /** A peer's delivery log was read to its end. */
  record OrderRead(PeerId peer, int entries, int lacking) implements NodeEvent {}
}
