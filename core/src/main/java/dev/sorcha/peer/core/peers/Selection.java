package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Chooses peers to link to: one per net group, half of them from TRIED and half from NEW. An
 * attacker that fills one half of the table, or holds many addresses in few networks, cannot get
 * all links.
 */
final class Selection {

  /**
   * If one net group has at least this share of the table, the network has one operator, and groups
   * say nothing.
   */
  private static final double ONE_OPERATOR = 0.8;

  /** Links into one net group if there are too few groups for one link each. A guess. */
  private static final int MAX_OF_A_GROUP = 2;

  private final PeerTable table;
  private final RandomGenerator random;
  private final Map<NetGroup, Integer> taken = new LinkedHashMap<>();
  private final boolean anyGroup;
  private final List<PeerRecord> drawn = new ArrayList<>();

  Selection(
      PeerTable table, Collection<PeerAddress> dialled, boolean everybody, RandomGenerator random) {
    this.table = table;
    this.random = random;
    this.anyGroup = everybody || isOneOperators(table);
    dialled.forEach(address -> taken.merge(NetGroup.of(address), 1, Integer::sum));
  }

  /** Counts links, but in one net group at most as many as the node would dial there. */
  static int counted(PeerTable table, Collection<PeerAddress> dialled) {
    Map<NetGroup, Integer> counts = new LinkedHashMap<>();
    dialled.forEach(address -> counts.merge(NetGroup.of(address), 1, Integer::sum));
    int counted = counts.values().stream().mapToInt(count -> Math.min(count, MAX_OF_A_GROUP)).sum();
    // Reads the table only if it can change the result.
    return counted < dialled.size() && isOneOperators(table) ? dialled.size() : counted;
  }

  /** Counts all rows, not only verified ones, because an attacker's peers answer first. */
  private static boolean isOneOperators(PeerTable table) {
    // Such a group has a majority, which Boyer and Moore's vote finds without a table of counts.
    NetGroup leader = null;
    int lead = 0;
    int all = 0;
    for (PeerRecord row : table.rows()) {
      if (row.info.hasAddress()) {
        all++;
        leader = lead == 0 ? row.group() : leader;
        lead += row.group().equals(leader) ? 1 : -1;
      }
    }
    int largest = 0;
    for (PeerRecord row : table.rows()) {
      largest += row.info.hasAddress() && row.group().equals(leader) ? 1 : 0;
    }
    return largest > 1 && largest >= ONE_OPERATOR * all;
  }

  List<PeerInfo> draw(int max, Predicate<PeerRecord> wanted) {
    take(max, 1, row -> row.anchor > 0 && wanted.test(row));
    int half = 0;
    for (int i = drawn.size(); i < max; i++) {
      half += random.nextBoolean() ? 1 : 0;
    }
    take(drawn.size() + half, 1, row -> row.tried && wanted.test(row));
    take(max, 1, row -> !row.tried && wanted.test(row));
    take(max, 1, wanted);
    take(max, MAX_OF_A_GROUP, wanted);
    return drawn.stream().map(row -> row.info).toList();
  }

  /** Draws until {@code until} peers are chosen. */
  private void take(int until, int ofAGroup, Predicate<PeerRecord> wanted) {
    if (drawn.size() >= until) {
      return;
    }
    table
        .draw(
            until - drawn.size(),
            row -> wanted.test(row) && !drawn.contains(row) && takes(row, ofAGroup),
            random)
        .forEach(drawn::add);
  }

  private boolean takes(PeerRecord row, int ofAGroup) {
    boolean takes = hasSlot(row, ofAGroup);
    taken.merge(row.group(), takes ? 1 : 0, Integer::sum);
    return takes;
  }

  /** Whether the peer's net group has no link, or groups do not matter. */
  boolean hasSlot(PeerRecord row) {
    return hasSlot(row, 1);
  }

  private boolean hasSlot(PeerRecord row, int ofAGroup) {
    return anyGroup || taken.getOrDefault(row.group(), 0) < ofAGroup;
  }
}
