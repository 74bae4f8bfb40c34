package dev.sorcha.peer.core.boundary;

import java.util.Map;

/** An amount of room in the outbox, or a change of it. */
public record OutboxUsage(long entries, long bytes) {

  public static final OutboxUsage NONE = new OutboxUsage(0, 0);

  /** Far more than a node has API tokens. Further accounts are not counted. */
  private static final int MAX_ACCOUNTS = 2_000;

  public static OutboxUsage ofEntry(int sizeBytes) {
    return new OutboxUsage(1, sizeBytes);
  }

  public OutboxUsage plus(OutboxUsage other) {
    return new OutboxUsage(entries + other.entries, bytes + other.bytes);
  }

  public OutboxUsage negated() {
    return new OutboxUsage(-entries, -bytes);
  }

  /** Adds this amount to a table, which keeps only the named accounts that have entries. */
  public void addTo(Map<OutboxAccount, OutboxUsage> table, OutboxAccount account) {
    if (account.isNamed() && (table.size() < MAX_ACCOUNTS || table.containsKey(account))) {
      if (table.merge(account, this, OutboxUsage::plus).entries <= 0) {
        table.remove(account);
      }
    }
  }
}
