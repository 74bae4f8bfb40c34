package dev.sorcha.peer.net.peerport.unary;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads chunks of bodies from the disk. */
@FunctionalInterface
public interface Chunks {

  /** Reads a chunk later, on any thread; empty if it is not on disk. Returns at once. */
  void read(TxId id, int place, Consumer<Optional<Chunk>> then);
}
