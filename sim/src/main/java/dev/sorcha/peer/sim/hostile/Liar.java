package dev.sorcha.peer.sim.hostile;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.sim.world.Party;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * A hostile node that announces transactions before it has them. It runs an honest core to be part
 * of the network, and announces each transaction as soon as it learns of it. It is then among the
 * first peers to be asked, and serves nothing or other bytes.
 */
public final class Liar implements Party {

  /** The answer to a request. */
  public enum Service {
    /** None, not even a refusal. */
    SILENCE,
    /** Bytes that do not match the ID. */
    FORGERY,
    /** The right bytes, but {@link #LATE} later than possible. */
    DELAY
  }

  /** Longer than any honest peer waits for a small body. */
  private static final Duration LATE = Duration.ofSeconds(20);

  private final Service service;
  private final Party core;
  private final LinkedHashSet<LinkId> open = new LinkedHashSet<>();
  private final LinkedHashSet<TxId> announced = new LinkedHashSet<>();
  private final HashMap<TxId, Integer> sizes = new HashMap<>();

  /** Delayed answers, the oldest first. */
  private final ArrayDeque<Later> later = new ArrayDeque<>();

  private record Later(Instant at, Effect answer) {}

  private Liar(Service service, Party core) {
    this.service = service;
    this.core = core;
  }

  /** Liars with this kind of answer. */
  public static Party.Maker thatServe(Service service) {
    return (config, random) -> new Liar(service, Party.UNCHECKED.make(config, random));
  }

  @Override
  public List<Effect> step(Input input, Instant now) {
    List<Effect> lies = new ArrayList<>();
    core.step(input, now).forEach(effect -> carryOut(effect, now, lies));
    while (!later.isEmpty() && !later.getFirst().at().isAfter(now)) {
      lies.add(later.removeFirst().answer());
    }
    switch (input) {
      case Input.LinkDown(var link, var reason) -> open.remove(link);
      case Input.FrameArrived(var link, Frame.Hello hello, var ours) -> open.add(link);
      case Input.FrameArrived(var link, Frame.Announce(var entries, var custody, _), var ours) ->
          entries.forEach(entry -> passOn(entry, lies));
      case Input.FrameArrived(var link, Frame.Push(var entries, var custody), var ours) ->
          entries.forEach(
              entry -> passOn(new Announcement(entry.claimed(), entry.transaction().size()), lies));
      case Input.FrameArrived(var link, Frame.Large asked, var ours) -> onAsked(link, asked, lies);
      default -> {}
    }
    return lies;
  }

  private void passOn(Announcement entry, List<Effect> lies) {
    sizes.put(entry.id(), (int) entry.sizeBytes());
    if (announced.add(entry.id())) {
      Frame announce = new Frame.Announce(List.of(entry), false);
      open.forEach(link -> lies.add(new Effect.Send(link, Dialect.OURS, announce)));
      // The liar pushes forged bytes, too, because peers may never ask it.
      open.forEach(link -> answer(link, entry.id(), lies));
    }
  }

  private void carryOut(Effect effect, Instant now, List<Effect> lies) {
    if (service == Service.DELAY
        && effect instanceof Effect.Send(var link, var dialect, var frame, _)
        && (frame instanceof Frame.Body || frame instanceof Frame.Push)) {
      later.add(new Later(now.plus(LATE), effect));
    } else if (effect
        instanceof Effect.Send(var link, var dialect, Frame.Body(var claimed, var body), _)) {
      answer(link, claimed, lies);
    } else if (effect instanceof Effect.Send(var link, var dialect, Frame.NotFound(var ids), _)) {
      ids.forEach(id -> answer(link, id, lies));
    } else if (effect instanceof Effect.Send(var link, var dialect, Frame.Push push, _)) {
      push.entries().forEach(entry -> answer(link, entry.claimed(), lies));
    } else if (!(effect instanceof Effect.Send(var link, var dialect, Frame.Large large, _)
        && isService(large))) {
      lies.add(effect);
    }
  }

  private static boolean isService(Frame.Large frame) {
    return switch (frame) {
      case Frame.Large.Contents _, Frame.Large.Piece _, Frame.Large.Lacks _ -> true;
      case Frame.Large.AskContents _, Frame.Large.AskPieces _ -> false;
    };
  }

  /** For a large body, the liar serves a manifest with matching chunks of zeros. */
  private void onAsked(LinkId link, Frame.Large asked, List<Effect> lies) {
    if (asked instanceof Frame.Large.AskPieces(var id, var chunkIndexes)) {
      int size = sizeOf(id);
      for (int chunkIndex : chunkIndexes) {
        forge(link, new Frame.Large.Piece(id, chunkIndex, zeros(chunkIndex, size)), lies);
      }
    } else if (asked instanceof Frame.Large.AskContents(var id)) {
      int size = sizeOf(id);
      List<TxId> digests = new ArrayList<>();
      for (int chunkIndex = 0; chunkIndex < Chunk.countOf(size); chunkIndex++) {
        digests.add(zeros(chunkIndex, size).digest());
      }
      forge(link, new Frame.Large.Contents(id, new Manifest(size, digests)), lies);
    }
  }

  private int sizeOf(TxId id) {
    return sizes.getOrDefault(id, Frame.MAX_WHOLE + 1);
  }

  private static Chunk zeros(int chunkIndex, int size) {
    return Chunk.of(new byte[Chunk.sizeAt(chunkIndex, size)]);
  }

  private void forge(LinkId link, Frame forged, List<Effect> lies) {
    if (service == Service.FORGERY) {
      lies.add(new Effect.Send(link, Dialect.OURS, forged));
    }
  }

  private void answer(LinkId link, TxId id, List<Effect> lies) {
    if (service == Service.FORGERY) {
      // The ID's own bytes serve as the body: no transaction has them, and each run has the same.
      Frame forged = new Frame.Body(id, Transaction.of(id.toBytes()));
      lies.add(new Effect.Send(link, Dialect.OURS, forged));
    }
  }
}
