package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.hints.HintReader;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.wiring.catchup.PriorityHints;
import java.time.Instant;
import java.util.List;

/**
 * Takes the requests, bodies and acknowledgements that follow hints out of the ordinary traffic.
 */
public final class HintedBodies {

  private final PriorityHints hints;
  private final IncomingTransactions incoming;
  private final LeafSubmissions fromLeaves;
  private final Senders senders;

  public HintedBodies(
      PriorityHints hints,
      IncomingTransactions incoming,
      LeafSubmissions fromLeaves,
      Senders senders) {
    this.hints = hints;
    this.incoming = incoming;
    this.fromLeaves = fromLeaves;
    this.senders = senders;
  }

  /** Returns whether the frame needs no further handling. */
  public boolean onFrame(PeerId from, Frame frame, Instant now, Effects out) {
    switch (frame) {
      case Frame.Get get -> {
        return hints.server().onGet(from, get.ids(), out);
      }
      case Frame.Body body when hints.reader().isRequested(from, body.claimed()) -> {
        return onBody(from, body, now, out);
      }
      case Frame.NotFound(var ids) ->
          ids.forEach(id -> hints.reader().onAnswered(from, id, false, now));
      case Frame.Stored stored -> hints.onStored(from, stored.ids(), now, out);
      default -> {}
    }
    return false;
  }

  /** A refused body is left to the ordinary pass, which declines it with the reason. */
  private boolean onBody(PeerId from, Frame.Body body, Instant now, Effects out) {
    HintReader reader = hints.reader();
    TxId id = body.claimed();
    if (!reader.isAsHinted(from, body)) {
      reader.onAnswered(from, id, false, now);
      senders.onOffence(from, Offence.WRONG_BYTES, "other bytes than hinted for " + id, now, out);
      return true;
    }
    if (hints.isLeaf(from)
        ? !fromLeaves.takesHinted(from, body, now, out)
        : senders.isReadOnly(from)) {
      reader.onAnswered(from, id, false, now);
      return false;
    }
    if (reader.wantsCustody(from, id)) {
      // The next hints wait for this fsync.
      incoming.onUrgent(from, List.of(id), now, out);
    }
    hints.save(from, body.transaction(), now, out);
    return true;
  }
}
