package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the eager peers, which push every new body here: those that have new transactions first.
 *
 * <p>For each of the last {@value Lags#KEPT} transactions this class keeps every peer's delay after
 * the first announcement. Every peer announces everything, so no peer needs a trial. The best set
 * has the smallest average lag, where the fastest peer of the set counts. Three peers in one place
 * are worth less than one there and two elsewhere.
 *
 * <p>For an eager peer only bodies count: one that announces without pushing must not keep its
 * place. If it leaves {@value #MAX_MISSED} of {@value #PERIOD} bodies unpushed, it is not chosen
 * for the next {@value #SUSPENSION} transactions.
 */
final class EagerPeers {

  /** Transactions between two reviews; each review replaces one eager peer at most. */
  private static final int PERIOD = 16;

  private static final int MAX_MISSED = 3;
  private static final int SUSPENSION = 256;

  /** A replacement must reduce the total lag below this fraction. */
  private static final double HYSTERESIS = 0.97;

  private final LinkedHashMap<PeerId, Side> sides = new LinkedHashMap<>();
  private final LinkedHashSet<PeerId> chosen = new LinkedHashSet<>();
  private final Lags lags = new Lags();

  /** Transactions since the start. */
  private int count;

  private int reviewedAt;

  private static final class Side {

    /** The peer's column in {@link #lags}. */
    final int column;

    int suspendedUntil;

    Side(int column) {
      this.column = column;
    }
  }

  /**
   * Adds a peer that supports pushes.
   *
   * @return whether it was absent
   */
  boolean onPeerUp(PeerId peer) {
    if (sides.containsKey(peer)) {
      return false;
    }
    sides.put(peer, new Side(lags.open()));
    return true;
  }

  boolean knows(PeerId peer) {
    return sides.containsKey(peer);
  }

  void onPeerDown(PeerId peer) {
    Side gone = sides.remove(peer);
    if (gone != null) {
      lags.close(gone.column);
      chosen.remove(peer);
    }
  }

  /** The eager peers. */
  Set<PeerId> chosen() {
    return chosen;
  }

  /**
   * A peer has a transaction.
   *
   * @param isNew whether the transaction was missing here until this message
   * @param pushed whether the message contained the body
   * @return time since the first announcement, if that is known
   */
  Optional<Duration> onHeard(TxId id, PeerId peer, boolean isNew, boolean pushed, Instant now) {
    Optional<Lags.Row> known = lags.find(id);
    if (known.isEmpty() && isNew) {
      count++;
      known = Optional.of(lags.begin(id, now));
    }
    Side side = sides.get(peer);
    if (known.isEmpty() || side == null) {
      return Optional.empty();
    }
    Lags.Row row = known.get();
    Duration lag = Duration.between(row.since(), now);
    if (pushed || !chosen.contains(peer)) {
      row.has(side.column, lag.toNanos() / 1_000);
    } else {
      row.missPush(side.column);
    }
    return Optional.of(lag);
  }

  /**
   * An eager peer announced a body and had a good reason not to push it: its size, or no credit.
   */
  void excuse(TxId id, PeerId peer) {
    Side side = sides.get(peer);
    if (side != null) {
      lags.find(id).ifPresent(row -> row.excuse(side.column));
    }
  }

  /**
   * Reviews the choice. Free slots are filled at once by the best remaining peers.
   *
   * @param wanted number of eager peers needed
   * @return whether anything changed
   */
  boolean review(int wanted) {
    int max = Math.min(wanted, sides.size());
    boolean changed = false;
    while (chosen.size() > wanted) {
      chosen.removeLast();
      changed = true;
    }
    if (count - reviewedAt >= PERIOD) {
      reviewedAt = count;
      changed |= suspendNonPushing();
      changed |= !chosen.isEmpty() && chosen.size() == max && replaceSlowest();
    }
    while (chosen.size() < max) {
      Optional<PeerId> next = best(chosen);
      if (next.isEmpty()) {
        break;
      }
      chosen.add(next.get());
      changed = true;
    }
    return changed;
  }

  /** Dismisses eager peers that announced bodies without pushing them. */
  private boolean suspendNonPushing() {
    List<PeerId> bad = new ArrayList<>();
    for (PeerId peer : chosen) {
      Side side = side(peer);
      if (lags.missed(side.column, PERIOD) >= MAX_MISSED) {
        side.suspendedUntil = count + SUSPENSION;
        bad.add(peer);
      }
    }
    bad.forEach(chosen::remove);
    return !bad.isEmpty();
  }

  /** Replaces the least useful eager peer, if that is worth it. */
  private boolean replaceSlowest() {
    long now = lags.sum(columns(chosen));
    Optional<PeerId> goes = Optional.empty();
    Optional<PeerId> comes = Optional.empty();
    long min = (long) (now * HYSTERESIS);
    for (PeerId one : chosen) {
      LinkedHashSet<PeerId> rest = new LinkedHashSet<>(chosen);
      rest.remove(one);
      LinkedHashSet<PeerId> notThese = new LinkedHashSet<>(chosen);
      Optional<PeerId> other = best(rest, notThese);
      if (other.isPresent()) {
        rest.add(other.get());
        long lag = lags.sum(columns(rest));
        if (lag < min) {
          min = lag;
          goes = Optional.of(one);
          comes = other;
        }
      }
    }
    goes.ifPresent(chosen::remove);
    comes.ifPresent(chosen::add);
    return comes.isPresent();
  }

  private Optional<PeerId> best(Set<PeerId> beside) {
    return best(beside, beside);
  }

  /** The peer outside {@code not} that reduces the total lag of the set most. */
  private Optional<PeerId> best(Set<PeerId> beside, Set<PeerId> not) {
    long[] sums = lags.sumsWith(columns(beside));
    Optional<PeerId> best = Optional.empty();
    long min = Long.MAX_VALUE;
    for (var row : sides.entrySet()) {
      Side side = row.getValue();
      if (!not.contains(row.getKey()) && side.suspendedUntil <= count && sums[side.column] < min) {
        min = sums[side.column];
        best = Optional.of(row.getKey());
      }
    }
    return best;
  }

  private int[] columns(Set<PeerId> peers) {
    return peers.stream().mapToInt(peer -> side(peer).column).toArray();
  }

  private Side side(PeerId peer) {
    return Objects.requireNonNull(sides.get(peer));
  }
}
