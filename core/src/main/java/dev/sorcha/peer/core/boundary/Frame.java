package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A message on a link, in either direction. Most frames carry lists, so that the cost per
 * transaction falls under load. On a {@link Dialect#LEGACY} link an adapter writes one original
 * message per list entry. Frames without an original message are never sent there.
 */
public sealed interface Frame {

  /** Limit for IDs in one announcement. */
  int MAX_ANNOUNCED = 1_000;

  /** Limit for IDs in one request. */
  int MAX_ASKED = 256;

  /** Limit for bodies in one push. A guess. */
  int MAX_PUSHED = 256;

  /**
   * Limit for the bytes of the bodies in one push, unless it has only one. Small pushes let other
   * frames pass.
   */
  int MAX_PUSHED_BYTES = 64 << 10;

  /** Limit for a peer's credit, in bytes; any excess is ignored. */
  long MAX_CREDIT = 1L << 30;

  /**
   * Largest body in one message, in bytes (the original services' limit). Larger ones are announced
   * in the same way but travel in chunks.
   */
  int MAX_WHOLE = 1 << 20;

  /** Limit for peers in one list (the original services' limit). */
  int MAX_PEERS = 100;

  /**
   * The first frame of both ends, and the only one sent before the other end's hello. A legacy peer
   * ignores it.
   *
   * @param self the sender's claim about its address; its ID must match the connection
   * @param agent product and version, for people; at most 64 characters
   * @param protocol the version of the link protocol that the sender speaks
   * @param alone whether the sender has no other link: a full node makes room for it if possible
   * @param sendsHints whether the sender has priority topics, and answers {@link History.AskHints}
   */
  record Hello(PeerInfo self, String agent, int protocol, boolean alone, boolean sendsHints)
      implements Frame {

    /** The version that this node speaks. */
    public static final int PROTOCOL = 2;

    /** The oldest version that this node links to, which is that of release 0.5.0. */
    public static final int OLDEST_PROTOCOL = 1;

    /** A hello of this version from a node that has other links and no priority topics. */
    public Hello(PeerInfo self, String agent) {
      this(self, agent, PROTOCOL, false, false);
    }

    /** A newer peer is never refused: it decides whether it still speaks this version. */
    public boolean isTooOld() {
      return protocol < OLDEST_PROTOCOL;
    }
  }

  /** The sender's condition, which holds on this link until the next such frame. */
  record Condition(NodeCondition condition) implements Frame {}

  /** A frame that the original services have, too: as one message per list entry. */
  sealed interface Original extends Frame {}

  /**
   * Announces transactions that the sender can serve.
   *
   * @param wantsCustody whether the sender wants a {@link Stored} once they are on the receiver's
   *     disk: they are its own submissions
   * @param urgent whether submitters wait for that
   */
  record Announce(List<Announcement> entries, boolean wantsCustody, boolean urgent)
      implements Original {
    public Announce {
      entries = List.copyOf(entries);
    }

    /** An announcement without a submitter that waits. */
    public Announce(List<Announcement> entries, boolean wantsCustody) {
      this(entries, wantsCustody, false);
    }
  }

  /** Requests bodies. Each is answered by a {@link Body} or named in a {@link NotFound}. */
  record Get(List<TxId> ids) implements Original {
    public Get {
      ids = List.copyOf(ids);
    }
  }

  /**
   * A body.
   *
   * @param claimed the ID that the sender gave; the receiver compares it with the hash of the bytes
   */
  record Body(TxId claimed, Transaction transaction) implements Original {}

  /**
   * Grants the receiver credit for pushes (see {@link Push#cost}). A peer that never sends credit
   * receives no push: this frame shows that it supports them.
   *
   * @param eager whether the sender wants every new body at once; otherwise only those near their
   *     origin
   * @param bytes 0 to {@link #MAX_CREDIT}
   */
  record Credit(boolean eager, long bytes) implements Frame {}

  /**
   * Sends bodies unasked, within the receiver's {@link Credit}.
   *
   * @param entries at most {@link #MAX_PUSHED}
   * @param wantsCustody as in {@link Announce}
   */
  record Push(List<Pushed> entries, boolean wantsCustody) implements Frame {

    /** Cost of a body beside its bytes, which bounds the number of small ones. A guess. */
    private static final int OVERHEAD = 128;

    public Push {
      entries = List.copyOf(entries);
    }

    /** Whether it has a single long body, which other frames may overtake. */
    public boolean isLong() {
      return entries.size() == 1 && entries.getFirst().transaction().size() > MAX_PUSHED_BYTES;
    }

    /** The credit used by a body of this size. */
    public static long cost(long sizeBytes) {
      return sizeBytes + OVERHEAD;
    }
  }

  /** The sender cannot serve these transactions; another peer may. */
  record NotFound(List<TxId> ids) implements Original {
    public NotFound {
      ids = List.copyOf(ids);
    }
  }

  /**
   * Acknowledges copies: the sender has verified these transactions, and they are on its disk after
   * an fsync.
   *
   * @param heldMillis per ID, time between the arrival of the body and this acknowledgement; 0 if
   *     unknown. Empty if unknown for all
   */
  record Stored(List<TxId> ids, List<Integer> heldMillis) implements Frame {
    public Stored {
      ids = List.copyOf(ids);
      heldMillis = List.copyOf(heldMillis);
    }

    /** An acknowledgement without delays. */
    public Stored(List<TxId> ids) {
      this(ids, List.of());
    }
  }

  /**
   * Refuses announced transactions, which need not be announced again. Sent only if the
   * announcement asked for custody: otherwise no answer is awaited.
   *
   * @param detail a validator's reason, which is made short and printable; otherwise empty
   */
  record Declined(List<TxId> ids, DeclineReason reason, String detail) implements Frame {
    public Declined {
      ids = List.copyOf(ids);
      detail = PrintableText.of(detail, DeclineReason.MAX_DETAIL);
    }

    public Declined(List<TxId> ids, DeclineReason reason) {
      this(ids, reason, "");
    }
  }

  /** Asks for known peers. */
  record AskPeers(int max) implements Frame {}

  /**
   * Peers known to the sender.
   *
   * @param total the size of its peer table; the list may be a sample
   */
  record Peers(List<PeerInfo> peers, int total) implements Frame {
    public Peers {
      peers = List.copyOf(peers);
    }
  }

  /**
   * Asks for a {@link Pong} at once: shows that the other end is alive, and its latency.
   *
   * @param number repeated in the answer
   */
  record Ping(long number) implements Frame {}

  /** Answers a {@link Ping}. */
  record Pong(long number) implements Frame {}

  /** Asks whether the receiver can reach a third peer, which is silent on the sender's link. */
  record AskReach(PeerId target) implements Frame {}

  /** Answers an {@link AskReach}. */
  record Reach(PeerId target, boolean reached) implements Frame {}

  /**
   * Asks the receiver to connect to the sender, at the IP address of this link.
   *
   * @param port the port at which the sender listens
   */
  record AskDialBack(int port) implements Frame {}

  /**
   * Answers an {@link AskDialBack}.
   *
   * @param seenAt the asker's address as seen by the sender
   */
  record DialedBack(DialBackOutcome outcome, String seenAt) implements Frame {}

  /**
   * Transfers a body that is too large for one message, in chunks. Each chunk is checked against
   * its sender's manifest. Only between peers that exchanged hellos.
   */
  sealed interface Large extends Frame {

    /** Limit for chunks in one request. */
    int MAX_CHUNKS = 64;

    /** Limit for the chunks of a body, regardless of the configuration: 64 MiB. */
    int MAX_BODY_CHUNKS = 1_024;

    /** Asks for a manifest. Answered by a {@link Contents} or a {@link Lacks}. */
    record AskContents(TxId id) implements Large {}

    /** A manifest. The sender vouches that its chunks make up the body with this ID. */
    record Contents(TxId id, Manifest manifest) implements Large {}

    /**
     * Requests chunks. Each is answered by a {@link Piece}; a {@link Lacks} ends the answer.
     *
     * @param chunkIndexes positions from 0, at most {@link #MAX_CHUNKS}
     */
    record AskPieces(TxId id, List<Integer> chunkIndexes) implements Large {
      public AskPieces {
        chunkIndexes = List.copyOf(chunkIndexes);
      }
    }

    /** A chunk of a body. */
    record Piece(TxId id, int chunkIndex, Chunk chunk) implements Large {}

    /** The sender cannot serve this transaction at present; another peer may. */
    record Lacks(TxId id) implements Large {}
  }

  /**
   * Reads a neighbour's log (see {@code core.history}). The reader asks for page after page, and
   * for the bodies that it lacks. Only between peers that exchanged hellos.
   */
  sealed interface History extends Frame {

    /**
     * Asks for the next pages.
     *
     * @param after the last position that the sender has read; 0 for none
     */
    record Ask(long after, LogQuery query) implements History {}

    /**
     * Answers an {@link Ask}. Bodies above {@link #MAX_WHOLE} travel in chunks.
     *
     * @param after the position that was asked for, or the end of the previous page
     * @param old transactions that reconciliation does not offer
     * @param recent all others. A page names at most {@link #MAX_ANNOUNCED} transactions
     * @param next the last position that the page covers
     * @param end {@code next} plus the number of later records
     */
    record Page(
        long after,
        List<Announcement> old,
        List<Announcement> recent,
        long next,
        long end,
        PageDetails details)
        implements History {

      public Page {
        old = List.copyOf(old);
        recent = List.copyOf(recent);
      }
    }

    /** Asks for transactions of a page, at most {@link #MAX_ANNOUNCED}. */
    record Get(long after, List<TxId> ids) implements History {

      public Get {
        ids = List.copyOf(ids);
      }
    }

    /**
     * Answers a part of a {@link Get} without bodies.
     *
     * @param missing the sender no longer has these
     * @param deferred its outbox is sending these; the receiver may ask again if they do not arrive
     */
    record Unavailable(List<TxId> missing, List<TxId> deferred) implements History {

      public Unavailable {
        missing = List.copyOf(missing);
        deferred = List.copyOf(deferred);
      }
    }

    /** The sender's saved cursor in the receiver's log. */
    record Ack(LogPosition cursor) implements History {}

    /** The sender's log has something that no round will show: a backlog, or a loss. */
    record More() implements History {}

    /**
     * The sender's cursors in other logs. Several frames before one page belong together.
     *
     * @param through a reader that has got to this position of the sender's log may adopt them
     * @param completeAge the sender has passed over older transactions, as a new node does
     * @param vouched cursors that show what is no gap, but at which no read may begin
     */
    record Cursors(
        long through, Duration completeAge, List<SharedCursor> cursors, List<SharedCursor> vouched)
        implements History {

      public static final int MAX = 64;

      public Cursors {
        cursors = List.copyOf(cursors);
        vouched = List.copyOf(vouched);
      }
    }

    /**
     * A position in a node's log, with the time since that log ended there or earlier.
     *
     * @param passedOver the sender may have left out the records up to this position
     */
    record SharedCursor(PeerId log, LogPosition position, long passedOver, Duration age) {}

    /**
     * Requested bodies: at most {@link #MAX_PUSHED}, and {@link #MAX_PUSHED_BYTES} unless there is
     * only one.
     */
    record Bodies(List<Transaction> bodies) implements History {
      public Bodies {
        bodies = List.copyOf(bodies);
      }
    }

    /** The sender does not serve its log, or not at present. */
    record Refused() implements History {}

    /** Asks a member how far it has delivered strands of messages. */
    record AskStrands(long question, List<StrandMark> marks) implements History {
      public AskStrands {
        marks = List.copyOf(marks);
      }
    }

    /**
     * Answers an {@link AskStrands}.
     *
     * @param passed for each mark, the highest number that the sender has delivered or given up;
     *     empty if it cannot answer at present
     */
    record StrandsPassed(long question, List<Long> passed) implements History {
      public StrandsPassed {
        passed = List.copyOf(passed);
      }
    }

    /**
     * A restored member asks how far its own strand in a topic goes at the receiver, and at the
     * members that the receiver can compare.
     *
     * @param members at most {@link Comparison#MAX_ORIGINS} keys
     * @param forward whether the receiver first asks its own linked members about the others
     * @param origin in such a forwarded question, the key of the restored member
     */
    record AskWitnesses(
        long number, String topic, List<PeerId> members, boolean forward, Optional<PeerId> origin)
        implements History {
      public AskWitnesses {
        members = List.copyOf(members);
      }
    }

    /**
     * Answers the {@link AskWitnesses} with this number.
     *
     * @param ends those of the sender, which also count for each member
     * @param members the sender and those that it has compared, each with at most one further end
     */
    record Witnesses(long number, List<Comparison.End> ends, List<Witness> members)
        implements History {
      public Witnesses {
        ends = List.copyOf(ends);
        members = List.copyOf(members);
      }
    }

    /** Passes an {@link Input.LeafFloods} on, because the leaf may have other hubs. */
    record SlowLeaf(PeerId leaf, long bytesPerSecond) implements History {}

    /** A hub asks a leaf about the leaf's strands. */
    record Compare(long number, Comparison.Question question) implements History {}

    /** Answers the {@link Compare} with this number. */
    record Compared(long number, Comparison.Answer answer) implements History {}

    /**
     * Asks for the next envelopes in the receiver's priority topics, as soon as there are any.
     *
     * @param after the end of the last {@link Hints} on this link; 0 at first
     * @param read how far the sender has read the receiver's log; empty if the receiver is a leaf
     */
    record AskHints(long after, Optional<Ask> read) implements History {}

    /**
     * Answers an {@link AskHints}. A {@link Frame.Get} for these envelopes is served with priority.
     *
     * @param forCustody further ones, which wait in the sender's outbox for a {@link Stored}
     */
    record Hints(long after, long next, List<Announcement> entries, List<Announcement> forCustody)
        implements History {

      /** The limit for the envelopes in both lists together. */
      public static final int MAX = 128;

      /** The limit for their bytes, which take four seconds at 64 kbit/s. */
      public static final int MAX_BYTES = 2 * PriorityTopics.MAX_ENVELOPE_BYTES;

      public Hints {
        entries = List.copyOf(entries);
        forCustody = List.copyOf(forCustody);
      }

      public List<Announcement> all() {
        return Stream.concat(entries.stream(), forCustody.stream()).toList();
      }
    }
  }

  /** Finds out which peers have a transaction (see {@code core.trace}). */
  sealed interface Trace extends Frame {

    /** Asks whether the receiver has a transaction. Answered by a {@link Told}. */
    record Ask(TxId id) implements Trace {}

    /**
     * Answers an {@link Ask}.
     *
     * @param at when the transaction arrived, by the sender's clock; meaningful only for {@link
     *     HopState#HELD}
     * @param now the sender's clock at the time of this answer
     * @param from the peer that sent the body; empty for the sender's own submission
     * @param reason why the transaction is missing or invalid, or empty
     */
    record Told(
        TxId id, HopState state, Instant at, Instant now, Optional<PeerId> from, String reason)
        implements Trace {
      public Told {
        reason = PrintableText.of(reason, DeclineReason.MAX_DETAIL);
      }

      public Told(TxId id, HopState state, Instant at, Instant now, Optional<PeerId> from) {
        this(id, state, at, now, from, "");
      }
    }
  }

  /**
   * Spreads the membership of a private network (see {@code core.members}). Only between peers that
   * exchanged hellos.
   */
  sealed interface Members extends Frame {

    /** The digest of all statements that the sender holds. */
    record Digest(long digest) implements Members {}

    /** Asks for one page of statements. */
    record Query(StatementQuery query) implements Members {}

    /** New statements, or the answer to a {@link Query}. */
    record Statements(StatementPage page) implements Members {}
  }

  /**
   * The frames that spread the summaries of nodes (see {@code core.summary}). An answer repeats the
   * token of its question, from which the asker knows when it asked.
   */
  sealed interface Summary extends Frame {

    /** Limit for the nodes in a table of summaries: twice the largest supported network. */
    int MAX_MEMBERS = 2_000;

    /** Limit for the summaries in one request or answer. */
    int MAX_ENTRIES = 64;

    /** The unit of {@link Ages#silences}. A minute fits into a byte. */
    Duration SILENCE_UNIT = Duration.ofMillis(250);

    /** The token of a frame that answers no question. */
    long UNASKED = 0;

    /**
     * Asks when the receiver last heard of each node.
     *
     * @param digest combines the keys of the summaries that the sender offers
     * @param quiet whether the sender asks rarely and wants to be spared questions: the receiver
     *     confirms its summary as long as the link is alive
     */
    record Ask(long token, long digest, boolean quiet) implements Summary {}

    /**
     * Answers an {@link Ask}.
     *
     * @param digest as in the question, for the summaries of the sender of this frame
     * @param keys the {@link SharedSummary#key} of each of them, in ascending order of their
     *     unsigned values; empty if both digests are equal
     * @param silences for each, the time since its node confirmed it, from 0 to 255 units
     */
    record Ages(long token, long digest, List<Long> keys, List<Integer> silences)
        implements Summary {
      public Ages {
        keys = List.copyOf(keys);
        silences = List.copyOf(silences);
      }
    }

    /** Requests the receiver's summaries of the nodes in these keys. */
    record Get(long token, List<Long> keys) implements Summary {
      public Get {
        keys = List.copyOf(keys);
      }
    }

    /** Answers a {@link Get}, or carries the sender's own summary {@link #UNASKED}. */
    record Entries(long token, List<SharedSummary.Aged> entries) implements Summary {
      public Entries {
        entries = List.copyOf(entries);
      }
    }
  }

  /**
   * Names some full members that are linked to the sender and take tunnels. A member sends it when
   * a link opens and when the list changes, which also shows that it takes tunnels itself.
   */
  record Linked(List<PeerId> members) implements Frame {

    /** Custody needs two members, and the others are spares. */
    public static final int MAX_MEMBERS = 4;

    public Linked {
      members = List.copyOf(members);
    }
  }

  /**
   * Carries a TLS connection between two nodes that cannot dial each other (see {@code
   * core.tunnel}). The same frames pass between the core and its adapter.
   */
  sealed interface Tunnel extends Frame {

    /** What each end may send before it gets {@link More}, counted by {@link Data#cost}. */
    int WINDOW_BYTES = 32 << 10;

    /** The opener chooses a positive number, and the other end sends its negative. */
    long id();

    /** Why a tunnel is opened. The ordinal is the number on the wire. */
    enum Purpose {
      /** A linked member calls the target. */
      MEMBER,
      /** A node without a link calls the authority. It may send one window in all. */
      GUEST,
      /** Asks only whether the target is linked. The response is a {@link Close}. */
      PROBE
    }

    /** Why a tunnel ends. The ordinal is the number on the wire. */
    enum Reason {
      DONE("the other end closed the connection"),
      NOT_LINKED("no relay has a link to it"),
      BUSY("too many relayed connections"),
      TIMEOUT("the relayed connection timed out"),
      VIOLATION("the relayed connection broke the protocol");

      private final String words;

      Reason(String words) {
        this.words = words;
      }

      /** Returns the reason as text for people. */
      public String words() {
        return words;
      }
    }

    /** Requests a tunnel to the receiver, or to a member that is linked to it. */
    record Open(long id, PeerId target, Purpose purpose) implements Tunnel {}

    /** The target has accepted the tunnel. No data flows before that. */
    record Accept(long id) implements Tunnel {}

    /** Bytes of the connection. The buffer is read-only, and each call returns a new view. */
    record Data(long id, ByteBuffer bytes) implements Tunnel {

      /** The limit for one frame, which leaves room for a second one in the window. */
      public static final int MAX_BYTES = 8 << 10;

      /** What a frame costs beside its bytes, which limits the number of small ones. */
      private static final int OVERHEAD = 128;

      public Data {
        bytes = bytes.asReadOnlyBuffer();
      }

      @Override
      public ByteBuffer bytes() {
        return bytes.duplicate();
      }

      /** Returns the part of the window that a frame of this size uses. */
      public static int cost(int sizeBytes) {
        return sizeBytes + OVERHEAD;
      }
    }

    /** The sender has read half a window, so the receiver may send that much more. */
    record More(long id) implements Tunnel {
      public static final int BYTES = WINDOW_BYTES / 2;
    }

    /** Refuses or ends a tunnel. */
    record Close(long id, Reason reason) implements Tunnel {}
  }

  /** The last frame: gives the reason for closing the link. */
  record Goodbye(CloseReason reason) implements Frame {}

  /**
   * Reconciliation: finds the transactions that only one of two peers has, whatever messages were
   * lost (see {@code core.reconcile}). Only between peers that exchanged hellos.
   */
  sealed interface Recon extends Frame {

    /** Limit for coded symbols in one frame. */
    int MAX_SYMBOLS = 1_024;

    /** Limit for coded symbols in one round, regardless of the configuration. */
    int MAX_ROW = 1 << 16;

    /** Limit for short IDs in one frame: those of a round with the most symbols. */
    int MAX_WANTED = 2_048;

    /**
     * The same frame from an end that offers no transactions, because it is read-only. A comparison
     * then ends as if the receiver lacked nothing.
     */
    default Recon withoutOffers() {
      return switch (this) {
        case Found(var round, _, var wanted, var decoded, var last) ->
            new Found(round, List.of(), wanted, decoded, last);
        case Open _, Symbols _, More _, Settled _, Agree _, Refused _, Memory _ -> this;
      };
    }

    /**
     * Begins a round.
     *
     * @param round its number, drawn by the sender
     * @param base the last agreement: only later transactions are compared; 0 compares the newest
     *     of each end
     * @param key0 first half of the key for short IDs
     * @param key1 second half of the key
     * @param size number of IDs in the sender's set
     * @param first the sender's first symbol
     */
    record Open(long round, long base, long key0, long key1, int size, Symbol first)
        implements Recon {}

    /**
     * Answers an {@link Open} or {@link More} with coded symbols; none if both sets are equal.
     *
     * @param from position of the first symbol
     */
    record Symbols(long round, int from, List<Symbol> symbols) implements Recon {
      public Symbols {
        symbols = List.copyOf(symbols);
      }
    }

    /** Asks for further coded symbols. */
    record More(long round, int from, int count) implements Recon {}

    /**
     * The result of a round.
     *
     * @param entries transactions that the receiver lacks
     * @param wanted short IDs of transactions that the sender lacks; answered by another Found
     * @param decoded false if too much differs for this round
     * @param last whether the entries are complete
     */
    record Found(
        long round, List<Announcement> entries, List<Long> wanted, boolean decoded, boolean last)
        implements Recon {
      public Found {
        entries = List.copyOf(entries);
        wanted = List.copyOf(wanted);
      }
    }

    /** The sender has fetched all transactions that this round named. */
    record Settled(long round) implements Recon {}

    /**
     * Proposes an agreement without a full round: pages have named all missing transactions. Later
     * rounds compare only what follows.
     */
    record Agree(long round) implements Recon {}

    /** Refuses a round. */
    record Refused(long round, Refusal why) implements Recon {}

    /** Why there is no round. */
    enum Refusal {
      /** Too many rounds are under way; a later attempt may succeed. */
      BUSY,
      /** The last agreement is unknown here. */
      BASE,
      /** Too much differs: both ends should read each other's delivery log. */
      FAR
    }

    /**
     * The sender forgets old IDs, so the receiver must not offer what arrived before a time. Sent
     * once, when a link opens.
     *
     * @param since the sender recognises all transactions that it received since this time
     * @param now the sender's clock
     * @param samples some of those transactions. Two known ones in a row mark a position from which
     *     the receiver may offer, whatever the clocks say
     */
    record Memory(Instant since, Instant now, List<TxId> samples) implements Recon {
      public static final int MAX_SAMPLES = 32;

      public Memory {
        samples = List.copyOf(samples);
      }
    }
  }
}
