package dev.sorcha.peer.node;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The attacks of one linked peer, by their keys in {@code design/threats.md}. */
final class HostileScripts {

  /** Attacks that are protocol violations, or meet a limit of single peers. */
  static final Set<String> PROVABLE = Set.of("A1", "A4", "A6");

  private static final Transaction WRONG = Transaction.of(new byte[] {1, 2, 3});

  private HostileScripts() {}

  private static TxId random() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new TxId(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
  }

  private static List<Announcement> invented(int count, long sizeBytes) {
    return Stream.generate(() -> new Announcement(random(), sizeBytes)).limit(count).toList();
  }

  /** The transactions that a node offers with this frame. */
  private static List<Announcement> offered(Frame frame) {
    return switch (frame) {
      case Frame.Announce(var entries, var wantsCustody, _) -> entries;
      case Frame.Push(var entries, var wantsCustody) ->
          entries.stream()
              .map(Pushed::transaction)
              .map(body -> new Announcement(body.id(), body.size()))
              .toList();
      default -> List.of();
    };
  }

  /** Invents 4,000 transactions a second. */
  static final HostilePeer.Script FLOOD =
      new HostilePeer.Script() {
        @Override
        public void attacks(HostilePeer self, LinkId link) {
          self.send(link, new Frame.Announce(invented(200, 500), false));
        }
      };

  /** Announces every transaction to all other nodes at once, and never serves it. */
  static final HostilePeer.Script STALL =
      new HostilePeer.Script() {
        @Override
        public void hears(HostilePeer self, LinkId link, Frame frame) {
          List<Announcement> offered = offered(frame);
          if (!offered.isEmpty()) {
            self.sendOthers(link, new Frame.Announce(offered, false));
          }
        }
      };

  /** The same, and serves other bytes. */
  static final HostilePeer.Script WRONG_BYTES =
      new HostilePeer.Script() {
        @Override
        public void attacks(HostilePeer self, LinkId link) {
          self.send(link, new Frame.Announce(invented(1, 500), false));
        }

        @Override
        public void hears(HostilePeer self, LinkId link, Frame frame) {
          STALL.hears(self, link, frame);
          if (frame instanceof Frame.Get(var ids)) {
            ids.forEach(id -> self.send(link, new Frame.Body(id, WRONG)));
          }
        }
      };

  /** Vouches for large transactions and sends chunks that do not belong to them. */
  static final HostilePeer.Script WRONG_CHUNKS =
      new HostilePeer.Script() {
        private final Chunk noise = Chunk.of(new byte[Chunk.SIZE]);

        @Override
        public void attacks(HostilePeer self, LinkId link) {
          self.send(link, new Frame.Announce(invented(1, 2 << 20), false));
        }

        @Override
        public void hears(HostilePeer self, LinkId link, Frame frame) {
          STALL.hears(self, link, frame);
          if (frame instanceof Frame.Large.AskContents(var id)) {
            Manifest manifest =
                new Manifest(2 << 20, Stream.generate(() -> random()).limit(32).toList());
            self.send(link, new Frame.Large.Contents(id, manifest));
          } else if (frame instanceof Frame.Large.AskPieces(var id, var places)) {
            places.forEach(place -> self.send(link, new Frame.Large.Piece(id, place, noise)));
          }
        }
      };

  /** Requests the same body 2,560 times a second. */
  static final HostilePeer.Script REPEATED_GETS =
      new HostilePeer.Script() {
        private volatile TxId known = random();

        @Override
        public void attacks(HostilePeer self, LinkId link) {
          self.send(link, new Frame.Get(Collections.nCopies(128, known)));
        }

        @Override
        public void hears(HostilePeer self, LinkId link, Frame frame) {
          offered(frame).forEach(one -> known = one.id());
        }
      };

  /** Sends more than a frame may hold. */
  static final HostilePeer.Script MALFORMED =
      new HostilePeer.Script() {
        @Override
        public void attacks(HostilePeer self, LinkId link) {
          self.send(link, new Frame.Announce(invented(1_001, 500), false));
        }
      };

  /** Acknowledges every transaction and forgets it. */
  static final HostilePeer.Script FALSE_ACKS =
      new HostilePeer.Script() {
        @Override
        public void hears(HostilePeer self, LinkId link, Frame frame) {
          List<TxId> ids = offered(frame).stream().map(Announcement::id).toList();
          if (!ids.isEmpty()) {
            self.send(link, new Frame.Stored(ids));
          }
        }
      };

  /** All of them by key. */
  static Map<String, HostilePeer.Script> all() {
    Map<String, HostilePeer.Script> all = new LinkedHashMap<>();
    all.put("A1", FLOOD);
    all.put("A2", STALL);
    all.put("A4", WRONG_BYTES);
    all.put("A6", WRONG_CHUNKS);
    all.put("A7", REPEATED_GETS);
    all.put("A11", MALFORMED);
    all.put("A12", FALSE_ACKS);
    return all;
  }

  static HostilePeer.Script of(String key) {
    return Objects.requireNonNull(all().get(key), key);
  }
}
