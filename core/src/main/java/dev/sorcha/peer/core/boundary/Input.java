package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A fact given to the core. */
public sealed interface Input {

  /** The node has started: the first input, sent once. */
  record Started(StoredState stored, List<BootstrapNode> bootstrap) implements Input {
    public Started {
      bootstrap = List.copyOf(bootstrap);
    }
  }

  /** An operator changed settings that need no restart. */
  record Reconfigured(LiveSettings settings) implements Input {}

  /** A request of the local application or an operator. */
  sealed interface Question extends Input {

    /** The caller that the core answers. */
    ReplyTo<? extends Report> replyTo();
  }

  /**
   * A local application submits a transaction.
   *
   * @param application its name, by which the outbox divides its room; empty if it has none
   * @param urgent whether the application waits for the copies of peers, see {@link CopiesAsked}
   * @param afterFsync whether no peer may get it while a power cut can still take it from this
   *     node. Only envelopes ask for that, so a leaf takes nothing else
   * @param hasPriority whether it is a priority envelope, which may use the reserve of the outbox
   */
  record Submitted(
      Transaction transaction,
      String application,
      boolean urgent,
      boolean afterFsync,
      ReplyTo<Report.OfSubmission> replyTo,
      boolean hasPriority)
      implements Question {

    public Submitted(
        Transaction transaction,
        String application,
        boolean urgent,
        boolean afterFsync,
        ReplyTo<Report.OfSubmission> replyTo) {
      this(transaction, application, urgent, afterFsync, replyTo, false);
    }

    public Submitted(
        Transaction transaction,
        String application,
        boolean urgent,
        ReplyTo<Report.OfSubmission> replyTo) {
      this(transaction, application, urgent, false, replyTo);
    }

    public Submitted(
        Transaction transaction, String application, ReplyTo<Report.OfSubmission> replyTo) {
      this(transaction, application, false, replyTo);
    }

    public Submitted(Transaction transaction, ReplyTo<Report.OfSubmission> replyTo) {
      this(transaction, "", replyTo);
    }
  }

  /**
   * A local application submits transactions of at most {@link Frame#MAX_WHOLE} bytes each. The
   * core replies once, when all of them are on disk or refused, and their copies have been awaited.
   *
   * @param application its name, or empty
   * @param copies as in {@link CopiesAsked}, or 0 to wait for this node's disk only
   * @param strict as in {@link CopiesAsked}
   * @param copyTimeout the longest wait for copies
   * @param waitsForRoom whether a backlog in the outbox delays the batch, for as long as peers are
   *     emptying it
   * @param storedReplyTo is told when the wait for copies begins
   */
  record SubmittedBatch(
      List<Transaction> transactions,
      String application,
      int copies,
      boolean strict,
      Duration copyTimeout,
      boolean waitsForRoom,
      Optional<ReplyTo<Report.BatchStored>> storedReplyTo,
      ReplyTo<Report.Batch> replyTo)
      implements Question {

    /** The largest number of transactions in a batch. */
    public static final int MAX = 1_024;

    public SubmittedBatch {
      transactions = List.copyOf(transactions);
    }
  }

  /**
   * A local application submits a transaction whose bytes are staged on disk.
   *
   * @param stage the store's number for the staged bytes
   * @param application its name, or empty
   */
  record SubmittedStaged(
      TxId id, int sizeBytes, long stage, String application, ReplyTo<Report.OfSubmission> replyTo)
      implements Question {}

  /**
   * A local application waits until enough nodes have its submission on disk. The core replies with
   * the copies known when they are enough, when the time is over, or when no peer took it.
   *
   * @param copies 2: this node and one other; 3: custody
   * @param strict whether fewer copies are never enough, however few nodes could have one
   * @param application its name, or empty
   */
  record CopiesAsked(
      TxId id,
      int copies,
      boolean strict,
      Duration atMost,
      ReplyTo<Report.Copies> replyTo,
      String application)
      implements Question {

    /** A wait that is not strict, of an application without a name. */
    public CopiesAsked(TxId id, int copies, Duration atMost, ReplyTo<Report.Copies> replyTo) {
      this(id, copies, false, atMost, replyTo, "");
    }
  }

  /** An input about tunnels and the calls in them. */
  sealed interface OfRelay extends Input {}

  /** This node's own end of a tunnel, or a guest, sends a frame. */
  record FromTunnel(Frame.Tunnel frame) implements OfRelay {}

  /**
   * A peer asks through a tunnel which transactions this node has. It gets an {@link
   * Effect.TellCopies} with the same number.
   */
  record CopiesRequested(long call, PeerId from, List<TxId> ids) implements OfRelay {
    public CopiesRequested {
      ids = List.copyOf(ids);
    }
  }

  /** A member has responded to {@link Effect.AskCopies}. */
  record CopiesTold(long call, PeerId from, CopyStates states) implements OfRelay {}

  /** The call of {@link Effect.AskCopies} has failed. */
  record CopiesNotTold(long call, PeerId to, String detail) implements OfRelay {}

  /** An operator pings a member through a tunnel. */
  record RelayedPingAsked(PeerId member, ReplyTo<Report.Pinged> replyTo)
      implements OfRelay, Question {}

  /** The local application asks for the status of a transaction. */
  record StatusAsked(TxId id, ReplyTo<Report.TransactionStatus> replyTo) implements Question {}

  /** An operator asks for the status of the node. */
  record NodeAsked(ReplyTo<Report.Status> replyTo) implements Question {}

  /**
   * An operator refreshes the peer list: the node dials its bootstrap nodes and checks every row.
   *
   * @param only the only peer to check, on its link if there is one
   */
  record RefreshAsked(Optional<PeerId> only, ReplyTo<Report.Refreshing> replyTo)
      implements Question {

    /** Refreshes all rows. */
    public RefreshAsked(ReplyTo<Report.Refreshing> replyTo) {
      this(Optional.empty(), replyTo);
    }
  }

  /** An operator removes a peer. */
  record RemovalAsked(PeerId peer, ReplyTo<Report.Removed> replyTo) implements Question {}

  /**
   * An operator bans a peer. Its links end, and it stays out of the peer table until the ban is
   * over.
   *
   * @param time duration of the ban; empty if it is permanent
   * @param reason text for people, at most {@link Ban#MAX_REASON} characters
   */
  record BanAsked(PeerId peer, Optional<Duration> time, String reason, ReplyTo<Report.Bans> replyTo)
      implements Question {}

  /** An operator lifts a ban. */
  record UnbanAsked(PeerId peer, ReplyTo<Report.Bans> replyTo) implements Question {}

  /** An operator asks for the list of bans. */
  record BansAsked(ReplyTo<Report.Bans> replyTo) implements Question {}

  /**
   * An operator asks for the node's own address.
   *
   * @param fresh whether to ask every source and some peers again; the reply does not wait for them
   */
  record AddressAsked(boolean fresh, ReplyTo<Report.Address> replyTo) implements Question {}

  /**
   * An operator asks which peers have a transaction.
   *
   * @param topic its topic, without which no leaf is asked
   */
  record TraceAsked(TxId id, Optional<String> topic, ReplyTo<Report.Traced> replyTo)
      implements Question {}

  /** An operator asks for the summaries of all nodes. */
  record SummariesAsked(ReplyTo<Report.Summaries> replyTo) implements Question {}

  /**
   * The node has looked at its health, which it does every few seconds.
   *
   * @param admitted the keys of the members of its private network; empty if it has no such list
   */
  record SummaryMade(NodeSummary summary, SummaryAudience audience, List<PeerId> admitted)
      implements Input {
    public SummaryMade {
      admitted = List.copyOf(admitted);
    }
  }

  /** A reader wants a pruned body. */
  record RefillAsked(TxId id, ReplyTo<Report.Refilled> replyTo) implements Question {}

  /**
   * An operator imports transactions from a file.
   *
   * @param transactions at most 1,024, each of at most {@link Frame#MAX_WHOLE} bytes
   * @param from the node that wrote the file
   * @param oldAt if they are old, when the newest was first received. Reconciliation then leaves
   *     them out, and only readers of the log get them that want and would recognise that time
   */
  record Imported(
      List<Transaction> transactions,
      PeerId from,
      Optional<Instant> oldAt,
      ReplyTo<Report.Imported> replyTo)
      implements Question {
    public Imported {
      transactions = List.copyOf(transactions);
    }
  }

  /**
   * An operator imports a large transaction from a file; see {@link Imported}.
   *
   * @param chunks all of its bytes, which have the ID as their hash
   */
  record ImportedLarge(
      TxId id,
      List<Chunk> chunks,
      PeerId from,
      Optional<Instant> oldAt,
      ReplyTo<Report.Imported> replyTo)
      implements Question {
    public ImportedLarge {
      chunks = List.copyOf(chunks);
    }
  }

  /**
   * An operator asks for waiting outbox entries.
   *
   * @param after sequence of the last entry seen, or 0
   * @param limit limit for rows in the answer
   */
  record OutboxAsked(long after, int limit, ReplyTo<Report.Waiting> replyTo) implements Question {}

  /**
   * An operator asks for dead letters.
   *
   * @param after sequence of the last dead letter seen, or 0
   * @param limit limit for rows in the answer
   */
  record DeadLettersAsked(
      DeadLetterMatch match, long after, int limit, ReplyTo<Report.DeadLetters> replyTo)
      implements Question {}

  /** An operator returns dead letters to the outbox. */
  record RetryAsked(DeadLetterMatch match, ReplyTo<Report.Changed> replyTo) implements Question {}

  /** An operator discards dead letters. */
  record DiscardAsked(DeadLetterMatch match, ReplyTo<Report.Changed> replyTo) implements Question {}

  /**
   * An operator drains the node: it refuses submissions, and retries waiting entries at once. Only
   * a restart ends this state. The core replies with a {@link Report.Waiting} when the outbox is
   * empty, or with the remaining entries when the time is over.
   */
  record DrainAsked(Duration atMost, ReplyTo<Report.Waiting> replyTo) implements Question {}

  /**
   * A stream is open, and its peer has proved its key.
   *
   * @param host the IP address of the peer
   * @param dialled the dialled address, for an outbound link
   * @param transport {@link Transport#REST} if the stream runs on an upgraded HTTP/1.1 connection
   */
  record LinkUp(
      LinkId link,
      PeerId peer,
      String host,
      Direction direction,
      Optional<PeerAddress> dialled,
      Transport transport)
      implements Input {

    /** A stream on a connection that began with HTTP/2. */
    public LinkUp(
        LinkId link, PeerId peer, String host, Direction direction, Optional<PeerAddress> dialled) {
      this(link, peer, host, direction, dialled, Transport.GRPC_STREAM);
    }
  }

  /** A stream ended, closed by either end. */
  record LinkDown(LinkId link, String reason) implements Input {}

  /** A dial by unary calls was answered: this peer takes calls on this transport. */
  record DialAnswered(PeerAddress address, Transport transport, PeerId peer) implements Input {}

  /**
   * A dial failed on this transport.
   *
   * @param stage how far it had come
   * @param presented the key that answered, if any
   * @param shared whether the address is a host name shared by several machines
   */
  record DialFailed(
      PeerAddress address,
      Transport transport,
      DialStage stage,
      Optional<PeerId> presented,
      Failure failure,
      boolean shared)
      implements Input {

    /** A failure at an address of a single machine. */
    public DialFailed(
        PeerAddress address,
        Transport transport,
        DialStage stage,
        Optional<PeerId> presented,
        Failure failure) {
      this(address, transport, stage, presented, failure, false);
    }

    /** A stream failed to connect. */
    public DialFailed(PeerAddress address, Optional<PeerId> presented, Failure failure) {
      this(address, Transport.GRPC_STREAM, DialStage.CONNECT, presented, failure);
    }
  }

  /** A frame arrived on a link. */
  record FrameArrived(LinkId link, Frame frame, boolean ours) implements Input {}

  /** A peer made a unary call. The core replies with a {@link Response}. */
  record Received(Caller from, Request request, ReplyTo<Response> replyTo) implements Input {}

  /** Connections of a peer have received so many bytes since the last report. */
  record BytesRead(PeerId peer, long bytes) implements Input {}

  /** A peer has received more of the bodies that it requested, and others wait for the line. */
  record LineBusy(PeerId peer) implements Input {}

  /** A peer has confirmed some kilobytes, while this node's requests may wait behind others. */
  record SendQueueAdvanced(PeerId peer) implements Input {}

  /** Receipts show whether the line to a peer delivers a long body within a tenth of a second. */
  record LineMeasured(PeerId peer, boolean isFast) implements Input {}

  /** A unary call by this node was answered. */
  record Answered(PeerId from, Response response) implements Input {}

  /** A unary call by this node failed. */
  record CallFailed(PeerId to, Request request, Failure failure) implements Input {}

  /**
   * A peer showed a certificate of the network's authority.
   *
   * @param roles what the certificate permits
   * @param left time for which it is valid; zero if it is not accepted any more
   * @param isLeaf whether it has the role {@code leaf}
   */
  record Vouched(PeerId peer, Roles roles, Duration left, boolean isLeaf) implements Input {
    /** The certificate of a member that is not a leaf. */
    public Vouched(PeerId peer, Roles roles, Duration left) {
      this(peer, roles, left, false);
    }
  }

  /** All known keys whose certificates a company's own authority has revoked at present. */
  record Revoked(List<PeerId> peers) implements Input {
    public Revoked {
      peers = List.copyOf(peers);
    }
  }

  /** An adapter refused a peer, or a peer this node, because of a certificate or network. */
  record Excluded(PeerId peer, boolean byPeer, Exclusion why, String detail) implements Input {}

  /** Asks for a linked full member that has the same statements as this node. */
  record AgreementAsked(ReplyTo<Report.Agreement> replyTo) implements Question {}

  /**
   * This machine has signed or verified statements about its private network.
   *
   * @param areStored whether they were on its disk at the start, and so are no news
   */
  record StatementsKnown(List<Statement> statements, boolean areStored) implements Input {
    public StatementsKnown {
      statements = List.copyOf(statements);
    }

    public StatementsKnown(List<Statement> statements) {
      this(statements, false);
    }
  }

  /** An adapter detected a protocol violation, such as a false sender or a malformed message. */
  record Offended(PeerId peer, Offence offence, String detail) implements Input {}

  /** The store has stopped taking new transactions, or has written successfully again. */
  record StorageChanged(boolean canStore) implements Input {}

  /** The validator has stopped working, so that nothing new is stored, or has called again. */
  record ValidatorChanged(boolean isPresent) implements Input {}

  /** An operator wants the transactions that the validator has rejected to be judged again. */
  record InvalidRetried() implements Input {}

  /** The topic index has stopped following the log, or has caught up with it again. */
  record IndexingChanged(boolean canIndex) implements Input {}

  /** An answer or event of the store. */
  sealed interface OfStore extends Input {}

  /** The store's answers to the changes that it wrote together, in their order. */
  record Committed(List<OfStore> answers) implements OfStore {
    public Committed {
      answers = List.copyOf(answers);
    }
  }

  /**
   * New own submissions have passed all checks of the store, and their fsync has begun. Peers may
   * get them now. Each ends in an {@link Accepted} or a failure.
   */
  record Appended(List<TxId> ids) implements OfStore {
    public Appended {
      ids = List.copyOf(ids);
    }
  }

  /**
   * An own submission is committed, and its fsync has returned.
   *
   * @param sequence position in the delivery log; for a known transaction, its first position
   * @param fresh false if the intact bytes were already on disk, unless an operator discarded them
   * @param queued whether the submission entered the outbox; false if it was already there or a
   *     dead letter
   */
  record Accepted(TxId id, long sequence, boolean fresh, boolean queued) implements OfStore {

    /** A new transaction, or with {@code fresh} false, one that is still in the outbox. */
    public Accepted(TxId id, long sequence, boolean fresh) {
      this(id, sequence, fresh, fresh);
    }
  }

  /**
   * A body from a peer is committed: it survives the end of the process and may be delivered.
   *
   * @param flushed whether its fsync has returned, too; otherwise a {@link Flushed} follows
   * @param already whether the intact bytes were already on disk
   * @param laterRecords if the store knew the ID, how many records follow its first one
   */
  record Kept(TxId id, boolean flushed, boolean already, long laterRecords) implements OfStore {

    /** A commit of the newest transaction. */
    public Kept(TxId id, boolean flushed, boolean already) {
      this(id, flushed, already, 0);
    }

    /** A commit whose fsync has returned. */
    public Kept(TxId id) {
      this(id, true, false);
    }
  }

  /**
   * A body from a peer was not saved, because this node has delivered it before or its validator
   * has rejected it. It counts as known, but not as held.
   *
   * @param rejection the validator's reason; empty for a duplicate, whose displaced ID is on disk
   */
  record Dropped(TxId id, int sizeBytes, Optional<String> rejection) implements OfStore {
    /** A duplicate. */
    public Dropped(TxId id, int sizeBytes) {
      this(id, sizeBytes, Optional.empty());
    }
  }

  /** An fsync has returned: all earlier commits survive a power cut. */
  record Flushed() implements OfStore {}

  /**
   * The store could not commit this change. The store logs failures of all other changes, and their
   * rows stay unchanged.
   */
  record SaveFailed(Change.OfBody change, String detail) implements OfStore {}

  /**
   * The store refused this change at a bound and stored nothing; a later attempt may succeed.
   *
   * @param code QUEUE_FULL or DISK_LOW; on a validating node also VALIDATOR_ABSENT, and INVALID for
   *     a submission
   */
  record SaveRefused(Change.OfBody change, Report.Refusal code, String detail) implements OfStore {}

  /**
   * The store pruned transactions that this named subscriber had not acknowledged. Delivery is
   * paused until an operator resumes it.
   *
   * @param after transactions after this sequence, up to {@code through}, may be missing
   */
  record Suspended(String subscriber, long after, long through) implements OfStore {}

  /** News of the store about transactions whose stored bytes are damaged or missing. */
  sealed interface OfRepair extends OfStore {}

  /** The store needs the bytes of these transactions. It asks again until it has them. */
  record RepairWanted(List<Announcement> entries) implements OfRepair {
    public RepairWanted {
      entries = List.copyOf(entries);
    }
  }

  /** Answers {@link Effect.FindOrigins} with the envelopes that the topic index knows. */
  record OriginsFound(List<TxId> asked, List<Entry> entries) implements OfRepair {
    public OriginsFound {
      asked = List.copyOf(asked);
      entries = List.copyOf(entries);
    }

    /** An envelope, and the member that published it. */
    public record Entry(Announcement what, PeerId origin) {}
  }

  /** The bytes of these transactions are on disk again, under their old sequences. */
  record Repaired(List<Announcement> entries) implements OfRepair {
    public Repaired {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Counts the transactions found damaged, and those repaired, since the last such input.
   *
   * @param left the number that still await their repair
   */
  record DamageChanged(long found, long repaired, long left) implements OfRepair {}

  /**
   * The store has looked up a body.
   *
   * @param transaction empty if it is not on disk
   */
  record Loaded(TxId id, Optional<Transaction> transaction, LoadFor reader) implements OfStore {}

  /** A body could not be read, for example because too many reads wait. It may still be on disk. */
  record LoadFailed(TxId id, LoadFor reader) implements OfStore {}

  /**
   * Bodies were read from disk.
   *
   * @param bodies those that are on disk and could be read
   */
  record BodiesLoaded(Effect.LoadBodies request, List<Transaction> bodies) implements OfStore {
    public BodiesLoaded {
      bodies = List.copyOf(bodies);
    }
  }

  /**
   * The store has answered a {@link Change.OfSpill}.
   *
   * @param number that of the request, or {@link #UNASKED}
   * @param rows entries in the order of their sequences
   * @param spill the whole spill after the request; empty if the request failed
   */
  record SpillAnswered(
      long number, List<StoredState.OutboxRow> rows, Optional<List<SpillGroup>> spill)
      implements OfStore {

    /** The store took an entry from the spill because it is being submitted again. */
    public static final long UNASKED = 0;

    public SpillAnswered {
      rows = List.copyOf(rows);
    }

    /** The response to a request that has changed nothing. */
    public static SpillAnswered failed(Change.OfSpill request) {
      return new SpillAnswered(
          request.number(),
          request instanceof Change.Defer defer ? defer.rows() : List.of(),
          Optional.empty());
    }

    /** Prints no rows: inputs are logged. */
    @Override
    public String toString() {
      return "SpillAnswered[number=" + number + ", rows=" + rows.size() + "]";
    }
  }

  /**
   * The store has answered an {@link Effect.CheckStored}.
   *
   * @param stored those of its IDs whose bytes were read and are intact
   */
  record StoredChecked(List<TxId> stored) implements OfStore {
    public StoredChecked {
      stored = List.copyOf(stored);
    }
  }

  /** A chunk of an incomplete transaction is on disk. */
  record Staged(TxId id, int chunkIndex) implements OfStore {}

  /**
   * The store has looked up a chunk.
   *
   * @param sizeBytes size of the whole body
   * @param chunk empty if it is not on disk
   */
  record ChunkLoaded(TxId id, int chunkIndex, int sizeBytes, Optional<Chunk> chunk, PieceFor reader)
      implements OfStore {}

  /** A chunk for a peer has left memory: its link has sent it, or is gone. */
  record ChunkLeft(PeerId peer) implements Input {}

  /**
   * The store has looked up a manifest.
   *
   * @param manifest empty if it is not on disk
   */
  record ContentsLoaded(TxId id, Optional<Manifest> manifest, PieceFor reader) implements OfStore {}

  /** An answer or event in a transfer of history. */
  sealed interface OfHistory extends Input {}

  /** What the topic index says about a leaf. */
  sealed interface OfLeafIndex extends OfHistory {}

  /** A page was read for a leaf; empty if the index is not ready. */
  record ListedForLeaf(Effect.ListForLeaf request, Optional<LeafPage> page)
      implements OfLeafIndex {}

  /** A leaf may have these of the transactions that it wants; empty if the index is not ready. */
  record LookedUpForLeaf(Effect.LookUpForLeaf request, Optional<List<Announcement>> permitted)
      implements OfLeafIndex {}

  /** The index has something new for a leaf. It says so once after each last page. */
  record IndexedForLeaf(PeerId leaf) implements OfLeafIndex {}

  /** The result of {@link Effect.ListHints}; empty if the index is not ready. */
  record HintsListed(Effect.ListHints request, Optional<HintPage> page) implements OfHistory {}

  /** The index has new envelopes in these priority topics. */
  record PriorityIndexed(List<String> topics) implements OfHistory {
    public PriorityIndexed {
      topics = List.copyOf(topics);
    }
  }

  /** The result of {@link Effect.CompareStrands}; empty if the index is not ready. */
  record StrandsCompared(PeerId peer, Optional<Comparison.Result> result) implements OfHistory {}

  /**
   * A leaf is about to displace a message that a subscriber here has not read. Its hubs slow it
   * down for as long as this is repeated.
   *
   * @param leaf its member ID
   */
  record LeafFloods(PeerId leaf, long bytesPerSecond) implements OfHistory {
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    /** How long one report holds. */
    public static final Duration LIFETIME = INTERVAL.multipliedBy(3);
  }

  /** The result of {@link Effect.FindEnds}; empty if the index may still get more. */
  record EndsFound(Effect.FindEnds request, Optional<List<Comparison.End>> ends)
      implements OfHistory {}

  /** A page of this node's log was read for a peer; empty if that has failed. */
  record LogListed(PeerId reader, Frame.History.Ask ask, Optional<HistoryPage> page)
      implements OfHistory {}

  /**
   * Bodies were read for a peer.
   *
   * @param ids the first of the requested transactions; none if the read has failed
   * @param bodies those of them that are stored and intact
   */
  record LogBodiesLoaded(Effect.LoadLogBodies request, List<TxId> ids, List<Transaction> bodies)
      implements OfHistory {

    public LogBodiesLoaded {
      ids = List.copyOf(ids);
      bodies = List.copyOf(bodies);
    }
  }

  /**
   * The store has looked up which of some transactions are missing here.
   *
   * @param hasFailed whether {@code missing} may name delivered ones that a save would not
   *     recognise
   */
  record MissingFound(PeerId peer, LookupFor requester, List<TxId> missing, boolean hasFailed)
      implements OfHistory {

    public MissingFound(PeerId peer, LookupFor requester, List<TxId> missing) {
      this(peer, requester, missing, false);
    }

    public MissingFound {
      missing = List.copyOf(missing);
    }
  }

  /**
   * The state of catching up is on disk, and the log was measured; empty if the save has failed.
   */
  record CatchUpSaved(Optional<LogMemory> memory) implements OfHistory {}

  /** Bodies of a transfer have left memory: the link has sent them, or is gone. */
  record HistoryLeft(PeerId peer) implements OfHistory {}

  /** This node's topics ask who could still supply a missing message. */
  record NeighboursAsked(ReplyTo<Report.Neighbours> replyTo) implements Question {}

  /**
   * This node's topics ask how far the neighbours have delivered some strands.
   *
   * @param alwaysReads whether the linked logs are read even if no answer is of use
   * @param isOnlyLog whether this node is the only full member, so that there is no log to wait for
   */
  record InquiryAsked(
      List<StrandMark> marks,
      boolean alwaysReads,
      boolean isOnlyLog,
      ReplyTo<Report.Inquired> replyTo)
      implements Question {
    public InquiryAsked {
      marks = List.copyOf(marks);
    }
  }

  /** This node asks how far its own strand in a topic goes at the members with these keys. */
  record WitnessesAsked(String topic, List<PeerId> members, ReplyTo<Report.Witnessed> replyTo)
      implements OfHistory {
    public WitnessesAsked {
      members = List.copyOf(members);
    }
  }

  /** This node's topics are ready for the next question of a neighbour. */
  record StrandQuestionAwaited(ReplyTo<Report.StrandQuestion> replyTo) implements OfHistory {}

  /** This node's topics answer a neighbour, as in {@link Frame.History.StrandsPassed}. */
  record StrandQuestionAnswered(PeerId peer, List<Long> passed) implements OfHistory {
    public StrandQuestionAnswered {
      passed = List.copyOf(passed);
    }
  }

  /** A peer received a whole body from this node by a unary call. */
  record Served(PeerId peer, TxId id) implements Input {}

  /** A source answered the question for this node's own address. */
  record LookedUp(AddressFindings findings) implements Input {}

  /** A timer fired. */
  record TimerFired(Timer timer) implements Input {}

  /**
   * All waiting inputs were handled. The core sends the messages collected for links. Under load
   * many messages share a list; otherwise they leave at once.
   */
  record BatchEnded() implements Input {}

  /**
   * The machine's addresses changed: reachable peers may be unreachable, and the other way round.
   */
  record NetworkChanged() implements Input {}

  /** The node is shutting down: the core refuses submissions and closes its links. */
  record Stopping() implements Input {}
}
