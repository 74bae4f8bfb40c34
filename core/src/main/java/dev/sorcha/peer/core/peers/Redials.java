package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps a node without any peer dialling. Backoff and circuit breakers protect peers that fail, but
 * if all of them fail, the node's own line is probably down, and nobody can tell it when that line
 * is back.
 */
public final class Redials {

  /** Peers per round: half are those heard last, and the others take turns. A guess. */
  private static final int PEERS = 4;

  private final Duration interval;
  private final PeerTable table;
  private final Departed departed;
  private final Reachable reachable;

  private Instant dueAt = Instant.MAX;
  private boolean hasBegun;
  private int turn;

  private record Known(PeerInfo info, Instant lastSeen) {}

  Redials(Duration interval, PeerTable table, Departed departed, Reachable reachable) {
    this.interval = interval;
    this.table = table;
    this.departed = departed;
    this.reachable = reachable;
  }

  /**
   * Whether a round begins. Call it every few seconds.
   *
   * @param minLinks the number of reachable peers that ends the rounds
   */
  public boolean isDue(int minLinks, Instant now) {
    if (interval.isZero() || reachable.count() >= minLinks) {
      dueAt = Instant.MAX;
      hasBegun = false;
      return false;
    }
    boolean isDue = !now.isBefore(dueAt);
    if (isDue || dueAt.equals(Instant.MAX)) {
      dueAt = now.plus(interval);
    }
    hasBegun |= isDue;
    return isDue;
  }

  /** Whether no peer is reachable, and that has lasted long enough for a round. */
  public boolean isCutOff() {
    return hasBegun && reachable.count() == 0;
  }

  /** A peer has closed a link on purpose. Its pause holds for these rounds too. */
  public void onRefused(PeerId peer) {
    table.find(peer).ifPresent(row -> row.refusedUntil = row.retryAt);
  }

  /**
   * The peers of a round, among those that this node has had contact with. A leaf without any link
   * also tries the hubs that it has only heard of.
   */
  public List<PeerInfo> peers(Predicate<PeerId> excluded, Instant now) {
    List<Known> known = new ArrayList<>();
    for (PeerRecord row : table.rows()) {
      if (!row.refusedUntil.isAfter(now)) {
        add(known, row.info, row.lastSeen);
      }
    }
    for (Departed.Entry entry : departed.entries()) {
      if (entry.lastSeen.isPresent() || (reachable.count() == 0 && departed.isTried(entry))) {
        add(known, entry.info, entry.lastSeen.or(() -> Optional.of(Instant.MIN)));
      }
    }
    known.removeIf(peer -> excluded.test(peer.info().id()));
    known.sort(Comparator.comparing(Known::lastSeen).reversed());
    List<PeerInfo> chosen = new ArrayList<>();
    for (int i = 0; i < Math.min(PEERS, known.size()); i++) {
      int index = i < PEERS / 2 ? i : PEERS / 2 + Math.floorMod(turn++, known.size() - PEERS / 2);
      chosen.add(known.get(index).info());
    }
    return chosen;
  }

  private static void add(List<Known> known, PeerInfo info, Optional<Instant> lastSeen) {
    lastSeen.filter(_ -> info.hasAddress()).ifPresent(at -> known.add(new Known(info, at)));
  }
}
