package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.ReconAgree;
import dev.sorcha.peer.wire.link.ReconFound;
import dev.sorcha.peer.wire.link.ReconMemory;
import dev.sorcha.peer.wire.link.ReconMore;
import dev.sorcha.peer.wire.link.ReconOpen;
import dev.sorcha.peer.wire.link.ReconRefused;
import dev.sorcha.peer.wire.link.ReconSettled;
import dev.sorcha.peer.wire.link.ReconSymbols;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the frames of reconciliation to and from wire messages. */
final class ReconCodec {

  /** The only slice of a round. A node of 0.5.0 refuses a round that does not name it. */
  private static final int ALL_IDS = 8;

  private ReconCodec() {}

  static void encode(Recon frame, LinkFrame.Builder out) {
    switch (frame) {
      case Recon.Open(var round, var base, var key0, var key1, var size, var first) ->
          out.setReconOpen(
              ReconOpen.newBuilder()
                  .setRound(round)
                  .setBase(base)
                  .setKey0(key0)
                  .setKey1(key1)
                  .setSlice(ALL_IDS)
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
      default -> Optional.empty();
    };
  }

  private static Frame open(ReconOpen open) throws MalformedMessageException {
    FieldRange.within("slice", open.getSlice(), ALL_IDS, ALL_IDS);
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
        open.getSize(),
        first.getFirst());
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
