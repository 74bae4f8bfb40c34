package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.OutboxUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Knows how much of the outbox each application uses, and which ones are active. Submissions
 * without the name of an application are not counted.
 *
 * <p>An application is active while it has entries, and for a minute after it has asked for room.
 * So one that was refused gets the room that becomes free.
 */
final class Applications {

  /** Twelve retries at the pause that the API recommends. A guess. */
  private static final Duration MEMORY = Duration.ofMinutes(1);

  /** Far more than a node has API tokens. */
  private static final int MAX_REMEMBERED = 1_000;

  private final OutboxSpill spill;

  /** The entries in memory, and the submissions on their way to the disk. */
  private final Map<OutboxAccount, OutboxUsage> inMemory = new LinkedHashMap<>();

  /** The oldest request comes first. */
  private final LinkedHashMap<OutboxAccount, Instant> lastAsked = new LinkedHashMap<>();

  Applications(OutboxSpill spill) {
    this.spill = spill;
  }

  /** An application submits a transaction, which may be refused. */
  void onAsked(OutboxAccount account, Instant now) {
    if (account.isNamed()) {
      lastAsked.putLast(account, now);
    }
    if (lastAsked.size() > MAX_REMEMBERED) {
      lastAsked.pollFirstEntry();
    }
  }

  void add(OutboxAccount account, int sizeBytes) {
    OutboxUsage.ofEntry(sizeBytes).addTo(inMemory, account);
  }

  /** A transaction has left the outbox, or has joined the spill. */
  void remove(OutboxAccount account, int sizeBytes) {
    OutboxUsage.ofEntry(sizeBytes).negated().addTo(inMemory, account);
  }

  OutboxUsage usageOf(OutboxAccount account) {
    return inMemory
        .getOrDefault(account, OutboxUsage.NONE)
        .plus(spill.usage().getOrDefault(account, OutboxUsage.NONE));
  }

  /** The usage of both accounts of an application. */
  OutboxUsage totalOf(OutboxAccount account) {
    return usageOf(account.withPriority(false)).plus(usageOf(account.withPriority(true)));
  }

  boolean hasEntriesOfOthers(OutboxAccount account) {
    return withEntries().anyMatch(other -> !other.equals(account));
  }

  long countActive(Instant now) {
    lastAsked.values().removeIf(at -> !at.plus(MEMORY).isAfter(now));
    return Stream.concat(withEntries(), lastAsked.keySet().stream())
        .map(account -> account.withPriority(false))
        .distinct()
        .count();
  }

  private Stream<OutboxAccount> withEntries() {
    return Stream.concat(inMemory.keySet().stream(), spill.usage().keySet().stream());
  }
}
