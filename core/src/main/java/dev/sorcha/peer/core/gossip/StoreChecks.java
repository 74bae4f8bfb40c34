package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Asks the store whether the bytes of transactions are on disk and intact. Only the store knows: an
 * ID stays seen after its bytes were pruned or damaged.
 *
 * <p>A check reads the bytes, so only one batch of limited size is in flight. Askers take turns,
 * which keeps one peer from delaying the others.
 */
public final class StoreChecks {

  /** Receives the result of a check. */
  public interface Result {
    void accept(boolean stored, Instant now, Effects out);
  }

  /** Limit for the waiting checks of one asker: more than a peer has entries in flight. */
  static final int MAX_PER_ASKER = 8_192;

  private static final int MAX_WAITING = 65_536;
  private static final int MAX_BATCH = 256;

  /** Limit for the bytes that a batch reads, which its last check may exceed. */
  private static final int MAX_BATCH_BYTES = 4 << 20;

  /** The size assumed for a body whose size the seen set does not have. */
  private static final int UNKNOWN_BYTES = MAX_BATCH_BYTES / 16;

  private record Check(TxId id, Result result) {}

  private final SeenSet seen;

  /** By asker, in the order of their turns. The empty key stands for local callers. */
  private final LinkedHashMap<Optional<PeerId>, ArrayDeque<Check>> waiting = new LinkedHashMap<>();

  private int size;
  private List<Check> inFlight = List.of();

  StoreChecks(SeenSet seen) {
    this.seen = seen;
  }

  /**
   * Queues a check. Its result arrives exactly once.
   *
   * @return false if too many checks wait; then there is no result
   */
  boolean add(Optional<PeerId> asker, TxId id, Result result) {
    ArrayDeque<Check> own = waiting.get(asker);
    // Peers cannot use up the room of local callers.
    if ((asker.isPresent() && size >= MAX_WAITING)
        || (own != null && own.size() >= MAX_PER_ASKER)) {
      return false;
    }
    waiting.computeIfAbsent(asker, _ -> new ArrayDeque<>()).add(new Check(id, result));
    size++;
    return true;
  }

  /** Sends the next batch, unless one is in flight. */
  void onBatchEnded(Effects out) {
    if (waiting.isEmpty() || !inFlight.isEmpty()) {
      return;
    }
    inFlight = new ArrayList<>();
    Set<TxId> ids = new LinkedHashSet<>();
    long bytes = 0;
    while (!waiting.isEmpty() && inFlight.size() < MAX_BATCH && bytes < MAX_BATCH_BYTES) {
      var turn = waiting.pollFirstEntry();
      Check check = turn.getValue().remove();
      if (!turn.getValue().isEmpty()) {
        waiting.put(turn.getKey(), turn.getValue());
      }
      size--;
      inFlight.add(check);
      if (ids.add(check.id())) {
        int known = seen.sizeOf(check.id());
        bytes += known > 0 ? known : UNKNOWN_BYTES;
      }
    }
    out.checkStored(List.copyOf(ids));
  }

  /** The store has answered the batch in flight. */
  void onChecked(List<TxId> stored, Instant now, Effects out) {
    List<Check> answered = inFlight;
    inFlight = List.of();
    Set<TxId> intact = new LinkedHashSet<>(stored);
    answered.forEach(check -> check.result().accept(intact.contains(check.id()), now, out));
  }
}
