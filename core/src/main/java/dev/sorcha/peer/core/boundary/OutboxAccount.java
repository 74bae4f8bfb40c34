package dev.sorcha.peer.core.boundary;

/**
 * What a submission's room in the outbox is charged to. Each application has one account for its
 * priority envelopes, and one for everything else. The log stores the number with the submission,
 * so the way of deriving it must not change.
 *
 * @param number a hash of the application's name, with the lowest bit set for priority
 */
public record OutboxAccount(long number) implements Comparable<OutboxAccount> {

  /** For submissions without the name of an application, and migrated ones. */
  public static final OutboxAccount NONE = new OutboxAccount(0);

  /** The 64-bit FNV prime. Operators choose the names, so the hash need not resist attacks. */
  private static final long PRIME = 0x100000001b3L;

  /** Returns the ordinary account of an application, or {@link #NONE} for an empty name. */
  public static OutboxAccount of(String application) {
    long hash = 0;
    for (int i = 0; i < application.length(); i++) {
      hash = (hash ^ application.charAt(i)) * PRIME;
    }
    return new OutboxAccount(hash << 1);
  }

  /** Returns one of the two accounts of the same application. */
  public OutboxAccount withPriority(boolean hasPriority) {
    return new OutboxAccount(hasPriority ? number | 1 : number & ~1L);
  }

  public boolean hasPriority() {
    return (number & 1) != 0;
  }

  /** Whether its application is known. */
  public boolean isNamed() {
    return number >>> 1 != 0;
  }

  @Override
  public int compareTo(OutboxAccount other) {
    return Long.compare(number, other.number);
  }
}
