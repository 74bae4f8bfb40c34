package dev.sorcha.peer.core.fallback;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Follows up what peers without a log have announced. Such a peer announces a transaction only
 * once, and no reconciliation finds it later.
 *
 * <ol>
 *   <li>If a transaction is missing and no peer is left to ask, its announcement is repeated on the
 *       peer's behalf after 5, 10 and 20 seconds. It does not matter what ended the fetch: a failed
 *       call, silence, or a lost route.
 *   <li>A peer that has refused the transaction is not asked again.
 *   <li>A peer that is unreachable keeps its attempts, and has ten minutes to return.
 *   <li>What is given up is reported as missed, unless it arrives in the meantime. Wrong bytes or a
 *       ban void an announcement. Anyone can invent one, so reports are five minutes apart.
 *   <li>At the limit of the table, the peer with the most entries loses its oldest one.
 * </ol>
 *
 * <p>Invariant: {@link #size} is the number of entries of all peers, and at most {@link #MAX}.
 */
public final class Refetches {

  /** The state machines that fetch transactions. */
  public interface Fetcher {
    /** Whether the verified bytes are here. */
    boolean has(TxId id);

    /** Whether some peer is being asked for the transaction, or is about to be. */
    boolean isFetching(TxId id);

    boolean isBanned(PeerId peer);

    /** Handles the announcement as if it were the peer's first one. */
    void fetchAgain(PeerId from, Announcement what);
  }

  /** Room for three peers at the default limit of outstanding announcements. */
  static final int MAX = 16_384;

  private static final Duration TICK = Duration.ofSeconds(1);

  private static final List<Duration> PAUSES =
      List.of(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(20));

  /** The time for a late answer or another announcer: three times the deadline of a call. */
  private static final Duration GRACE = Duration.ofSeconds(30);

  /** Enough for a restart of the peer and several dials. A guess. */
  private static final Duration MAX_ABSENCE = Duration.ofMinutes(10);

  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(5);

  /** A report needs only a sample of what is missed. */
  private static final int MAX_REPORTED = 100;

  private static final class Entry {
    final Announcement what;
    final Instant announcedAt;
    int repeats;

    /** When the next attempt is due; {@link Instant#MAX} until the present one has failed. */
    Instant dueAt = Instant.MAX;

    Entry(Announcement what, Instant announcedAt) {
      this.what = what;
      this.announcedAt = announcedAt;
    }
  }

  private record Suspect(PeerId announcer, Instant announcedAt, Instant reportAt) {}

  /** The peers without a log that are reachable. */
  private final LinkedHashSet<PeerId> reachable = new LinkedHashSet<>();

  /** The entries of each peer that has any, oldest first. */
  private final Map<PeerId, LinkedHashMap<TxId, Entry>> entries = new LinkedHashMap<>();

  /** The transactions that were given up and are not yet reported; at most {@link #MAX}. */
  private final Map<TxId, Suspect> suspects = new LinkedHashMap<>();

  private int size;
  private boolean isArmed;
  private Instant nextReportAt = Instant.MIN;

  /**
   * A peer is reachable, or has changed its transport.
   *
   * @param catchesUp whether its log or reconciliation makes up for failed fetches
   */
  public void onPeerUp(PeerId peer, boolean catchesUp) {
    if (catchesUp) {
      reachable.remove(peer);
      size -= entries.getOrDefault(peer, new LinkedHashMap<>()).size();
      entries.remove(peer);
      suspects.values().removeIf(it -> it.announcer().equals(peer));
    } else {
      reachable.add(peer);
    }
  }

  public void onPeerDown(PeerId peer) {
    reachable.remove(peer);
  }

  /** This node has accepted an announcement, and will fetch the transaction. */
  public void onWanted(PeerId from, Announcement what, Instant now, Effects out) {
    if (!reachable.contains(from)) {
      return;
    }
    var ofPeer = entries.computeIfAbsent(from, _ -> new LinkedHashMap<>());
    if (ofPeer.putIfAbsent(what.id(), new Entry(what, now)) == null && ++size > MAX) {
      var fullest =
          Collections.max(entries.entrySet(), Comparator.comparingInt(it -> it.getValue().size()));
      giveUp(fullest.getKey(), fullest.getValue().firstEntry().getValue(), now);
    }
    arm(out);
  }

  /** A peer has answered that it lacks the transaction, or will not serve it. */
  public void onRefused(PeerId from, TxId id) {
    var ofPeer = entries.get(from);
    Entry entry = ofPeer == null ? null : ofPeer.get(id);
    if (entry != null) {
      entry.repeats = PAUSES.size();
    }
  }

  /** A peer has served wrong bytes, so its announcement proves nothing. */
  public void onWrongBytes(PeerId from, TxId id) {
    remove(from, id);
  }

  /** The transaction has arrived, but the fetcher will not have it: it is old, or was not saved. */
  public void onArrived(TxId id) {
    if (isArmed) {
      suspects.remove(id);
      List.copyOf(entries.keySet()).forEach(peer -> remove(peer, id));
    }
  }

  /** Repeats the announcements that are due, and reports what is missed. */
  public void onDue(Fetcher fetcher, Instant now, Effects out) {
    isArmed = false;
    for (var row : new LinkedHashMap<>(entries).entrySet()) {
      boolean isBanned = fetcher.isBanned(row.getKey());
      for (Entry entry : List.copyOf(row.getValue().values())) {
        if (isBanned || fetcher.has(entry.what.id())) {
          remove(row.getKey(), entry.what.id());
        } else if (!fetcher.isFetching(entry.what.id())) {
          onUnserved(row.getKey(), entry, fetcher, now);
        }
      }
    }
    report(fetcher, now, out);
    if (size > 0 || !suspects.isEmpty()) {
      arm(out);
    }
  }

  private void onUnserved(PeerId peer, Entry entry, Fetcher fetcher, Instant now) {
    if (entry.repeats == PAUSES.size()) {
      giveUp(peer, entry, now);
    } else if (entry.dueAt.equals(Instant.MAX)) {
      entry.dueAt = now.plus(PAUSES.get(entry.repeats));
    } else if (reachable.contains(peer) && !now.isBefore(entry.dueAt)) {
      entry.repeats++;
      entry.dueAt = Instant.MAX;
      fetcher.fetchAgain(peer, entry.what);
    } else if (!now.isBefore(entry.dueAt.plus(MAX_ABSENCE))) {
      giveUp(peer, entry, now);
    }
  }

  private void giveUp(PeerId peer, Entry entry, Instant now) {
    remove(peer, entry.what.id());
    if (suspects.size() < MAX) {
      suspects.putIfAbsent(entry.what.id(), new Suspect(peer, entry.announcedAt, now.plus(GRACE)));
    }
  }

  private void report(Fetcher fetcher, Instant now, Effects out) {
    suspects
        .entrySet()
        .removeIf(it -> fetcher.has(it.getKey()) || fetcher.isBanned(it.getValue().announcer()));
    if (now.isBefore(nextReportAt)) {
      return;
    }
    List<Map.Entry<TxId, Suspect>> missed =
        suspects.entrySet().stream()
            .filter(it -> !now.isBefore(it.getValue().reportAt()))
            .filter(it -> !fetcher.isFetching(it.getKey()) && !isFollowedUp(it.getKey()))
            .toList();
    if (missed.isEmpty()) {
      return;
    }
    Instant newest =
        Collections.max(missed.stream().map(it -> it.getValue().announcedAt()).toList());
    List<TxId> ids = missed.stream().map(Map.Entry::getKey).toList();
    List<TxId> sample = ids.reversed().stream().limit(MAX_REPORTED).toList();
    out.publish(new NodeEvent.TransactionsMissed(sample, Duration.between(newest, now)));
    ids.forEach(suspects::remove);
    nextReportAt = now.plus(REPORT_INTERVAL);
  }

  private boolean isFollowedUp(TxId id) {
    return entries.values().stream().anyMatch(ofPeer -> ofPeer.containsKey(id));
  }

  private void remove(PeerId peer, TxId id) {
    var ofPeer = entries.get(peer);
    if (ofPeer != null && ofPeer.remove(id) != null) {
      size--;
      if (ofPeer.isEmpty()) {
        entries.remove(peer);
      }
    }
  }

  private void arm(Effects out) {
    if (!isArmed) {
      isArmed = true;
      out.schedule(TICK, new Timer.RefetchDue());
    }
  }

  /** Throws if the invariant is broken. */
  public void checkInvariants() {
    Check.invariant(
        size <= MAX && size == entries.values().stream().mapToInt(Map::size).sum(),
        "the announcements of peers without a log are counted");
  }
}
