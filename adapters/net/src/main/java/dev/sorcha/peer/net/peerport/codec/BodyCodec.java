package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.link.Body;
import dev.sorcha.peer.wire.link.Push;
import dev.sorcha.peer.wire.link.PushedBody;
import java.util.ArrayList;
import java.util.List;

/** Converts requested and pushed bodies to and from their messages. */
final class BodyCodec {

  /** The receiver computes the hash anyway. This much of it shows whether the body is damaged. */
  private static final int SHORT_HASH_BYTES = 4;

  private BodyCodec() {}

  static Body encode(Frame.Body body, boolean shortHash) {
    return Body.newBuilder()
        .setHash(hash(body.claimed(), body.transaction(), shortHash))
        .setData(OriginalMessages.bytes(body.transaction()))
        .build();
  }

  static Push encode(Frame.Push frame, boolean shortHashes) {
    Push.Builder push = Push.newBuilder().setWantsCustody(frame.wantsCustody());
    for (Pushed entry : frame.entries()) {
      push.addBodies(
          PushedBody.newBuilder()
              .setHash(hash(entry.claimed(), entry.transaction(), shortHashes))
              .setData(OriginalMessages.bytes(entry.transaction()))
              .setHops(entry.hops())
              .setTold(entry.told())
              .setUrgent(entry.urgent()));
    }
    return push.build();
  }

  private static ByteString hash(TxId claimed, Transaction body, boolean mayBeShort) {
    int length = mayBeShort && claimed.equals(body.id()) ? SHORT_HASH_BYTES : TxId.BYTES;
    return UnsafeByteOperations.unsafeWrap(claimed.toBytes(), 0, length);
  }

  static Frame.Body decode(Body message) throws MalformedMessageException {
    Transaction body = Transaction.owning(message.getData().toByteArray());
    return new Frame.Body(claimed(message.getHash(), body), body);
  }

  static Frame.Push decode(Push message) throws MalformedMessageException {
    FieldRange.atMost("bodies", message.getBodiesCount(), Frame.MAX_PUSHED);
    List<Pushed> entries = new ArrayList<>(message.getBodiesCount());
    for (PushedBody body : message.getBodiesList()) {
      int hops = body.getHops() < 1 ? Pushed.OLD : Math.min(body.getHops(), Pushed.OLD);
      Transaction transaction = Transaction.owning(body.getData().toByteArray());
      entries.add(
          new Pushed(
              claimed(body.getHash(), transaction),
              transaction,
              hops,
              Math.max(0, body.getTold()),
              body.getUrgent()));
    }
    return new Frame.Push(entries, message.getWantsCustody());
  }

  /** Completes a short hash from the body. If the two do not match, the core sees wrong bytes. */
  private static TxId claimed(ByteString hash, Transaction body) throws MalformedMessageException {
    if (hash.size() != SHORT_HASH_BYTES) {
      return LinkCodec.digest(hash);
    }
    byte[] whole = body.id().toBytes();
    hash.copyTo(whole, 0);
    return TxId.at(whole, 0);
  }
}
