package dev.sorcha.peer.node.validation;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.api.service.validation.Validation.Invalid;
import dev.sorcha.peer.core.health.ValidationFacts.Sender;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/** The latest rejected transactions, and the peers that have sent them. Not thread-safe. */
final class InvalidList {

  /** A peer's count ends when it has sent nothing invalid for this long. A guess. */
  private static final Duration SENDER_LIFETIME = Duration.ofHours(1);

  /** Twice the links that a node can have. */
  private static final int MAX_SENDERS = 250;

  private record Counted(Sender sender, Instant at) {}

  /** Both have the latest last. */
  private final LinkedHashMap<TxId, Invalid> latest = new LinkedHashMap<>();

  private final LinkedHashMap<PeerId, Counted> senders = new LinkedHashMap<>();

  /** Adds a transaction. One that is listed already does not count against its sender again. */
  void add(Invalid invalid, Instant now) {
    boolean isNew = latest.putLast(invalid.id(), invalid) == null;
    if (latest.size() > Validation.MAX_INVALID) {
      latest.pollFirstEntry();
    }
    if (invalid.sender().isPresent() && !invalid.isSetAside()) {
      expire(now);
      PeerId peer = invalid.sender().get();
      Counted before = senders.get(peer);
      long count = before == null ? 1 : before.sender().count() + (isNew ? 1 : 0);
      senders.putLast(peer, new Counted(new Sender(peer, count, invalid.reason()), now));
      if (senders.size() > MAX_SENDERS) {
        senders.pollFirstEntry();
      }
    }
  }

  void remove(TxId id) {
    latest.remove(id);
  }

  List<Invalid> newestFirst() {
    return List.copyOf(latest.sequencedValues().reversed());
  }

  List<Sender> senders(Instant now) {
    expire(now);
    return senders.values().stream().map(Counted::sender).toList();
  }

  void forgetSenders() {
    senders.clear();
  }

  private void expire(Instant now) {
    while (!senders.isEmpty()
        && !senders.firstEntry().getValue().at().plus(SENDER_LIFETIME).isAfter(now)) {
      senders.pollFirstEntry();
    }
  }
}
