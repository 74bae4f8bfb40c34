package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.PublicationStore;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.order.OriginStrand.Head;
import dev.sorcha.peer.topics.retry.EnvelopeKeys;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * This node's last message in each topic. The index cannot replace it: it lags behind the
 * publisher, and a rebuilt one lacks pruned messages. Only the publisher's thread uses it.
 */
final class OwnHeads {
  /** The run of a head whose epoch must not be continued. */
  private static final long NO_RUN = 0;

  /** Looks up the member's last message in the index. */
  public interface Index {
    Head headOf(String topic) throws StoreException;
  }

  /**
   * Where a topic continues.
   *
   * @param head the last accepted message
   * @param follows the last one before the epoch
   */
  record Place(long epoch, Head head, Head follows) {
    long nextNumber() {
      return head.epoch() == epoch ? head.number() + 1 : 1;
    }

    static Place after(EnvelopeHeader header, int count) {
      return new Place(
          header.epoch(),
          Head.lastOf(header, count),
          new Head(header.followsEpoch(), header.followsNumber(), 0, 0));
    }
  }

  private record Row(PeerId key, long run, long sequence, Place place) {
    byte[] toBytes() {
      ByteBuffer out = ByteBuffer.allocate(TxId.BYTES + 8 * Long.BYTES + Integer.BYTES);
      out.put(HexFormat.of().parseHex(key.hex()))
          .putLong(run)
          .putLong(sequence)
          .putLong(place.epoch());
      out.putLong(place.head().epoch()).putLong(place.head().number()).putLong(place.head().time());
      out.putInt(place.head().clockSetbacks());
      return out.putLong(place.follows().epoch()).putLong(place.follows().number()).array();
    }

    static Row parse(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes).position(TxId.BYTES);
      return new Row(
          new PeerId(HexFormat.of().formatHex(bytes, 0, TxId.BYTES)),
          in.getLong(),
          in.getLong(),
          new Place(
              in.getLong(),
              new Head(in.getLong(), in.getLong(), in.getLong(), in.getInt()),
              new Head(in.getLong(), in.getLong(), 0, 0)));
    }
  }

  private final TopicContext context;
  private final PublicationStore store;
  private final Index index;

  /**
   * Only the run that began an epoch continues it, so a restored or copied folder reuses no number.
   */
  private final long run;

  OwnHeads(TopicContext context, Index index) {
    this.context = context;
    this.store = context.store().publications();
    this.index = index;
    this.run = context.random().nextLong() | 1;
  }

  Place placeOf(String topic) throws StoreException {
    Optional<Row> row = read(topic);
    if (row.isPresent() && row.get().run() == run) {
      return row.get().place();
    }
    Head indexed = index.headOf(topic);
    return newEpochAfter(row.map(it -> later(it.place(), indexed)).orElse(indexed));
  }

  /** After a restore, the index has the later messages that have come back from peers. */
  private static Head later(Place stored, Head indexed) {
    Head head = stored.head();
    boolean isIndexAhead =
        indexed.epoch() == head.epoch()
            ? indexed.number() > head.number()
            : indexed.number() > 0
                && indexed.epoch() != stored.follows().epoch()
                && indexed.isSignedAfter(head);
    return isIndexAhead ? indexed : head;
  }

  Place newEpochAfter(Head head) {
    // A stolen key of this member may have signed a batch that ends beyond what a header can name.
    long followed = Math.min(head.number(), EnvelopeHeader.MAX_NUMBER);
    return new Place(context.random().nextLong(), head, new Head(head.epoch(), followed, 0, 0));
  }

  void put(String topic, Place place) {
    store.putHead(
        topic,
        new Row(context.signer().id(), run, context.store().lastSequence(), place).toBytes());
  }

  /** Notes an envelope of an earlier run, unless a later one is known. */
  void recover(long sequence, EnvelopeKeys envelope) throws StoreException {
    String topic = envelope.header().topic();
    if (read(topic).filter(it -> it.sequence() >= sequence).isEmpty()) {
      store.putHead(
          topic,
          new Row(
                  envelope.signer(),
                  NO_RUN,
                  sequence,
                  Place.after(envelope.header(), envelope.count()))
              .toBytes());
    }
  }

  private Optional<Row> read(String topic) throws StoreException {
    return store.head(topic).map(Row::parse).filter(it -> isOwn(it.key()));
  }

  /** Whether a key is this node's, or an earlier one of the same member. */
  boolean isOwn(PeerId key) {
    return key.equals(context.signer().id())
        || context.origins().apply(key).id().equals(context.ownId());
  }
}
