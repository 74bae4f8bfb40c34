package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.TxId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The node's data on disk at the start.
 *
 * @param outbox accepted transactions that are not in custody, oldest first, without the spill
 * @param dead dead letters, oldest first
 * @param held transactions on disk, oldest first; at most the capacity of the seen set
 * @param pins first keys seen at bootstrap addresses
 * @param peers the rows of the peer table
 * @param tableKey the secret that assigns peers to buckets, if drawn
 * @param reputations of peers, with their bans; the longest idle peer first
 * @param history what concerns the transfer of history
 * @param spill the entries of the outbox that stay on disk until the core asks for them
 */
public record StoredState(
    List<OutboxRow> outbox,
    List<DeadLetter> dead,
    List<Announcement> held,
    List<BootstrapNode> pins,
    List<StoredPeer> peers,
    Optional<Long> tableKey,
    List<Reputation> reputations,
    History history,
    List<SpillGroup> spill) {

  /** The state of a new node. */
  public static final StoredState EMPTY =
      new StoredState(List.of(), List.of(), List.of(), List.of(), List.of(), Optional.empty());

  /** The time at which a transaction arrived, by the wall clock of that moment. */
  public record Arrival(TxId id, Instant at) {}

  /**
   * The past of a node: how far it has read other logs, and how old its transactions are.
   *
   * @param catchUp empty at the first start
   * @param old number of transactions at the beginning of {@code held} that reconciliation does not
   *     offer, because they are old
   * @param arrivals the times of some transactions of {@code held}, in its order
   * @param remembersSince the time of the oldest ID on disk, if older ones were forgotten
   */
  public record History(
      Optional<CatchUpState> catchUp,
      LogMemory memory,
      int old,
      List<Arrival> arrivals,
      Optional<Instant> remembersSince) {

    /** The state of a node that has fetched nothing, and offers all that it has. */
    public static final History NONE = new History(0, List.of(), Optional.empty());

    public History {
      arrivals = List.copyOf(arrivals);
    }

    /** A past without cursors. */
    public History(int old, List<Arrival> arrivals, Optional<Instant> remembersSince) {
      this(Optional.empty(), LogMemory.EMPTY, old, arrivals, remembersSince);
    }
  }

  /** The same state with a spill. */
  public StoredState withSpill(List<SpillGroup> groups) {
    return new StoredState(outbox, dead, held, pins, peers, tableKey, reputations, history, groups);
  }

  /** A state without transfers of history. */
  public StoredState(
      List<OutboxRow> outbox,
      List<DeadLetter> dead,
      List<Announcement> held,
      List<BootstrapNode> pins,
      List<StoredPeer> peers,
      Optional<Long> tableKey,
      List<Reputation> reputations) {
    this(outbox, dead, held, pins, peers, tableKey, reputations, History.NONE, List.of());
  }

  /** The same state with what concerns the transfer of history. */
  public StoredState with(History past) {
    return new StoredState(outbox, dead, held, pins, peers, tableKey, reputations, past, spill);
  }

  /** A state without reputations. */
  public StoredState(
      List<OutboxRow> outbox,
      List<DeadLetter> dead,
      List<Announcement> held,
      List<BootstrapNode> pins,
      List<StoredPeer> peers,
      Optional<Long> tableKey) {
    this(outbox, dead, held, pins, peers, tableKey, List.of());
  }

  public StoredState {
    outbox = List.copyOf(outbox);
    dead = List.copyOf(dead);
    spill = List.copyOf(spill);
    // A million of them as objects would take 64 MB: the store packs them.
    held = Collections.unmodifiableList(held);
    pins = List.copyOf(pins);
    peers = List.copyOf(peers);
    reputations = List.copyOf(reputations);
  }

  /** Prints only numbers and no secrets: inputs are logged. */
  @Override
  public String toString() {
    return String.format(
        "StoredState[outbox=%d, dead=%d, held=%d, pins=%d, peers=%d, reputations=%d]",
        outbox.size(), dead.size(), held.size(), pins.size(), peers.size(), reputations.size());
  }

  /**
   * An outbox entry.
   *
   * @param sequence position in the delivery log
   * @param acceptedAt when it was accepted, or last retried by an operator
   * @param attempts failed attempts
   * @param firstAttempt when the first attempt ended
   * @param nextAttempt when the next attempt is due, by the clock at the time of saving
   * @param lastReason the result of the last attempt, as text, or empty
   * @param retried how often an operator has retried it as a dead letter
   * @param holders peers with acknowledged copies
   */
  @RecordBuilder
  public record OutboxRow(
      TxId id,
      int sizeBytes,
      long sequence,
      Instant acceptedAt,
      int attempts,
      Optional<Instant> firstAttempt,
      Optional<Instant> nextAttempt,
      String lastReason,
      int retried,
      List<Holder> holders,
      OutboxAccount account)
      implements StoredStateOutboxRowBuilder.With {

    public OutboxRow {
      holders = List.copyOf(holders);
    }

    /** An entry of an unknown application. */
    public OutboxRow(
        TxId id,
        int sizeBytes,
        long sequence,
        Instant acceptedAt,
        int attempts,
        Optional<Instant> firstAttempt,
        Optional<Instant> nextAttempt,
        String lastReason,
        int retried,
        List<Holder> holders) {
      this(
          id,
          sizeBytes,
          sequence,
          acceptedAt,
          attempts,
          firstAttempt,
          nextAttempt,
          lastReason,
          retried,
          holders,
          OutboxAccount.NONE);
    }

    /** An entry that was not announced. */
    public OutboxRow(TxId id, int sizeBytes, long sequence, Instant acceptedAt) {
      this(
          id,
          sizeBytes,
          sequence,
          acceptedAt,
          0,
          Optional.empty(),
          Optional.empty(),
          "",
          0,
          List.of());
    }

    public OutboxRow chargedTo(OutboxAccount owner) {
      return withAccount(owner);
    }
  }
}
