package dev.sorcha.peer.node;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.gossip.PushConfig;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A linked peer that fills every table and queue of a node that one can fill over a link. Each of
 * many peers acts seldom, so that they need little of the machine.
 *
 * @param bodies transactions of about 1 MB that the node has on its disk
 * @param large a larger one
 * @param known number of transactions that the node compares with others
 * @param deaf whether the peer never reads
 * @param unasked number of bodies that all peers together still send without a request
 */
record Filler(List<TxId> bodies, TxId large, int known, boolean deaf, AtomicInteger unasked)
    implements HostilePeer.Script {

  /** Actions among this many turns, of 50 ms each. */
  private static final int SELDOM = 2_000;

  /** All peers draw from this many IDs, so that each ID gets several announcers. */
  private static final int INVENTED_IDS = 80_000;

  @Override
  public void attacks(HostilePeer self, LinkId link) {
    if (deaf) {
      self.stopReading();
    }
    ThreadLocalRandom random = ThreadLocalRandom.current();
    if (random.nextInt(30) == 0 && unasked.get() > 0 && unasked.getAndDecrement() > 0) {
      Transaction body = Nodes.transaction(PushConfig.DEFAULT.pushBytes(), random.nextLong());
      self.send(link, new Frame.Body(body.id(), body));
    }
    switch (random.nextInt(SELDOM)) {
      case 0, 5, 6, 7, 8, 9, 10, 11, 12, 13 -> {
        self.send(link, new Frame.Announce(invented(1_000, 500), false));
        self.send(link, new Frame.Announce(invented(64, 2 << 20), false));
      }
      case 1 -> {
        // The node takes no body without a request while a thousand others wait for its disk.
        if (unasked.get() <= 0) {
          self.send(link, new Frame.Push(pushed(), false));
        }
      }
      case 2, 14, 15, 16 ->
          self.send(
              link,
              new Frame.Recon.Open(
                  random.nextLong(),
                  0,
                  random.nextLong(),
                  random.nextLong(),
                  known,
                  new Symbol(random.nextLong(), random.nextInt())));
      case 3 -> {
        TxId body = bodies.get(random.nextInt(bodies.size()));
        self.send(link, new Frame.Get(Collections.nCopies(deaf ? 16 : 1, body)));
      }
      case 4 ->
          self.send(
              link, new Frame.Large.AskPieces(large, IntStream.range(0, 64).boxed().toList()));
      default -> {}
    }
  }

  private static List<Announcement> invented(int count, long sizeBytes) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return Stream.generate(() ->
            new Announcement(new TxId(random.nextLong(INVENTED_IDS), sizeBytes, 2, 3), sizeBytes))
        .limit(count)
        .toList();
  }

  private static List<Pushed> pushed() {
    return Stream.generate(() -> Nodes.transaction(20, ThreadLocalRandom.current().nextLong()))
        .limit(Frame.MAX_PUSHED)
        .map((Transaction body) -> new Pushed(body.id(), body, 1, 0))
        .toList();
  }
}
