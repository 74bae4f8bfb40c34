package dev.sorcha.peer.core.wiring.dialling;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeerDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;

/**
 * Fallback of a node without any link, as happens where most nodes are behind NAT and few can be
 * dialled. The node polls the peers that refused a link, one after the other, until one accepts.
 */
final class Unlinked {

  /**
   * Time after the start in which the node only tries to link: peers may have room a moment later.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Time for one answer. A guess. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /** Remembered peers without room. A guess. */
  private static final int MAX = 16;

  private final Links links;
  private final PeerDirectory directory;
  private final LinkedHashSet<PeerId> full = new LinkedHashSet<>();
  private Instant notBefore = Instant.MIN;

  Unlinked(Links links, PeerDirectory directory) {
    this.links = links;
    this.directory = directory;
  }

  void onStarted(Instant now) {
    notBefore = now.plus(TIMEOUT);
  }

  /** A peer refused a link because all its slots are taken. */
  void onFull(PeerId peer, Instant now, Effects out) {
    if (full.isEmpty()) {
      remind(now, out);
    }
    full.add(peer);
    if (full.size() > MAX) {
      full.removeFirst();
    }
  }

  private void remind(Instant now, Effects out) {
    Duration left = Duration.between(now, notBefore);
    out.schedule(left.isNegative() ? Duration.ZERO : left, new Timer.DialDue());
  }

  void onDialDue(Instant now, Effects out) {
    if (full.isEmpty() || now.isBefore(notBefore)) {
      return;
    }
    if (!links.reachable().isEmpty()) {
      full.clear();
      return;
    }
    PeerId next = full.removeFirst();
    directory.addressOf(next).ifPresent(at -> links.dialForNews(at, next, now, out));
    notBefore = now.plus(PAUSE);
    if (!full.isEmpty()) {
      remind(now, out);
    }
  }
}
