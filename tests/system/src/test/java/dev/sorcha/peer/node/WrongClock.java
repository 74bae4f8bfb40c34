package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Starts nodes in this process whose wall clock differs from the machine's. Their links still use
 * the machine's clock, so they measure no offset from their peers.
 */
public final class WrongClock {

  private WrongClock() {}

  /** Starts a node whose clock is ahead by this time, or behind if it is negative. */
  public static PeerNode start(NodeSettings settings, Wire wire, Duration ahead)
      throws StartException {
    var clock =
        new NodeClock(InstantSource.offset(InstantSource.system(), ahead), System::nanoTime);
    var environment =
        new Environment(TransactionStore::open, wire, Map.of(), UnaryOperator.identity(), clock);
    return new Assembly(settings, StartupLog.SILENT, environment).start();
  }
}
