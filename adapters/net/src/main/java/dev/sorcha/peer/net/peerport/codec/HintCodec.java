package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame.History;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.wire.link.AskHints;
import dev.sorcha.peer.wire.link.Hints;
import java.util.Optional;

/** Converts the frames of priority topics to and from wire messages. */
final class HintCodec {

  private HintCodec() {}

  static AskHints encode(History.AskHints frame) {
    AskHints.Builder message = AskHints.newBuilder().setAfter(frame.after());
    frame.read().ifPresent(read -> message.setRead(HistoryCodec.encode(read)));
    return message.build();
  }

  static Hints encode(History.Hints frame) {
    return Hints.newBuilder()
        .setAfter(frame.after())
        .setNext(frame.next())
        .setHashes(HistoryCodec.hashes(frame.entries()))
        .addAllSizes(HistoryCodec.sizes(frame.entries()))
        .setCustodyHashes(HistoryCodec.hashes(frame.forCustody()))
        .addAllCustodySizes(HistoryCodec.sizes(frame.forCustody()))
        .build();
  }

  static History decode(AskHints message) throws MalformedMessageException {
    if (message.hasRead() && !message.getRead().hasQuery()) {
      throw new MalformedMessageException("read: no query (expected: the limits of the reader)");
    }
    return new History.AskHints(
        HistoryCodec.sequence("after", message.getAfter()),
        message.hasRead() ? Optional.of(HistoryCodec.decode(message.getRead())) : Optional.empty());
  }

  static History decode(Hints message) throws MalformedMessageException {
    var frame =
        new History.Hints(
            HistoryCodec.sequence("after", message.getAfter()),
            HistoryCodec.sequence("next", message.getNext()),
            LinkCodec.entries(message.getHashes(), message.getSizesList()),
            LinkCodec.entries(message.getCustodyHashes(), message.getCustodySizesList()));
    long room = History.Hints.MAX_BYTES;
    for (Announcement hint : LogCodec.limited("hashes", frame.all(), History.Hints.MAX)) {
      long max = Math.min(room, PriorityTopics.MAX_ENVELOPE_BYTES);
      FieldRange.within("sizes", hint.sizeBytes(), 1, max);
      room -= hint.sizeBytes();
    }
    return frame;
  }
}
