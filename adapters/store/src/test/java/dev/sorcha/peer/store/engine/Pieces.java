package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Large bodies and their chunks, for tests. */
public final class Pieces {

  private Pieces() {}

  /** A body of this many full chunks and one byte; another seed gives another body. */
  public static Transaction body(int fullChunks, long seed) {
    byte[] bytes = new byte[fullChunks * Chunk.SIZE + 1];
    new SplittableRandom(seed).nextBytes(bytes);
    return Transaction.of(bytes);
  }

  /** The chunk of a body at this index. */
  public static Chunk of(Transaction body, int index) {
    int from = index * Chunk.SIZE;
    int to = from + Chunk.sizeAt(index, body.size());
    return Chunk.of(Arrays.copyOfRange(body.bytes(), from, to));
  }

  /** The manifest of a body. */
  public static Manifest manifest(Transaction body) {
    List<TxId> digests = new ArrayList<>();
    for (int index = 0; index < Chunk.countOf(body.size()); index++) {
      digests.add(of(body, index).digest());
    }
    return new Manifest(body.size(), digests);
  }
}
