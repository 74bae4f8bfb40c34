package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A change for the store to make durable. The store commits changes in the order in which the core
 * wrote them.
 */
public sealed interface Change {

  /** Changes that save a body or a part of one. The store replies to each. */
  sealed interface OfBody extends Change {}

  /**
   * Saves an own submission: body, position in the delivery log, and outbox entry, in one commit.
   * The store replies with {@link Input.Accepted}.
   *
   * @param urgent whether the submitter waits for copies: the store then reports {@link
   *     Input.Appended} before its fsync, so that the network works at the same time as the disk
   */
  record Accept(Transaction transaction, boolean urgent, OutboxAccount account) implements OfBody {

    /** A submission of an unknown application. */
    public Accept(Transaction transaction, boolean urgent) {
      this(transaction, urgent, OutboxAccount.NONE);
    }

    /** A submission whose submitter waits for this node's disk only. */
    public Accept(Transaction transaction) {
      this(transaction, false);
    }
  }

  /** Why a body from a peer is saved. This matters only if the log has forgotten its ID. */
  enum Purpose {
    /** It seems new. If the ID is among the displaced ones, the reply is {@link Input.Dropped}. */
    DELIVERY,

    /** An outbox or an operator needs its bytes on this disk, even if it is delivered again. */
    COPY,

    /** It was fetched for a damaged record, and must not become a new delivery. */
    REPAIR
  }

  /**
   * Saves a verified body from a peer, with its position in the delivery log. The store replies
   * with {@link Input.Kept} before the fsync, because no peer has an acknowledgement at that point.
   *
   * @param urgent whether a submitter waits for the acknowledgement: the store then flushes the
   *     group of this change at once, and many changes together
   * @param purpose the store drops a repair without a reply if it has forgotten the ID since
   * @param firstSeen when an old transaction reached the peer; the log keeps that time, so that
   *     others do not take it for a new one
   */
  record Keep(
      Transaction transaction,
      PeerId from,
      boolean urgent,
      Purpose purpose,
      Optional<Instant> firstSeen)
      implements OfBody {

    /** A body that is not old. */
    public Keep(Transaction transaction, PeerId from, boolean urgent, Purpose purpose) {
      this(transaction, from, urgent, purpose, Optional.empty());
    }

    /** A body that seems new. */
    public Keep(Transaction transaction, PeerId from, boolean urgent) {
      this(transaction, from, urgent, Purpose.DELIVERY);
    }

    /** A body that replaces a damaged copy. */
    public static Keep repair(Transaction transaction, PeerId from) {
      return new Keep(transaction, from, false, Purpose.REPAIR);
    }

    /** A body that may wait for the next regular fsync. */
    public Keep(Transaction transaction, PeerId from) {
      this(transaction, from, false);
    }
  }

  /** Changes to large transactions, which are saved in chunks. */
  sealed interface Large extends Change {

    /** Changes to the staged chunks that peers sent. They need no commit. */
    sealed interface OfChunks extends Large {}

    /** Stages a chunk of an incomplete transaction. The store replies with {@link Input.Staged}. */
    record Stage(TxId id, int chunkIndex, Chunk chunk) implements OfChunks, OfBody {}

    /** Discards the staged chunks of a transaction. The store sends no reply. */
    record Unstage(TxId id) implements OfChunks {}

    /**
     * Turns the staged chunks from peers, which are complete and match this ID, into a transaction.
     * The store replies with {@link Input.Kept}.
     *
     * @param purpose a repair ends with {@link Input.SaveFailed} if the store has forgotten the ID
     * @param firstSeen as in {@link Change.Keep}
     */
    record Keep(TxId id, int sizeBytes, PeerId from, Purpose purpose, Optional<Instant> firstSeen)
        implements Large, OfBody {}

    /**
     * Saves an own submission whose bytes are staged under this number. The store replies with
     * {@link Input.Accepted}. It discards the staged bytes if it refuses the submission or has them
     * already.
     */
    record Accept(TxId id, int sizeBytes, long stage, OutboxAccount account)
        implements Large, OfBody {}
  }

  /**
   * Tells the store that this node knows no peer, so readers should not wait for a repair. The
   * store sends no reply.
   */
  record NoRepairSource() implements Change {}

  /** A peer has linked, so the store should ask for its damaged transactions again. */
  record NewRepairSource() implements Change {}

  /** Changes to outbox entries and dead letters. The store sends no reply. */
  sealed interface OfOutbox extends Change {}

  /** Changes to waiting outbox entries. */
  sealed interface Progress extends OfOutbox {
    TxId id();
  }

  /** Removes an outbox entry in custody; the body stays. The store sends no reply. */
  record Release(TxId id) implements Progress {}

  /**
   * Saves a failed attempt at an outbox entry. The store sends no reply.
   *
   * @param attempts failed attempts so far
   * @param first when the first attempt ended
   * @param at when this attempt ended
   * @param next when the next attempt is due
   * @param reason the result, as text
   */
  record Attempted(TxId id, int attempts, Instant first, Instant at, Instant next, String reason)
      implements Progress {}

  /**
   * Saves the acknowledgements of an outbox entry that needs more of them. The store sends no
   * reply.
   */
  record Custody(TxId id, List<Holder> holders) implements Progress {
    public Custody {
      holders = List.copyOf(holders);
    }
  }

  /**
   * Turns an outbox entry into a dead letter, in one commit (crash point C12). The store sends no
   * reply.
   */
  record Bury(DeadLetter letter) implements OfOutbox {}

  /**
   * Returns dead letters to the outbox as new entries, in one commit. The store sends no reply.
   *
   * @param ids at most {@link #MAX_AT_ONCE}
   */
  record Revive(List<TxId> ids, Instant at) implements OfOutbox {
    public Revive {
      ids = List.copyOf(ids);
    }
  }

  /**
   * Discards dead letters, in one commit; their bodies stay until they are pruned. The store sends
   * no reply.
   *
   * @param ids at most {@link #MAX_AT_ONCE}
   */
  record Discard(List<TxId> ids, Instant at) implements OfOutbox {
    public Discard {
      ids = List.copyOf(ids);
    }
  }

  /**
   * Requests for the spill: the entries of the outbox that are only on disk. They are changes so
   * that they keep their order with the others. The store replies to each with an {@link
   * Input.SpillAnswered} that has the same number.
   */
  sealed interface OfSpill extends Change {
    long number();
  }

  /**
   * Moves entries without failed attempts to the spill, with exactly these holders. The response
   * has those that the store cannot keep there.
   */
  record Defer(long number, List<StoredState.OutboxRow> rows) implements OfSpill {
    public Defer {
      rows = List.copyOf(rows);
    }

    /** Prints no rows: changes are logged. */
    @Override
    public String toString() {
      return "Defer[number=" + number + ", rows=" + rows.size() + "]";
    }
  }

  /** Takes up to {@code max} of the oldest entries of a {@link SpillGroup} from the spill. */
  record TakeOldest(long number, List<Holder> holders, int max) implements OfSpill {
    public TakeOldest {
      holders = List.copyOf(holders);
    }
  }

  /** Takes one entry from the spill, if it is there. */
  record TakeOne(long number, TxId id) implements OfSpill {}

  /** Lists up to {@code max} entries of the spill after a sequence, and leaves them there. */
  record ListSpill(long number, long after, int max) implements OfSpill {}

  /** Limit for IDs in one change. A guess: this many bodies of 1 MiB are 256 MiB in one commit. */
  int MAX_AT_ONCE = 256;

  /** Changes to the peer table, pins, reputations and bans. The store sends no reply. */
  sealed interface OfPeers extends Change {}

  /**
   * Saves changed rows of the peer table. The store sends no reply: a lost row is learned again.
   *
   * @param gone rows to remove, in any part of the table; they are removed first
   * @param put new or changed rows, complete; a row may have moved to another part
   */
  record Peers(List<PeerId> gone, List<StoredPeer> put) implements OfPeers {
    public Peers {
      gone = List.copyOf(gone);
      put = List.copyOf(put);
    }
  }

  /**
   * Saves the secret that assigns peers to buckets of the table; drawn once. The store sends no
   * reply.
   */
  record TableKey(long key) implements OfPeers {
    /** Hides the secret: changes are logged. */
    @Override
    public String toString() {
      return "TableKey[...]";
    }
  }

  /**
   * Saves changes to reputations and bans. The store sends no reply.
   *
   * @param gone peers to forget
   * @param put new or changed reputations
   */
  record Reputations(List<PeerId> gone, List<Reputation> put) implements OfPeers {
    public Reputations {
      gone = List.copyOf(gone);
      put = List.copyOf(put);
    }
  }

  /**
   * Pins the first key seen at a bootstrap address (trust on first use), and replaces an older pin.
   * The store sends no reply.
   */
  record Pin(PeerAddress address, PeerId id) implements OfPeers {}

  /** Deletes the row and the pins of a peer with an fsync, because an operator waits for that. */
  record Forget(PeerId peer) implements OfPeers {}
}
