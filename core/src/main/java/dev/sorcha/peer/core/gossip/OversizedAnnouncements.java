package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;

/**
 * Reports transactions that this node will lack because they exceed its size limit. Peers repeat
 * their announcements and may invent them, so each ID is reported once and the rate is limited.
 */
final class OversizedAnnouncements {

  static final int MAX_PER_MINUTE = 10;
  private static final int MAX_REMEMBERED = 1_024;

  private final LinkedHashSet<TxId> reported = new LinkedHashSet<>();
  private Instant minuteEnds = Instant.MIN;
  private int inThisMinute;

  void onAnnounced(PeerId from, Announcement what, int limitBytes, Instant now, Effects out) {
    if (!now.isBefore(minuteEnds)) {
      minuteEnds = now.plus(Duration.ofMinutes(1));
      inThisMinute = 0;
    }
    if (inThisMinute < MAX_PER_MINUTE && reported.add(what.id())) {
      inThisMinute++;
      if (reported.size() > MAX_REMEMBERED) {
        reported.removeFirst();
      }
      out.publish(new NodeEvent.TransactionTooLarge(what.id(), from, what.sizeBytes(), limitBytes));
    }
  }
}
