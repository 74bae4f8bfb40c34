package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks one read of a subscriber with the default settings. It must get no late or retired message
 * and every other one, and the node must keep a copy of what it withholds.
 */
final class GateCheck {
  private final World world;
  private final NodeRun run;
  private final String subscriber;
  private final List<OpenedMessage> withheld = new ArrayList<>();

  GateCheck(World world, NodeRun run, String subscriber) {
    this.world = world;
    this.run = run;
    this.subscriber = subscriber;
  }

  void onOpened(OpenedMessage message, boolean isDelivered) {
    boolean isSafe =
        message.entry().placement().kind() == Placement.Kind.NEXT
            && message.keyStatus() != KeyStatus.RETIRED;
    if (isSafe != isDelivered) {
      violated(isSafe ? "withholds" : "delivers", message);
    }
    if (!isDelivered) {
      withheld.add(message);
    }
  }

  /** Lets the node save its copies, and discards them as an operator would. */
  void finish(Feed feed) throws InterruptedException {
    if (withheld.isEmpty()) {
      return;
    }
    var _ = feed.next(Duration.ofNanos(1));
    try {
      for (OpenedMessage message : withheld) {
        Optional<Rejection> kept =
            run.store.rejections().after(subscriber, message.row().sequence() - 1, 1).stream()
                .filter(it -> it.position() == message.row().sequence())
                .findFirst();
        if (kept.isEmpty() || run.store.rejections().copySize(kept.get().item().id()) <= 0) {
          violated("has no copy of", message);
        }
      }
    } catch (StoreException damaged) {
      // The checks of the store judge that.
      return;
    }
    world.transcript.reached(Situation.MESSAGE_SET_ASIDE);
    List<Long> positions = withheld.stream().map(it -> it.row().sequence()).toList();
    var _ = run.await(run.store.rejections().discard(subscriber, positions));
  }

  private void violated(String claim, OpenedMessage message) {
    world.transcript.violated(
        Promise.UNSAFE_MESSAGES_ARE_SET_ASIDE, "%s %s %s", run.node, claim, message.entry());
  }
}
