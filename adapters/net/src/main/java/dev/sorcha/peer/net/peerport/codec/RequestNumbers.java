package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.TxId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The numbers of the recent requests for bodies on one link, in both directions. An acknowledgement
 * names a transaction by its number instead of repeating its hash. Thread-safe.
 *
 * <p>Invariant: no number is given twice, so none can acknowledge the wrong transaction. A number
 * that the other end has forgotten acknowledges nothing, and its outbox asks again.
 */
final class RequestNumbers {

  /** The peer's requests that this node remembers. The protocol fixes this number. */
  static final int MAX_RECEIVED = 1_024;

  /** Leaves room for a full frame of requests that overtakes an acknowledgement. */
  static final int MAX_SENT = MAX_RECEIVED - Frame.MAX_ASKED;

  /** The memory of an entry, from the layouts of its objects. */
  private static final int ENTRY_BYTES = 96;

  private final LinkedHashMap<TxId, Long> sent = new LinkedHashMap<>();
  private final LinkedHashMap<Long, TxId> received = new LinkedHashMap<>();
  private long next = 1;

  /** Numbers this node's requests, and returns the first number. */
  synchronized long onSent(List<TxId> ids) {
    ids.forEach(id -> sent.putLast(id, next++));
    while (!sent.isEmpty() && sent.firstEntry().getValue() < next - MAX_SENT) {
      sent.pollFirstEntry();
    }
    return next - ids.size();
  }

  /** Returns the number of this node's request, but only once: a repeated ack has the hash. */
  synchronized Optional<Long> takeNumber(TxId id) {
    return Optional.ofNullable(sent.remove(id));
  }

  synchronized void onReceived(long first, List<TxId> ids) {
    for (int i = 0; i < ids.size(); i++) {
      received.put(first + i, ids.get(i));
    }
    while (received.size() > MAX_RECEIVED) {
      received.pollFirstEntry();
    }
  }

  /** Returns the transaction that the peer has requested under this number. */
  synchronized Optional<TxId> takeId(long number) {
    return Optional.ofNullable(received.remove(number));
  }

  synchronized long bytes() {
    return (long) ENTRY_BYTES * (sent.size() + received.size());
  }
}
