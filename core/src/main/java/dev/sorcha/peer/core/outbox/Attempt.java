package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * One attempt to have peers take custody of a transaction: the peers notified, and their answers.
 *
 * <p>It counts as failed only if a notified peer refused, or stayed connected and did not fetch the
 * transaction. Otherwise its peers were offline or busy, and the attempt does not count.
 */
final class Attempt {

  private static final int MAX_TEXTS = 3;

  final Instant since;
  Instant endsAt;

  /** How often peers were notified again. */
  int reannouncements;

  /** Whether a peer took custody or fetched further chunks: then the attempt has not failed. */
  boolean taken;

  /** Whether a peer asked for the bytes, and this node's store no longer had them. */
  boolean isDamaged;

  /** Notified peers that have stayed connected since. */
  private final LinkedHashMap<PeerId, Instant> told = new LinkedHashMap<>();

  private final LinkedHashMap<PeerId, String> declined = new LinkedHashMap<>();

  Attempt(Instant since, Instant endsAt) {
    this.since = since;
    this.endsAt = endsAt;
  }

  void told(PeerId peer, Instant now) {
    told.putIfAbsent(peer, now);
  }

  /** Beyond a few different texts, a peer's own is left out: the result is saved and shown. */
  void declined(PeerId peer, DeclineReason reason, String detail) {
    String words = reason.words(detail);
    boolean hasRoom =
        detail.isEmpty()
            || declined.containsValue(words)
            || declined.values().stream().distinct().count() < MAX_TEXTS;
    declined.put(peer, hasRoom ? words : reason.words());
  }

  /** A peer is gone: its refusal still counts, its silence does not. */
  void gone(PeerId peer) {
    told.remove(peer);
  }

  /** Whether no peer is left that could take the transaction. */
  boolean isDeclinedByAll() {
    return !declined.isEmpty() && declined.keySet().containsAll(told.keySet());
  }

  boolean hasNoPeers() {
    return told.isEmpty() && declined.isEmpty();
  }

  boolean isDeclinedBy(PeerId peer) {
    return declined.containsKey(peer);
  }

  /**
   * Peers that stayed connected for at least half of the attempt, and neither took nor refused the
   * transaction.
   */
  List<PeerId> idle(BiPredicate<PeerId, Instant> wasResponsive) {
    Instant middle = since.plus(Duration.between(since, endsAt).dividedBy(2));
    List<PeerId> idle = new ArrayList<>();
    told.forEach((peer, when) -> {
      if (!when.isAfter(middle) && !declined.containsKey(peer) && wasResponsive.test(peer, when)) {
        idle.add(peer);
      }
    });
    return idle;
  }

  /** Whether the attempt counts as failed. */
  boolean isFailure(BiPredicate<PeerId, Instant> wasResponsive) {
    boolean isUnwanted = !declined.isEmpty() || !idle(wasResponsive).isEmpty();
    return !taken && (isDamaged || isUnwanted);
  }

  /** The result as text. Equal results have equal text, so that they can be grouped. */
  String describe(BiPredicate<PeerId, Instant> wasResponsive) {
    if (isDamaged) {
      return "its bytes are damaged on this node";
    }
    Map<String, LinkedHashSet<PeerId>> said = new TreeMap<>();
    declined.forEach((peer, reason) ->
        said.computeIfAbsent("refused: " + reason, any -> new LinkedHashSet<>()).add(peer));
    List<String> parts = new ArrayList<>();
    said.forEach((words, peers) -> parts.add(count(peers.size()) + " " + words));
    int idle = idle(wasResponsive).size();
    if (idle > 0) {
      parts.add(count(idle) + " did not fetch it");
    }
    return parts.isEmpty() ? "no peer was reachable" : String.join("; ", parts);
  }

  private static String count(int peers) {
    return peers == 1 ? "1 peer" : peers + " peers";
  }
}
