package dev.sorcha.peer.node.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.link.AskOrder;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Order;
import dev.sorcha.peer.wire.link.ReconAgree;
import dev.sorcha.peer.wire.link.ReconExpired;
import dev.sorcha.peer.wire.link.ReconFound;
import dev.sorcha.peer.wire.link.ReconMemory;
import dev.sorcha.peer.wire.link.ReconMore;
import dev.sorcha.peer.wire.link.ReconOpen;
import dev.sorcha.peer.wire.link.ReconRefused;
import dev.sorcha.peer.wire.link.ReconSettled;
import dev.sorcha.peer.wire.link.ReconSkipped;
import dev.sorcha.peer.wire.link.ReconSymbols;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the frames of reconciliation to and from wire messages. */
final class ReconCodec {

  private ReconCodec() {}

  static void encode(Recon frame, LinkFrame.Builder out) {
    switch (frame) {
      case Recon.Open(var round, var base, var key0, var key1, var slice, var size, var first) ->
          out.setReconOpen(
              ReconOpen.newBuilder()
                  .setRound(round)
                  .setBase(base)
                  .setKey0(key0)
                  .setKey1(key1)
                  .setSlice(slice)
                  .setSize(size)
                  .setFirst(bytes(List.of(first))));
      case Recon.Symbols(var round, var from, var symbols) ->
          out.setReconSymbols(
              ReconSymbols.newBuilder().setRound(round).setFrom(from).setSymbols(bytes(symbols)));
      case Recon.More(var round, var from, var count) ->
          out.setReconMore(ReconMore.newBuilder().setRound(round).setFrom(from).setCount(count));
      case Recon.Found(var round, var entries, var wanted, var decoded, var last) ->
          out.setReconFound(
              ReconFound.newBuilder()
                  .setRound(round)
                  .setHashes(HistoryCodec.hashes(entries))
                  .addAllSizes(HistoryCodec.sizes(entries))
                  .addAllWanted(wanted)
                  .setDecoded(decoded)
                  .setLast(last));
      case Recon.Settled(var round) ->
          out.setReconSettled(ReconSettled.newBuilder().setRound(round));
      case Recon.Agree(var round) -> out.setReconAgree(ReconAgree.newBuilder().setRound(round));
      case Recon.Refused(var round, var why) ->
          out.setReconRefused(ReconRefused.newBuilder().setRound(round).setReason(number(why)));
      case Recon.Memory(var since, var now, var samples) ->
          out.setReconMemory(
              ReconMemory.newBuilder()
                  .setSince(millis(since))
                  .setNow(millis(now))
                  .setSamples(LinkCodec.digests(samples)));
      case Recon.Expired(var entries) ->
          out.setReconExpired(
              ReconExpired.newBuilder()
                  .setHashes(
                      LinkCodec.digests(entries.stream().map(Recon.Expired.Entry::id).toList()))
                  .addAllAges(entries.stream().map(it -> it.age().toMillis()).toList()));
      case Recon.Skipped(var life, var before) ->
          out.setReconSkipped(ReconSkipped.newBuilder().setLife(life).setBefore(before));
      case Recon.AskOrder(var life, var after) ->
          out.setAskOrder(AskOrder.newBuilder().setLife(life).setAfter(after));
      case Recon.Order(var life, var entries, var next, var end) ->
          out.setOrder(
              Order.newBuilder()
                  .setLife(life)
                  .setHashes(HistoryCodec.hashes(entries))
                  .addAllSizes(HistoryCodec.sizes(entries))
                  .setNext(next)
                  .setEnd(end));
    }
  }

  private static long millis(Instant time) {
    return Math.max(0, time.toEpochMilli());
  }

  private static ByteString bytes(List<Symbol> symbols) {
    ByteBuffer bytes = ByteBuffer.allocate(symbols.size() * Symbol.BYTES);
    symbols.forEach(symbol -> bytes.putLong(symbol.sum()).putInt(symbol.check()));
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  private static int number(Recon.Refusal why) {
    return switch (why) {
      case BUSY -> 0;
      case BASE -> 1;
      case FAR -> 2;
    };
  }

  /** Decodes a reconciliation message; empty for any other. */
  static Optional<Frame> decode(LinkFrame message) throws MalformedMessageException {
    return switch (message.getFrameCase()) {
      case RECON_OPEN -> Optional.of(open(message.getReconOpen()));
      case RECON_SYMBOLS -> {
        ReconSymbols symbols = message.getReconSymbols();
        FieldRange.within("from", symbols.getFrom(), 0, Integer.MAX_VALUE);
        yield Optional.of(
            new Recon.Symbols(
                symbols.getRound(),
                symbols.getFrom(),
                symbols(symbols.getSymbols(), Recon.MAX_SYMBOLS)));
      }
      case RECON_MORE -> {
        ReconMore more = message.getReconMore();
        FieldRange.within("from", more.getFrom(), 0, Recon.MAX_ROW);
        FieldRange.within("count", more.getCount(), 0, Recon.MAX_SYMBOLS);
        yield Optional.of(new Recon.More(more.getRound(), more.getFrom(), more.getCount()));
      }
      case RECON_FOUND -> {
        ReconFound found = message.getReconFound();
        FieldRange.within("wanted", found.getWantedCount(), 0, Recon.MAX_WANTED);
        yield Optional.of(
            new Recon.Found(
                found.getRound(),
                LinkCodec.entries(found.getHashes(), found.getSizesList()),
                found.getWantedList(),
                found.getDecoded(),
                found.getLast()));
      }
      case RECON_SETTLED -> Optional.of(new Recon.Settled(message.getReconSettled().getRound()));
      case RECON_AGREE -> {
        long round = message.getReconAgree().getRound();
        if (round == 0) {
          throw new MalformedMessageException("round: 0 (expected: any other)");
        }
        yield Optional.of(new Recon.Agree(round));
      }
      case RECON_REFUSED -> {
        ReconRefused refused = message.getReconRefused();
        yield Optional.of(new Recon.Refused(refused.getRound(), refusal(refused.getReason())));
      }
      case RECON_MEMORY -> {
        ReconMemory memory = message.getReconMemory();
        FieldRange.within("now", memory.getNow(), 0, Long.MAX_VALUE);
        FieldRange.within("since", memory.getSince(), 0, memory.getNow());
        yield Optional.of(
            new Recon.Memory(
                Instant.ofEpochMilli(memory.getSince()),
                Instant.ofEpochMilli(memory.getNow()),
                LinkCodec.digests(memory.getSamples(), Recon.Memory.MAX_SAMPLES)));
      }
      case RECON_EXPIRED -> Optional.of(expired(message.getReconExpired()));
      case RECON_SKIPPED -> {
        ReconSkipped skipped = message.getReconSkipped();
        FieldRange.within("before", skipped.getBefore(), 0, Long.MAX_VALUE);
        yield Optional.of(new Recon.Skipped(skipped.getLife(), skipped.getBefore()));
      }
      case ASK_ORDER -> {
        AskOrder ask = message.getAskOrder();
        FieldRange.within("after", ask.getAfter(), 0, Long.MAX_VALUE);
        yield Optional.of(new Recon.AskOrder(ask.getLife(), ask.getAfter()));
      }
      case ORDER -> {
        Order order = message.getOrder();
        FieldRange.within("next", order.getNext(), 0, Long.MAX_VALUE);
        FieldRange.within("end", order.getEnd(), 0, Long.MAX_VALUE);
        yield Optional.of(
            new Recon.Order(
                order.getLife(),
                LinkCodec.entries(order.getHashes(), order.getSizesList()),
                order.getNext(),
                order.getEnd()));
      }
      default -> Optional.empty();
    };
  }

  private static Frame open(ReconOpen open) throws MalformedMessageException {
    FieldRange.within("slice", open.getSlice(), 0, Recon.WHOLE);
    FieldRange.within("size", open.getSize(), 0, Integer.MAX_VALUE);
    if (open.getRound() == 0) {
      throw new MalformedMessageException("round: 0 (expected: any other)");
    }
    List<Symbol> first = symbols(open.getFirst(), 1);
    if (first.isEmpty()) {
      throw new MalformedMessageException("first: empty (expected: one symbol)");
    }
    return new Recon.Open(
        open.getRound(),
        open.getBase(),
        open.getKey0(),
        open.getKey1(),
        open.getSlice(),
        open.getSize(),
        first.getFirst());
  }

  private static Frame expired(ReconExpired expired) throws MalformedMessageException {
    List<TxId> ids = LinkCodec.digests(expired.getHashes(), Recon.Expired.MAX_ENTRIES);
    if (expired.getAgesCount() != ids.size()) {
      throw new MalformedMessageException(
          "ages: " + expired.getAgesCount() + " (expected: " + ids.size() + ")");
    }
    List<Recon.Expired.Entry> entries = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      FieldRange.within("age", expired.getAges(i), 0, Long.MAX_VALUE);
      entries.add(new Recon.Expired.Entry(ids.get(i), Duration.ofMillis(expired.getAges(i))));
    }
    return new Recon.Expired(entries);
  }

  private static List<Symbol> symbols(ByteString bytes, int max) throws MalformedMessageException {
    int count = bytes.size() / Symbol.BYTES;
    if (bytes.size() % Symbol.BYTES != 0 || count > max) {
      throw new MalformedMessageException(
          "symbols: " + bytes.size() + " bytes (expected: at most " + max + " of 12)");
    }
    ByteBuffer from = bytes.asReadOnlyByteBuffer();
    List<Symbol> symbols = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      symbols.add(new Symbol(from.getLong(), from.getInt()));
    }
    return symbols;
  }

  private static Recon.Refusal refusal(int number) {
    return switch (number) {
      case 1 -> Recon.Refusal.BASE;
      case 2 -> Recon.Refusal.FAR;
      default -> Recon.Refusal.BUSY;
    };
  }
}
