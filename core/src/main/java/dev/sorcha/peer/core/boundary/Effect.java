package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An instruction to an adapter. Adapters carry out the effects of one step in order. A load or
 * look-up that has several possible requesters names its own, and its result repeats the name.
 */
public sealed interface Effect {

  /** An effect for an adapter. The event loop itself carries out timers and answers. */
  sealed interface ForAdapter extends Effect {}

  /**
   * Tries a transport: opens a link on it, or sends a ping. Ends in {@link Input.LinkUp}, {@link
   * Input.DialAnswered} or {@link Input.DialFailed}.
   *
   * @param expected the only key that may answer, if known
   * @param opensLink true for a stream, and for REST if the peer is asked to upgrade the connection
   */
  record Dial(
      PeerAddress address, Optional<PeerId> expected, Transport transport, boolean opensLink)
      implements ForAdapter {

    /** Tries a transport without an upgrade. */
    public Dial(PeerAddress address, Optional<PeerId> expected, Transport transport) {
      this(address, expected, transport, transport == Transport.GRPC_STREAM);
    }

    /** Opens a stream. */
    public Dial(PeerAddress address, Optional<PeerId> expected) {
      this(address, expected, Transport.GRPC_STREAM);
    }
  }

  /**
   * Sends a frame on a link. If the link has closed, the frame is dropped, and a {@link
   * Input.LinkDown} follows.
   *
   * @param hasPriority see {@link Effects#sendWithPriority}
   */
  record Send(LinkId link, Dialect dialect, Frame frame, boolean hasPriority)
      implements ForAdapter {

    /** Sends a frame in its turn. */
    public Send(LinkId link, Dialect dialect, Frame frame) {
      this(link, dialect, frame, false);
    }
  }

  /** Closes a link after the frames sent before. Ends in {@link Input.LinkDown}. */
  record Close(LinkId link, CloseReason reason) implements ForAdapter {}

  /**
   * Makes a unary call, by gRPC or REST. Ends in {@link Input.Answered} or {@link
   * Input.CallFailed}, within the adapter's deadline.
   */
  record Call(PeerId to, PeerAddress at, Transport transport, Request request)
      implements ForAdapter {

    /** Makes a call by gRPC. */
    public Call(PeerId to, PeerAddress at, Request request) {
      this(to, at, Transport.GRPC, request);
    }
  }

  /** Closes the connection for unary calls to this peer, which is not needed at the moment. */
  record HangUp(PeerId to, PeerAddress at) implements ForAdapter {}

  /**
   * Stops reading from all connections of a peer for this time. Nothing is lost: TCP slows the peer
   * down.
   */
  record StopReading(PeerId peer, Duration time) implements ForAdapter {}

  /** Answers a unary call. */
  record Respond(ReplyTo<Response> replyTo, Response response) implements Effect {}

  /** Answers the local application or an operator. */
  record Tell(ReplyTo<? extends Report> replyTo, Report report) implements Effect {}

  /** Requests a {@link Input.TimerFired} after this delay. */
  record Schedule(Duration delay, Timer timer) implements Effect {}

  /** Requests a durable change. */
  record Save(Change change) implements ForAdapter {}

  /** Reads a body from disk. Ends in {@link Input.Loaded} or {@link Input.LoadFailed}. */
  record Load(TxId id, LoadFor reader) implements ForAdapter {}

  /** Reads several bodies from disk together. Ends in {@link Input.BodiesLoaded}. */
  record LoadBodies(List<TxId> ids, BodiesFor requester) implements ForAdapter {
    public LoadBodies {
      ids = List.copyOf(ids);
    }
  }

  /** Verifies the stored bytes of transactions. Ends in {@link Input.StoredChecked}. */
  record CheckStored(List<TxId> ids) implements ForAdapter {
    public CheckStored {
      ids = List.copyOf(ids);
    }
  }

  /** Reads a chunk from disk. Ends in {@link Input.ChunkLoaded}. */
  record LoadChunk(TxId id, int chunkIndex, PieceFor reader) implements ForAdapter {}

  /** Reads a manifest from disk. Ends in {@link Input.ContentsLoaded}. */
  record LoadContents(TxId id, PieceFor reader) implements ForAdapter {}

  /** Work on the disk for catching up. */
  sealed interface OfHistory extends ForAdapter {}

  /** Work in the topic index for a leaf. */
  sealed interface OfLeafIndex extends OfHistory {

    PeerId leaf();

    /** The result if the index is not ready, or does not know the leaf's rights. */
    Input refusal();
  }

  /** Reads a page of a leaf's topics. Ends in {@link Input.ListedForLeaf}. */
  record ListForLeaf(PeerId leaf, long after, LogQuery query) implements OfLeafIndex {
    @Override
    public Input refusal() {
      return new Input.ListedForLeaf(this, Optional.empty());
    }
  }

  /**
   * Looks up which transactions a leaf may have. Ends in {@link Input.LookedUpForLeaf}.
   *
   * @param page the position after which the leaf says that they were listed, which saves a search
   */
  record LookUpForLeaf(PeerId leaf, OptionalLong page, List<TxId> ids) implements OfLeafIndex {
    public LookUpForLeaf {
      ids = List.copyOf(ids);
    }

    @Override
    public Input refusal() {
      return new Input.LookedUpForLeaf(this, Optional.empty());
    }
  }

  /**
   * Takes a step in the comparison of a leaf's strands. Ends in {@link Input.StrandsCompared}.
   *
   * @param peer the other end of the link, which is the leaf unless this node is
   */
  record CompareStrands(PeerId leaf, PeerId peer, Comparison.Task task) implements OfLeafIndex {
    @Override
    public Input refusal() {
      return new Input.StrandsCompared(peer, Optional.empty());
    }
  }

  /**
   * Lists envelopes of priority topics after a position of the topic index. Ends in {@link
   * Input.HintsListed}.
   *
   * @param isForLeaf whether the peer is a leaf, which has its cursor in the index
   * @param read the peer's cursor and limits; without them, only own envelopes are listed
   * @param firstPending the lowest sequence in the outbox
   */
  record ListHints(
      PeerId peer,
      boolean isForLeaf,
      long after,
      Optional<Frame.History.Ask> read,
      long firstPending)
      implements OfHistory {

    /** The result if the index cannot answer. */
    public Input.HintsListed refusal() {
      return new Input.HintsListed(this, Optional.empty());
    }
  }

  /** Asks the topic index who published these transactions. Ends in {@link Input.OriginsFound}. */
  record FindOrigins(List<TxId> ids) implements OfHistory {
    public FindOrigins {
      ids = List.copyOf(ids);
    }

    /** The result if the index cannot answer. */
    public Input.OriginsFound refusal() {
      return new Input.OriginsFound(ids, List.of());
    }
  }

  /** Looks up for a peer where a member's strand ends. Ends in {@link Input.EndsFound}. */
  record FindEnds(PeerId peer, PeerId member, String topic) implements OfHistory {

    /** The result if the index cannot answer. */
    public Input.EndsFound refusal() {
      return new Input.EndsFound(this, Optional.empty());
    }
  }

  /** Reads a page of this node's log for a peer. Ends in {@link Input.LogListed}. */
  record ListLog(PeerId reader, Frame.History.Ask ask) implements OfHistory {}

  /**
   * Reads the bodies of the first of these transactions, until they have {@value #BYTES} bytes.
   * Ends in {@link Input.LogBodiesLoaded}.
   *
   * @param isForLeaf whether the server of leaves asks, rather than the server of the log
   */
  record LoadLogBodies(PeerId reader, boolean isForLeaf, List<TxId> ids) implements OfHistory {

    public static final int BYTES = 256 << 10;

    public LoadLogBodies {
      ids = List.copyOf(ids);
    }

    /** The result if the read fails. */
    public Input.LogBodiesLoaded refusal() {
      return new Input.LogBodiesLoaded(this, List.of(), List.of());
    }
  }

  /**
   * Looks up which of a peer's transactions this node lacks. Ends in {@link Input.MissingFound}.
   */
  record FindMissing(PeerId peer, LookupFor requester, List<TxId> ids) implements OfHistory {

    public FindMissing {
      ids = List.copyOf(ids);
    }
  }

  /**
   * Flushes the log and the gaps, and then saves the state. Ends in {@link Input.CatchUpSaved}.
   *
   * @param hasFetchedOld whether old transactions were stored since the last save
   * @param holdsIds whether the store shall keep more IDs, until it has forgotten its present ones
   */
  record SaveCatchUp(CatchUpState state, boolean hasFetchedOld, boolean holdsIds)
      implements OfHistory {}

  /**
   * Asks a source for this node's own address. Ends in {@link Input.LookedUp}, within half a
   * minute.
   */
  record LookUp(AddressSource source) implements ForAdapter {}

  /** Work for tunnels and the calls in them. */
  sealed interface OfRelay extends ForAdapter {}

  /** Passes a frame to this node's own end of a tunnel. */
  record ToTunnel(Frame.Tunnel frame) implements OfRelay {}

  /**
   * Asks a member through a tunnel which transactions it has. Ends in {@link Input.CopiesTold} or
   * {@link Input.CopiesNotTold} with the same number.
   *
   * @param ids at most {@link CopyStates#MAX_IDS}; none for a ping
   */
  record AskCopies(long call, PeerId member, List<TxId> ids) implements OfRelay {
    public AskCopies {
      ids = List.copyOf(ids);
    }
  }

  /**
   * Responds to {@link Input.CopiesRequested}.
   *
   * @param states empty to refuse the caller
   */
  record TellCopies(long call, Optional<CopyStates> states) implements OfRelay {}

  /** Reports an event to operators. */
  record Publish(NodeEvent event) implements ForAdapter {}
}
