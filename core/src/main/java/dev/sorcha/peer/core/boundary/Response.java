package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The answer to a unary call. It contains its request, so the two always match and no table is
 * needed.
 */
public sealed interface Response {

  /** The answered request. */
  Request request();

  /**
   * Answers {@link Request.Notify}.
   *
   * @param alreadyKnown whether the transaction is here, according to the exact seen set
   * @param willRequest whether a request for the body is in flight or queued
   * @param durable whether intact bytes are on disk and flushed; empty if the peer does not say, as
   *     the original services do not
   */
  record Ack(
      Request.Notify request, boolean alreadyKnown, boolean willRequest, Optional<Boolean> durable)
      implements Response {

    /** The answer of a peer that does not acknowledge copies. */
    public Ack(Request.Notify request, boolean alreadyKnown, boolean willRequest) {
      this(request, alreadyKnown, willRequest, Optional.empty());
    }
  }

  /**
   * Answers {@link Request.Get}. The receiver computed the ID from the bytes, and must still
   * compare it with the request.
   */
  record Found(Request.Get request, Transaction transaction) implements Response {}

  /** Answers {@link Request.Get}: the body is not available. */
  record NotFound(Request.Get request) implements Response {}

  /** Answers a peer's {@link Request.Stream}: the adapter serves these chunks. */
  record Contents(Request.Stream request, Manifest manifest) implements Response {}

  /**
   * Answers {@link Request.Stream} or {@link Request.GetPart} with a chunk.
   *
   * @param chunkIndex position of the chunk, from 0
   * @param sizeBytes size of the whole body, as sent with the chunk or else as announced
   */
  record Part(Request.OfChunks request, int chunkIndex, int sizeBytes, Chunk chunk)
      implements Response {}

  /**
   * Answers {@link Request.Stream} or {@link Request.GetPart}: the chunk is not available at
   * present.
   */
  record NoPart(Request.OfChunks request) implements Response {}

  /**
   * Answers {@link Request.ListPeers}.
   *
   * @param unidentified addresses of peers that the list names without the hash of their key, as
   *     the original services do
   * @param lastSeen this node's last contact with each peer; empty in a received list, because
   *     hearsay about it is ignored
   */
  record Peers(
      Request.ListPeers request,
      List<PeerInfo> peers,
      int total,
      List<PeerAddress> unidentified,
      Map<PeerId, Instant> lastSeen)
      implements Response {
    public Peers {
      peers = List.copyOf(peers);
      unidentified = List.copyOf(unidentified);
      lastSeen = Collections.unmodifiableMap(new LinkedHashMap<>(lastSeen));
    }

    /** A list in which every peer has an ID. */
    public Peers(Request.ListPeers request, List<PeerInfo> peers, int total) {
      this(request, peers, total, List.of(), new LinkedHashMap<>());
    }
  }

  /** Answers {@link Request.Register}. */
  record Registered(Request.Register request, boolean success, String message) implements Response {

    /**
     * The message for a banned caller. It is part of the protocol, and the same in all releases.
     */
    public static final String BANNED = "banned for a while";

    public boolean isBanned() {
      return !success && message.equals(BANNED);
    }
  }

  /**
   * Answers any request: the caller is at a limit, and nothing was done.
   *
   * @param pause time until another try may succeed; positive
   */
  record Later(Request request, Duration pause) implements Response {}

  /**
   * Answers {@link Request.Ping}.
   *
   * @param busy whether the node is draining or stopping
   */
  record Pong(Request.Ping request, NetworkState state, boolean busy) implements Response {

    /** The answer of a node that is not busy. */
    public Pong(Request.Ping request, NetworkState state) {
      this(request, state, false);
    }
  }

  /**
   * Answers {@link Request.Statements}.
   *
   * @param digests those of the answering node's buckets; none if it does not take part
   */
  record Statements(Request.Statements request, StatementPage page, List<Long> digests)
      implements Response {
    public Statements {
      digests = List.copyOf(digests);
    }

    /** The answer that ends a comparison. */
    public static Statements none(Request.Statements request) {
      return new Statements(request, StatementPage.EMPTY, List.of());
    }
  }
}
