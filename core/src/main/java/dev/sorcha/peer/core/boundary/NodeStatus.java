package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of the node at one moment, for status pages and commands.
 *
 * @param queue the outbox and the dead letters
 * @param pulling transactions announced and wanted, but not here
 * @param seen IDs in the exact seen set
 * @param network the health of the network
 * @param discovery the state of peer discovery
 * @param peers all rows of the peer table
 * @param limited peers that met one of their limits in the last minute, in the table or not
 * @param usages the use of bounded resources
 * @param history the transfer of history from and to this node
 * @param leaves the linked leaves, which are not among the peers
 */
public record NodeStatus(
    PeerId self,
    NetworkState state,
    String reason,
    Queue queue,
    int pulling,
    int seen,
    Network network,
    Discovery discovery,
    List<PeerView> peers,
    Map<PeerId, List<Limit>> limited,
    List<Usage> usages,
    History history,
    CatchingUp catchingUp,
    List<PeerId> leaves) {

  public NodeStatus {
    peers = List.copyOf(peers);
    limited = Collections.unmodifiableMap(new LinkedHashMap<>(limited));
    usages = List.copyOf(usages);
    leaves = List.copyOf(leaves);
  }

  /** The state of a node whose peers keep their limits. */
  public NodeStatus(
      PeerId self,
      NetworkState state,
      String reason,
      Queue queue,
      int pulling,
      int seen,
      Network network,
      Discovery discovery,
      List<PeerView> peers) {
    this(
        self,
        state,
        reason,
        queue,
        pulling,
        seen,
        network,
        discovery,
        peers,
        Collections.emptyMap(),
        List.of(),
        History.NONE,
        CatchingUp.NONE,
        List.of());
  }

  /** The limits that a peer met in the last minute. */
  public List<Limit> limitsOf(PeerId peer) {
    return limited.getOrDefault(peer, List.of());
  }

  /** Number of reachable peers. */
  public int reachable() {
    return (int) peers.stream().filter(PeerView::reachable).count();
  }

  /** Number of reachable peers with recent signs of life. */
  public int answering() {
    return (int) peers.stream().filter(peer -> peer.presence() == Presence.ANSWERS).count();
  }

  /** Accepted transactions that are not in custody. */
  public int outbox() {
    return queue.waiting();
  }

  /**
   * The outbox and the dead letters.
   *
   * @param waiting accepted transactions that are not in custody
   * @param waitingBytes bytes of entries and dead letters, neither of which may be pruned
   * @param capacity limit for entries; without one, the number that fit at their average size
   * @param inFlight entries that were announced and not acknowledged
   * @param oldest when the oldest entry was accepted
   * @param dead number of dead letters
   * @param draining whether submissions are refused until the outbox is empty and the node ends
   * @param copied entries that a peer has stored and that do not count against the capacity
   * @param peerMissing whether the oldest entry waits for a peer that is not reachable
   * @param full whether submissions are refused for lack of room
   * @param capacityBytes limit for {@code waitingBytes}
   */
  public record Queue(
      int waiting,
      long waitingBytes,
      int capacity,
      int inFlight,
      Optional<Instant> oldest,
      int dead,
      boolean draining,
      int copied,
      boolean peerMissing,
      boolean full,
      long capacityBytes) {

    /** The queue of a node that has accepted nothing. */
    public static final Queue EMPTY = new Queue(0, 0, 10_000, 0, Optional.empty(), 0, false);

    /** A queue with the default limit of bytes. */
    public Queue(
        int waiting,
        long waitingBytes,
        int capacity,
        int inFlight,
        Optional<Instant> oldest,
        int dead,
        boolean draining,
        int copied,
        boolean peerMissing,
        boolean full) {
      this(
          waiting,
          waitingBytes,
          capacity,
          inFlight,
          oldest,
          dead,
          draining,
          copied,
          peerMissing,
          full,
          512L << 20);
    }

    /** A queue none of whose entries has a copy on a peer. */
    public Queue(
        int waiting,
        long waitingBytes,
        int capacity,
        int inFlight,
        Optional<Instant> oldest,
        int dead,
        boolean draining) {
      this(
          waiting,
          waitingBytes,
          capacity,
          inFlight,
          oldest,
          dead,
          draining,
          0,
          false,
          waiting >= capacity);
    }

    /** The entries that count against the capacity. */
    public int counted() {
      return waiting - copied;
    }
  }

  /**
   * The transfer of history.
   *
   * @param archive whether this node keeps everything and serves it
   * @param from the archive node whose delivery log is being read
   * @param transactions fetched since the start
   * @param bytes of their bodies
   * @param reached progress through that log, which grows by one per transaction
   * @param end the value of {@code reached} at which the fetch is complete
   * @param readers peers that read from this node
   */
  public record History(
      boolean archive,
      HistoryPhase phase,
      Optional<PeerId> from,
      long transactions,
      long bytes,
      long reached,
      long end,
      int readers) {

    /** The state of a node that neither fetches nor serves the history. */
    public static final History NONE =
        new History(false, HistoryPhase.OFF, Optional.empty(), 0, 0, 0, 0, 0);

    /** The transactions that this node has yet to compare or fetch. */
    public long remaining() {
      return Math.max(0, end - reached);
    }
  }

  /**
   * Where this node and the members that read its log stand.
   *
   * @param backlog present while this node fetches one
   * @param readers how far each member has read this node's log, also while it is away
   * @param losses the latest gaps of this node, oldest first
   * @param condition what this node tells its leaves about itself
   * @param staleHubs a leaf's hubs, while it knows that none of them has everything
   * @param unserved how many transactions this node lacks that each neighbour has listed and not
   *     served; each one counts for a single neighbour
   * @param pullingFromLeaves the part of {@link NodeStatus#pulling} that only leaves have announced
   * @param areLogsRead whether this node has read the linked logs, of which there is at least one,
   *     and has recorded whatever it could not get as a loss
   */
  public record CatchingUp(
      Optional<Backlog> backlog,
      Map<PeerId, Long> readers,
      List<CatchUpState.RecordedLoss> losses,
      NodeCondition condition,
      Map<PeerId, NodeCondition> staleHubs,
      Map<PeerId, Integer> unserved,
      int pullingFromLeaves,
      boolean areLogsRead) {

    public static final CatchingUp NONE =
        new CatchingUp(Optional.empty(), Collections.emptyMap(), List.of());

    public CatchingUp {
      readers = Collections.unmodifiableMap(new LinkedHashMap<>(readers));
      losses = List.copyOf(losses);
      staleHubs = Collections.unmodifiableMap(new LinkedHashMap<>(staleHubs));
      unserved = Collections.unmodifiableMap(new LinkedHashMap<>(unserved));
    }

    /** The status of a node that is current, as are its hubs. */
    public CatchingUp(
        Optional<Backlog> backlog,
        Map<PeerId, Long> readers,
        List<CatchUpState.RecordedLoss> losses) {
      this(
          backlog,
          readers,
          losses,
          NodeCondition.CURRENT,
          Collections.emptyMap(),
          Collections.emptyMap(),
          0,
          false);
    }

    /** The same status with these conditions. */
    public CatchingUp with(NodeCondition own, Map<PeerId, NodeCondition> stale) {
      return new CatchingUp(
          backlog, readers, losses, own, stale, unserved, pullingFromLeaves, areLogsRead);
    }

    /** The same status with these counts of unserved transactions. */
    public CatchingUp withUnserved(Map<PeerId, Integer> counts) {
      return new CatchingUp(
          backlog, readers, losses, condition, staleHubs, counts, pullingFromLeaves, areLogsRead);
    }

    /** The same status with this number of transactions that only leaves have announced. */
    public CatchingUp withPullingFromLeaves(int count) {
      return new CatchingUp(
          backlog, readers, losses, condition, staleHubs, unserved, count, areLogsRead);
    }

    /** The same status with this state of the linked logs. */
    public CatchingUp withLogsRead(boolean areRead) {
      return new CatchingUp(
          backlog, readers, losses, condition, staleHubs, unserved, pullingFromLeaves, areRead);
    }

    /** The number of unserved transactions of all neighbours. */
    public long unservedTotal() {
      return unserved.values().stream().mapToLong(Integer::longValue).sum();
    }
  }

  /**
   * The progress through a neighbour's log.
   *
   * @param done the records that this read has compared or fetched
   * @param remaining the records after them, of which this node may have some
   * @param elapsed the time since this read began
   * @param doneBytes the bytes that have arrived in that time, including parts of large bodies
   * @param remainingBytes the bytes that are known to be still to come
   * @param hasUnknownSizes whether some of the remaining records are not yet listed or compared,
   *     and so may add any number of bytes
   * @param rate how fast the bodies arrive
   */
  public record Backlog(
      PeerId from,
      long done,
      long remaining,
      Duration elapsed,
      long doneBytes,
      long remainingBytes,
      boolean hasUnknownSizes,
      Rate rate) {

    /**
     * So many bytes have arrived within a time.
     *
     * @param idle how long ago that time ended, with the last of them
     */
    public record Rate(long bytes, Duration took, Duration idle) {}

    /** The progress of a read whose bytes have arrived evenly. */
    public Backlog(
        PeerId from,
        long done,
        long remaining,
        Duration elapsed,
        long doneBytes,
        long remainingBytes,
        boolean hasUnknownSizes) {
      this(
          from,
          done,
          remaining,
          elapsed,
          doneBytes,
          remainingBytes,
          hasUnknownSizes,
          new Rate(doneBytes, elapsed, Duration.ZERO));
    }

    /** The progress of a read that is measured in records alone. */
    public Backlog(PeerId from, long done, long remaining, Duration elapsed) {
      this(from, done, remaining, elapsed, 0, 0, false);
    }

    /**
     * The remaining time at the average rate so far; empty until that rate and the size of the rest
     * are known.
     */
    public Optional<Duration> timeLeft() {
      if (hasUnknownSizes) {
        return Optional.empty();
      }
      if (remainingBytes == 0) {
        return extrapolate(elapsed, done, remaining);
      }
      // A few small bodies measure the round trip, and say nothing about a long download.
      if (rate.bytes() < Math.min(Chunk.SIZE, remainingBytes / 10)) {
        return Optional.empty();
      }
      // A body counts only once it is whole, so a pause is progress until the next one is overdue.
      boolean isOnTime =
          extrapolate(rate.took(), rate.bytes(), Math.min(remainingBytes, Frame.MAX_WHOLE))
              .filter(due -> due.compareTo(rate.idle()) > 0)
              .isPresent();
      return isOnTime
          ? extrapolate(rate.took(), rate.bytes(), remainingBytes)
              .map(all -> all.minusSeconds(rate.idle().toSeconds()))
          : extrapolate(rate.took().plus(rate.idle()), rate.bytes(), remainingBytes);
    }

    private static Optional<Duration> extrapolate(Duration took, long past, long ahead) {
      return past <= 0
          ? Optional.empty()
          : Optional.of(Duration.ofSeconds((long) Math.ceil(took.toMillis() / 1e3 * ahead / past)));
    }
  }

  /** This node's part of the network's history. */
  public enum HistoryPhase {
    /** The node does not ask for it. */
    OFF("off"),
    /** No archive node has been read to the end. */
    WAITING("waiting"),
    /**
     * An archive node sends what this node lacks, or its log is being compared for the first time.
     */
    FETCHING("fetching"),
    /** This node lacks a part, or no log has shown that it lacks nothing. */
    PARTIAL("partial"),
    /** This node had every transaction of the network when it last caught up. */
    COMPLETE("complete");

    private final String word;

    HistoryPhase(String word) {
      this.word = word;
    }

    /** The name in JSON and in commands. */
    public String word() {
      return word;
    }
  }

  /**
   * The health of the network.
   *
   * @param active peers that are linked or answered their last check
   * @param wanted number of reachable peers for ONLINE: the configured minimum, or all known peers
   *     if fewer
   * @param departed peers that left the table and are still tried
   * @param partitionSigns evidence for a partition, as text; empty if there is none
   * @param partitionSince when the partition was first suspected
   * @param bootstraps configured bootstrap nodes, without this node itself
   * @param absent peers that disappeared within the last 72 hours, the newest first; some are still
   *     in the table
   * @param otherKeys bootstrap addresses that answer with another key than the pinned one
   * @param sharedSince since when another process seems to use this node's key; empty if none does
   * @param full peers that have refused this node's last link because they had no free one
   */
  public record Network(
      int active,
      int wanted,
      int departed,
      List<String> partitionSigns,
      Optional<Instant> partitionSince,
      int bootstraps,
      List<Absent> absent,
      List<OtherKey> otherKeys,
      Optional<Instant> sharedSince,
      int full) {
    public Network {
      partitionSigns = List.copyOf(partitionSigns);
      absent = List.copyOf(absent);
      otherKeys = List.copyOf(otherKeys);
    }

    /** The health of a node without absent peers or bootstrap nodes. */
    public Network(
        int active,
        int wanted,
        int departed,
        List<String> partitionSigns,
        Optional<Instant> partitionSince) {
      this(
          active,
          wanted,
          departed,
          partitionSigns,
          partitionSince,
          0,
          List.of(),
          List.of(),
          Optional.empty(),
          0);
    }
  }

  /**
   * A bootstrap address that answers with another key than the pinned one.
   *
   * @param configured whether an operator configured the pinned ID; otherwise it was learned at the
   *     first contact
   */
  public record OtherKey(
      PeerAddress address, PeerId pinned, PeerId presented, boolean configured) {}

  /** Whether a peer shows signs of life. */
  public enum Presence {
    /** The peer is reachable, and its last sign of life is recent. */
    ANSWERS("answers"),
    /** The peer has a link, but a sign of life is overdue. */
    SILENT("silent"),
    /** The peer disappeared without a goodbye, or this node has restarted soon after that. */
    GONE("gone"),
    /** The peer announced its shutdown. */
    LEFT("left"),
    /** The peer's authority has revoked its certificate. */
    REVOKED("revoked"),
    /** This node has refused its last link, because its version is too old. */
    REFUSED("refused"),
    /** The peer is known but not linked, like most peers in a large network. */
    UNLINKED("unlinked");

    private final String word;

    Presence(String word) {
      this.word = word;
    }

    /** The name in JSON and in commands. */
    public String word() {
      return word;
    }
  }

  /**
   * A peer that disappeared.
   *
   * @param presence {@link Presence#GONE}, {@link Presence#LEFT} or {@link Presence#REVOKED}
   * @param since when it disappeared
   * @param tries failed attempts since then
   * @param nextTry when this node tries again; empty if the peer has no address
   * @param firstSeen when this node learned of the peer
   * @param lastFailure why the last attempt failed; empty if none was made since the start
   */
  public record Absent(
      PeerInfo info,
      Presence presence,
      Instant since,
      int tries,
      Optional<Instant> nextTry,
      Instant firstSeen,
      String lastFailure) {

    /** An absence of which nothing more is known. */
    public Absent(
        PeerInfo info, Presence presence, Instant since, int tries, Optional<Instant> nextTry) {
      this(info, presence, since, tries, nextTry, since, "");
    }
  }

  /**
   * Signs of life of one peer.
   *
   * @param since for a silent or absent peer: its last sign of life
   * @param latency the shortest of the last five round trips
   * @param measuredAt when the last round trip was measured
   */
  public record Signs(
      Presence presence,
      Optional<Instant> since,
      Optional<Duration> latency,
      Optional<Instant> measuredAt) {}

  /**
   * The state of peer discovery.
   *
   * @param phase the current phase
   * @param round number of rounds begun since the start
   * @param lastRound result of the last finished round
   * @param lastSuccess when a peer last answered a request for peers
   * @param nextRound when the next round is due
   */
  public record Discovery(
      Phase phase,
      int round,
      Optional<NodeEvent.RoundEnded> lastRound,
      Optional<Instant> lastSuccess,
      Optional<Instant> nextRound) {}

  /** Phases of discovery, as in the original services. */
  public enum Phase {
    /** Discovery has not started. */
    INITIAL,
    /** Bootstrap nodes are being dialled, and none has answered. */
    BOOTSTRAP,
    /** Each round still finds new peers. */
    DISCOVERY,
    /** The peers are known, and are checked one by one. */
    ACTIVE,
    /** No bootstrap node answered; they are dialled again after a pause. */
    RETRY
  }

  /**
   * A transport to a peer, with its results.
   *
   * @param tries finished dials and calls on this transport
   * @param worked those that were answered
   * @param latency mean time of dials and round trips; empty if none was measured
   */
  public record TransportTries(
      Transport transport, long tries, long worked, Optional<Duration> latency) {}

  /**
   * What the connection to a peer can carry.
   *
   * @param isLinked whether the peer has a link, on whichever transport
   * @param isCutOften whether the last few links that this node dialled all ended within seconds
   * @param refusesStreams whether the peer itself has declined the last request for a stream
   * @param isOneWay whether this node calls the peer, which has never called back. Transactions
   *     then pass in neither direction.
   */
  public record Connection(
      boolean isLinked, boolean isCutOften, boolean refusesStreams, boolean isOneWay) {}

  /**
   * One peer.
   *
   * @param path the current connection: {@code stream out}, {@code stream in}, {@code unary},
   *     {@code rest}, {@code polled} (a stream over REST that the peer has opened), or empty
   * @param tried whether this node has reached the peer at its announced address
   * @param source net group of the peer that reported it first
   * @param lastSeen the last contact of any kind
   * @param reachedAt when it last answered at its announced address
   * @param roundTrip the last ping
   * @param failures failed checks in a row
   * @param lastFailure result of the last failed check; empty after a success
   * @param nextCheck when it may be checked or dialled again
   * @param transports transports tried since the start, best first
   * @param signs signs of life
   * @param score see {@link Reputation}
   */
  public record PeerView(
      PeerInfo info,
      String path,
      boolean bootstrap,
      boolean tried,
      String source,
      Instant firstSeen,
      Optional<Instant> lastSeen,
      Optional<Instant> reachedAt,
      Optional<Duration> roundTrip,
      int failures,
      String lastFailure,
      Optional<Instant> nextCheck,
      List<TransportTries> transports,
      Signs signs,
      int score,
      Connection connection) {

    public PeerView {
      transports = List.copyOf(transports);
    }

    /** A peer that has a link if its path is a stream. */
    public PeerView(
        PeerInfo info,
        String path,
        boolean bootstrap,
        boolean tried,
        String source,
        Instant firstSeen,
        Optional<Instant> lastSeen,
        Optional<Instant> reachedAt,
        Optional<Duration> roundTrip,
        int failures,
        String lastFailure,
        Optional<Instant> nextCheck,
        List<TransportTries> transports,
        Signs signs,
        int score) {
      this(
          info,
          path,
          bootstrap,
          tried,
          source,
          firstSeen,
          lastSeen,
          reachedAt,
          roundTrip,
          failures,
          lastFailure,
          nextCheck,
          transports,
          signs,
          score,
          new Connection(path.startsWith("stream"), false, false, false));
    }

    /** A peer without a score. */
    public PeerView(
        PeerInfo info,
        String path,
        boolean bootstrap,
        boolean tried,
        String source,
        Instant firstSeen,
        Optional<Instant> lastSeen,
        Optional<Instant> reachedAt,
        Optional<Duration> roundTrip,
        int failures,
        String lastFailure,
        Optional<Instant> nextCheck,
        List<TransportTries> transports,
        Signs signs) {
      this(
          info,
          path,
          bootstrap,
          tried,
          source,
          firstSeen,
          lastSeen,
          reachedAt,
          roundTrip,
          failures,
          lastFailure,
          nextCheck,
          transports,
          signs,
          0);
    }

    /** A peer whose presence follows from its path. */
    public PeerView(
        PeerInfo info,
        String path,
        boolean bootstrap,
        boolean tried,
        String source,
        Instant firstSeen,
        Optional<Instant> lastSeen,
        Optional<Instant> reachedAt,
        Optional<Duration> roundTrip,
        int failures,
        String lastFailure,
        Optional<Instant> nextCheck,
        List<TransportTries> transports) {
      this(
          info,
          path,
          bootstrap,
          tried,
          source,
          firstSeen,
          lastSeen,
          reachedAt,
          roundTrip,
          failures,
          lastFailure,
          nextCheck,
          transports,
          new Signs(
              path.isEmpty() ? Presence.UNLINKED : Presence.ANSWERS,
              Optional.empty(),
              roundTrip,
              Optional.empty()));
    }

    /** A copy with the transports that were tried, and the score. */
    public PeerView with(List<TransportTries> tries, int points) {
      return with(tries, points, connection);
    }

    /** A copy with the transports that were tried, the score and the connection. */
    public PeerView with(List<TransportTries> tries, int points, Connection current) {
      return new PeerView(
          info,
          path,
          bootstrap,
          tried,
          source,
          firstSeen,
          lastSeen,
          reachedAt,
          roundTrip,
          failures,
          lastFailure,
          nextCheck,
          tries,
          signs,
          points,
          current);
    }

    /** Whether the peer shows signs of life. */
    public Presence presence() {
      return signs.presence();
    }

    /** Whether a message can be sent to the peer. */
    public boolean reachable() {
      return !path.isEmpty();
    }
  }
}
