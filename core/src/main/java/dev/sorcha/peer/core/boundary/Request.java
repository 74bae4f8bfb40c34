package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;

/** A unary call, made by or to this node. Most belong to the original services. */
public sealed interface Request {

  /** Transfers chunks of a large body. */
  sealed interface OfChunks extends Request {

    /** ID of the body. */
    TxId id();
  }

  /** {@code NotifyTransaction}. */
  record Notify(Announcement announcement) implements Request {}

  /** {@code GetTransaction}. */
  record Get(TxId id) implements Request {}

  /**
   * {@code StreamTransaction}: all chunks of a body, in order. A peer's call is answered by a
   * {@link Response.Contents}, after which the adapter serves the chunks. A call by this node is
   * answered by one {@link Response.Part} per chunk. Over REST, it asks for the whole body.
   *
   * @param sizeBytes the announced size, which limits the answer; 0 in a peer's call
   * @param skipChunks the leading chunks that are here already, which a peer may send nevertheless
   */
  record Stream(TxId id, int sizeBytes, int skipChunks) implements OfChunks {

    private static final int FOR_GET = -1;

    /** Asks for the whole body. */
    public Stream(TxId id, int sizeBytes) {
      this(id, sizeBytes, 0);
    }

    /** Reads a body for a {@link Get} that has been counted, so it is no call of its own. */
    public static Stream forGet(TxId id) {
      return new Stream(id, FOR_GET);
    }

    /** Whether it belongs to a {@link Get}. */
    public boolean isForGet() {
      return sizeBytes == FOR_GET;
    }
  }

  /**
   * One chunk, as a byte range; only over REST.
   *
   * @param sizeBytes the announced size; 0 in a peer's call
   */
  record GetPart(TxId id, int chunkIndex, int sizeBytes) implements OfChunks {}

  /** {@code GetPeerList}. */
  record ListPeers(int max) implements Request {}

  /** {@code RegisterPeer}: the address at which the caller can be dialled. */
  record Register(PeerInfo claim) implements Request {}

  /**
   * Compares statements with a member that has no stream to the caller.
   *
   * @param offered one page of the caller's statements; if there are any, none are asked for
   */
  record Statements(StatementQuery query, List<Statement> offered) implements Request {
    public Statements {
      offered = List.copyOf(offered);
    }
  }

  /** {@code Ping}. */
  record Ping() implements Request {}
}
