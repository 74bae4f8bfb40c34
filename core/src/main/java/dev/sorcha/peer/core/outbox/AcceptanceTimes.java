package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState;
import java.time.Instant;
import java.util.stream.LongStream;

/**
 * Corrects the age of the outbox if the clock was set back between two runs. Whatever its saved
 * time says, a restored entry was accepted before the start.
 */
final class AcceptanceTimes {

  private Instant startedAt = Instant.MAX;

  /** The last sequence that is known to have had a future time at the start. */
  private long futureThrough = -1;

  void onStarted(StoredState stored, Instant now) {
    startedAt = now;
    LongStream inMemory =
        stored.outbox().stream()
            .filter(row -> row.acceptedAt().isAfter(now))
            .mapToLong(StoredState.OutboxRow::sequence);
    LongStream onDisk =
        stored.spill().stream()
            .filter(group -> group.oldest().isAfter(now))
            .mapToLong(group -> group.firstSequence() + group.count() - 1);
    futureThrough = LongStream.concat(inMemory, onDisk).max().orElse(-1);
  }

  Instant of(long sequence, Instant saved) {
    boolean isRestored = sequence != Entry.NOT_DURABLE && sequence <= futureThrough;
    return isRestored && saved.isAfter(startedAt) ? startedAt : saved;
  }

  Instant of(SpillGroup group) {
    return of(group.firstSequence(), group.oldest());
  }
}
