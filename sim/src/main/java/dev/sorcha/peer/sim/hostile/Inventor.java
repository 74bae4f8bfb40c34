package dev.sorcha.peer.sim.hostile;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.sim.world.Party;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A hostile node that claims transactions which do not exist: one beside each that it announces,
 * and several when a peer compares transactions with it. It gives no answer to requests for them.
 */
public final class Inventor implements Party {

  /** Enough broken claims for a protocol violation. */
  private static final int PER_ROUND = 64;

  private static final int SIZE_BYTES = 1_024;

  private final Party core;

  private Inventor(Party core) {
    this.core = core;
  }

  public static Party.Maker maker() {
    return (config, random) -> new Inventor(Party.UNCHECKED.make(config, random));
  }

  @Override
  public List<Effect> step(Input input, Instant now) {
    return core.step(input, now).stream().flatMap(effect -> twisted(effect).stream()).toList();
  }

  private static Optional<Effect> twisted(Effect effect) {
    if (!(effect instanceof Effect.Send(var link, var dialect, var frame, _))) {
      return Optional.of(effect);
    }
    return switch (frame) {
      case Frame.Announce(var entries, var wantsCustody, _) -> {
        List<Announcement> more = new ArrayList<>(entries);
        entries.stream()
            .limit(Frame.MAX_ANNOUNCED - entries.size())
            .forEach(real -> more.add(invented(real.id().a())));
        yield Optional.of(new Effect.Send(link, dialect, new Frame.Announce(more, wantsCustody)));
      }
      case Frame.Recon.Found(var round, var entries, var wanted, var decoded, var last) -> {
        List<Announcement> more = new ArrayList<>(entries);
        for (int i = 0; i < PER_ROUND && more.size() < Frame.MAX_ANNOUNCED; i++) {
          more.add(invented(round + i));
        }
        yield Optional.of(
            new Effect.Send(
                link, dialect, new Frame.Recon.Found(round, more, wanted, decoded, last)));
      }
      case Frame.NotFound _ -> Optional.empty();
      default -> Optional.of(effect);
    };
  }

  private static Announcement invented(long seed) {
    byte[] noise = ByteBuffer.allocate(Long.BYTES).putLong(seed).array();
    return new Announcement(TxId.hash(noise), SIZE_BYTES);
  }
}
