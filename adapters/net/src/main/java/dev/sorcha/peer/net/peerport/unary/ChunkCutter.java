package dev.sorcha.peer.net.peerport.unary;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Cuts a body that arrives in pieces of any size into the chunks that the core expects. */
public final class ChunkCutter {

  private final PeerId from;
  private final Request.Stream request;
  private final byte[] chunk = new byte[Chunk.SIZE];

  /** The offset of the next byte in the body. */
  private int position;

  public ChunkCutter(PeerId from, Request.Stream request) {
    this.from = from;
    this.request = request;
  }

  public boolean hasBegun() {
    return position > 0;
  }

  /** Continues after the chunks that the request lets the peer skip. */
  void skip() {
    position = request.skipChunks() * Chunk.SIZE;
  }

  /** Takes the next bytes of the body, and returns an input for each chunk that they complete. */
  public List<Input> add(byte[] bytes) throws MalformedMessageException {
    if ((long) position + bytes.length > request.sizeBytes()) {
      throw new MalformedMessageException(
          "chunk beyond the body's " + request.sizeBytes() + " bytes");
    }
    List<Input> parts = new ArrayList<>();
    for (int at = 0; at < bytes.length; ) {
      int index = position / Chunk.SIZE;
      int filled = position % Chunk.SIZE;
      int taken = Math.min(bytes.length - at, Chunk.SIZE - filled);
      System.arraycopy(bytes, at, chunk, filled, taken);
      at += taken;
      position += taken;
      if (filled + taken == Chunk.SIZE || position == request.sizeBytes()) {
        Chunk full = Chunk.of(Arrays.copyOf(chunk, filled + taken));
        parts.add(
            new Input.Answered(from, new Response.Part(request, index, request.sizeBytes(), full)));
      }
    }
    return parts;
  }

  /** Throws unless the whole body has arrived. */
  public void requireEnd() throws MalformedMessageException {
    if (position < request.sizeBytes()) {
      throw new MalformedMessageException(
          "the stream ended after " + position + " of " + request.sizeBytes() + " bytes");
    }
  }
}
