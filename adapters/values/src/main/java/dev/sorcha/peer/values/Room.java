package dev.sorcha.peer.values;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The limits for all tables together. A node's own tables and its copies have separate rooms. In
 * each, a common part goes to whoever comes first, and everyone has a share on top of that.
 */
final class Room {

  /** What each table counts beside its values, which limits their number. */
  static final int TABLE_OVERHEAD_BYTES = 4 << 10;

  /** For the tables of one origin, which its applications share. */
  static final SharedLimit ORIGIN = new SharedLimit(32 << 20, 4 << 20, 0);

  static final long COMMON_COPY_BYTES = 256 << 20;

  /** It has room for the shares of 256 leaves. */
  static final long MAX_COPY_BYTES = 512 << 20;

  /** Each holds the largest table that such an origin can publish. */
  static final long LEAF_SHARE_BYTES = 1 << 20;

  static final long MEMBER_SHARE_BYTES = ValueRule.MAX_TABLE_BYTES + TABLE_OVERHEAD_BYTES;

  private Room() {}

  /** The bytes that the copies of one origin's tables take, and those of all origins. */
  record Copies(long originBytes, long totalBytes) {}

  /** The bytes that a table takes. */
  static long of(Table table) {
    return table.takesRoom() ? of(table.totals()) : 0;
  }

  static long of(Table.Totals totals) {
    return totals.bytes() + TABLE_OVERHEAD_BYTES;
  }

  /**
   * Returns why an application's tables cannot grow by so many bytes.
   *
   * @param used the bytes of this node's own tables, by application
   */
  static Optional<String> ownExcess(Map<String, Long> used, String application, long growthBytes) {
    // The limit judges one more unit, which is the last byte here.
    Map<String, Long> after = new HashMap<>(used);
    long own = after.merge(application, growthBytes - 1, Long::sum) + 1;
    if (growthBytes <= 0 || ORIGIN.admits(new ShareOwner(application, false), after)) {
      return Optional.empty();
    }
    String form =
        own > ORIGIN.share()
            ? "tables of the application that created this one: %d bytes (expected: at most %d,"
                + " because this node's tables have filled their common room of %d)"
            : "this node's tables have filled all their room of %4$d bytes";
    return Optional.of(
        form.formatted(own, ORIGIN.share(), ORIGIN.common(), ORIGIN.max())
            + "; 'sorcha-peer values drop TOPIC' frees some");
  }

  /** Returns why the copies of an origin's tables cannot grow by so many bytes. */
  static Optional<String> copyExcess(Copies used, boolean isLeaf, long growthBytes) {
    long origin = used.originBytes() + growthBytes;
    long total = used.totalBytes() + growthBytes;
    if (origin > ORIGIN.max()) {
      return Optional.of(
          "tables of one origin: %d bytes (expected: at most %d)".formatted(origin, ORIGIN.max()));
    }
    long share = isLeaf ? LEAF_SHARE_BYTES : MEMBER_SHARE_BYTES;
    long max = origin <= share ? MAX_COPY_BYTES : COMMON_COPY_BYTES;
    return total > max
        ? Optional.of(
            "tables of other origins: %d bytes (expected: at most %d)".formatted(total, max))
        : Optional.empty();
  }
}
