package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Links to archive nodes in networks that are too large for a full mesh. A node that wants the
 * history dials one if none of its neighbours is one, and leaves it when it has everything.
 */
public final class ArchiveLinks {

  /** Pause between two dials. A guess. */
  private static final Duration PAUSE = Duration.ofSeconds(15);

  private final LinkConfig config;
  private final Links links;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;
  private final LogReader reader;
  private Optional<PeerId> dialled = Optional.empty();
  private Instant next = Instant.MIN;
  private int turn;

  public ArchiveLinks(
      LinkConfig config,
      Links links,
      Dialling dialling,
      PeerLifecycle lifecycle,
      LogReader reader) {
    this.config = config;
    this.links = links;
    this.dialling = dialling;
    this.lifecycle = lifecycle;
    this.reader = reader;
  }

  public void onDue(Instant now, Effects out) {
    List<PeerId> own = links.streams().oldestDialled(Integer.MAX_VALUE);
    if (reader.progress().wantsArchive(now) && !next.isAfter(now)) {
      next = now.plus(PAUSE);
      dialled = dialling.isWhole(now) ? Optional.empty() : dialling.dialArchive(turn++, now, out);
    } else if (reader.progress().isResting() && dialled.filter(own::contains).isPresent()) {
      PeerId archive = dialled.orElseThrow();
      dialled = Optional.empty();
      if (own.size() > config.outbound()) {
        lifecycle.leaveIfSpare(archive, "the history is complete", now, out);
      }
    }
  }
}
