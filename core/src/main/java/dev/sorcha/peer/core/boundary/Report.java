package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The reply to a local application or an operator. */
public sealed interface Report {

  /**
   * The summaries that this node holds, including its own.
   *
   * @param sharing whether it exchanges summaries
   * @param sharingPeers the linked peers that do so too
   * @param lag how old the news of all others may be because this node asks rarely
   */
  record Summaries(
      boolean sharing, List<SharedSummary.Aged> all, List<PeerId> sharingPeers, Duration lag)
      implements Report {

    /** The summaries of a node that asks in every round. */
    public Summaries(boolean sharing, List<SharedSummary.Aged> all, List<PeerId> sharingPeers) {
      this(sharing, all, sharingPeers, Duration.ZERO);
    }

    public Summaries {
      all = List.copyOf(all);
      sharingPeers = List.copyOf(sharingPeers);
    }
  }

  /**
   * The peers that can send transactions to this node.
   *
   * @param isUpToDate whether the node is connected or standalone, and waits for no transaction
   * @param areLogsRead whether it has read the linked logs, of which there is at least one. Until a
   *     new link's first page arrives, the node knows of nothing to wait for
   * @param awaitsArchive whether it expects the history from an archive, and has not read it since
   *     its start
   * @param answering the linked members that serve their logs and answer questions about strands
   * @param unanswering all others, apart from leaves
   * @param leaves the linked leaves, which send only their own messages
   */
  record Neighbours(
      boolean isUpToDate,
      boolean areLogsRead,
      boolean awaitsArchive,
      List<PeerId> answering,
      List<PeerId> unanswering,
      List<PeerId> leaves)
      implements Report {
    public Neighbours {
      answering = List.copyOf(answering);
      unanswering = List.copyOf(unanswering);
      leaves = List.copyOf(leaves);
    }

    /** Describes a node without peers. */
    public static Neighbours none(boolean isUpToDate) {
      return new Neighbours(isUpToDate, false, false, List.of(), List.of(), List.of());
    }

    /** Whether the node is linked, and has everything that its neighbours can supply. */
    public boolean hasCaughtUp() {
      return isUpToDate && areLogsRead && !awaitsArchive;
    }
  }

  /** Replies to {@link Input.WitnessesAsked} with the members that were compared so far. */
  record Witnessed(List<Witness> witnesses) implements Report {
    public Witnessed {
      witnesses = List.copyOf(witnesses);
    }
  }

  /**
   * Replies to {@link Input.InquiryAsked}.
   *
   * @param passed for each mark, the highest answer of a neighbour whose log was read afterwards;
   *     empty if logs had to be read, and there was none or a read has failed
   */
  record Inquired(Optional<List<Long>> passed) implements Report {}

  /** A neighbour's question, which must get an {@link Input.StrandQuestionAnswered}. */
  record StrandQuestion(PeerId peer, List<StrandMark> marks) implements Report {
    public StrandQuestion {
      marks = List.copyOf(marks);
    }
  }

  /** The answer to a submission. */
  sealed interface OfSubmission extends Report {}

  /**
   * The submission is on disk after an fsync, and is announced until enough peers hold it.
   *
   * @param sequence position in this node's delivery log, from 1
   * @param already whether the bytes were here before
   */
  record Accepted(TxId id, long sequence, boolean already) implements OfSubmission {}

  /**
   * The submission was refused, and nothing was stored. After {@link Refusal#STORAGE_ERROR} that is
   * unknown (guarantee D3).
   */
  record Refused(TxId id, Refusal code, String detail) implements OfSubmission {}

  /**
   * A batch of submissions now only waits for copies.
   *
   * @param refusals the reasons for which some of them were refused
   */
  record BatchStored(List<Refusal> refusals) implements Report {
    public BatchStored {
      refusals = List.copyOf(refusals);
    }
  }

  /**
   * The answer to a batch of submissions.
   *
   * @param outcomes one for each submission, in their order
   * @param copies likewise, or none if the application did not wait for copies
   */
  record Batch(List<OfSubmission> outcomes, List<Copies> copies) implements Report {
    public Batch {
      outcomes = List.copyOf(outcomes);
      copies = List.copyOf(copies);
    }
  }

  /**
   * Replies to {@link Input.RelayedPingAsked}.
   *
   * @param roundTrip empty if the member did not respond
   * @param relay the member that the tunnel passes
   * @param failure why there was no response, or empty
   */
  record Pinged(Optional<Duration> roundTrip, Optional<PeerId> relay, String failure)
      implements Report {

    /** Returns the result of a ping without a response. */
    public static Pinged failed(String failure) {
      return new Pinged(Optional.empty(), Optional.empty(), failure);
    }
  }

  /**
   * The nodes that have a submission on disk.
   *
   * @param reached whether they are enough
   * @param peers those beside this node, as far as they acknowledged it since its start
   */
  record Copies(TxId id, boolean reached, List<PeerId> peers) implements Report {
    public Copies {
      peers = List.copyOf(peers);
    }
  }

  /**
   * The status of a transaction. Facts about peers are this node's own observations since its
   * start; it never guesses what others have.
   *
   * @param held whether a verified copy is on this node's disk
   * @param stage the progress of an own submission
   * @param attempts failed attempts
   * @param acceptedAt when it was accepted here
   * @param releasedAt when it reached custody and left the outbox
   * @param nextAttempt when the next attempt is due
   * @param reason the result of the last attempt, as text, or empty
   * @param reachable the reachable peers
   * @param traces the messages exchanged with each peer about it
   * @param transfer the progress of its transfer in chunks
   */
  record TransactionStatus(
      TxId id,
      boolean held,
      Stage stage,
      int attempts,
      Optional<Instant> acceptedAt,
      Optional<Instant> releasedAt,
      Optional<Instant> nextAttempt,
      String reason,
      List<PeerId> reachable,
      List<PeerTrace> traces,
      Optional<Arriving> transfer)
      implements Report {

    /** The status of a transaction that is not being transferred. */
    public TransactionStatus(
        TxId id,
        boolean held,
        Stage stage,
        int attempts,
        Optional<Instant> acceptedAt,
        Optional<Instant> releasedAt,
        Optional<Instant> nextAttempt,
        String reason,
        List<PeerId> reachable,
        List<PeerTrace> traces) {
      this(
          id,
          held,
          stage,
          attempts,
          acceptedAt,
          releasedAt,
          nextAttempt,
          reason,
          reachable,
          traces,
          Optional.empty());
    }

    /** A copy with the facts about its chunks. */
    public TransactionStatus with(Optional<Arriving> arriving, Map<PeerId, Long> sent) {
      return new TransactionStatus(
          id,
          held,
          stage,
          attempts,
          acceptedAt,
          releasedAt,
          nextAttempt,
          reason,
          reachable,
          traces.stream()
              .map(trace -> trace.withSent(sent.getOrDefault(trace.peer(), 0L)))
              .toList(),
          arriving);
    }

    public TransactionStatus at(Stage other) {
      return new TransactionStatus(
          id,
          held,
          other,
          attempts,
          acceptedAt,
          releasedAt,
          nextAttempt,
          reason,
          reachable,
          traces,
          transfer);
    }

    public TransactionStatus {
      reachable = List.copyOf(reachable);
      traces = List.copyOf(traces);
    }

    /** Whether it was accepted here and is not in custody. */
    public boolean inOutbox() {
      return switch (stage) {
        case QUEUED, OFFERED, CONFIRMING -> true;
        case IN_CUSTODY, DEAD, DISCARDED, NOT_OURS -> false;
      };
    }

    /** Number of peers that have acknowledged a copy on disk. */
    public int custody() {
      return (int) traces.stream().filter(trace -> trace.custody().isPresent()).count();
    }

    /** Number of reachable peers that have shown a copy. */
    public int reached() {
      Set<PeerId> now = new LinkedHashSet<>(reachable);
      return (int)
          traces.stream().filter(trace -> trace.hasIt() && now.contains(trace.peer())).count();
    }
  }

  /** Progress of an own submission. */
  enum Stage {
    /** Accepted, and waiting for a peer, for room in the window, or for the next attempt. */
    QUEUED,
    /** Announced to peers, which have not taken custody. */
    OFFERED,
    /** Held by enough peers, and waiting for a sign that it spreads. */
    CONFIRMING,
    /** Held by enough peers. */
    IN_CUSTODY,
    /** A dead letter: no peer took it. */
    DEAD,
    /** A dead letter that an operator has discarded. Peers can still read it from the log. */
    DISCARDED,
    /** Not submitted here, or so long ago that only the copy is left. */
    NOT_OURS
  }

  /**
   * The progress of a large transaction.
   *
   * @param bytes verified bytes
   * @param sources peers that serve it at the moment
   * @param announcers peers that announced it
   */
  record Arriving(long bytes, long sizeBytes, int sources, int announcers) {}

  /**
   * The messages exchanged with one peer about a transaction; each time is that of the first one.
   *
   * @param announced this node announced or pushed it to the peer
   * @param fetched the peer got the body from this node
   * @param custody the peer acknowledged a copy on disk
   * @param echoed the peer announced it to this node
   * @param sentBytes bytes of a large transaction sent to the peer
   */
  record PeerTrace(
      PeerId peer,
      Optional<Instant> announced,
      Optional<Instant> fetched,
      Optional<Instant> custody,
      Optional<Instant> echoed,
      long sentBytes) {

    /** A trace of a transaction that fits into one message. */
    public PeerTrace(
        PeerId peer,
        Optional<Instant> announced,
        Optional<Instant> fetched,
        Optional<Instant> custody,
        Optional<Instant> echoed) {
      this(peer, announced, fetched, custody, echoed, 0);
    }

    PeerTrace withSent(long bytes) {
      return new PeerTrace(peer, announced, fetched, custody, echoed, bytes);
    }

    /** Whether the peer has shown a copy. One that has only fetched it may still reject it. */
    public boolean hasIt() {
      return custody.isPresent() || echoed.isPresent();
    }
  }

  /**
   * A page of the outbox, in order of sequence.
   *
   * @param more whether there are further entries
   */
  record Waiting(NodeStatus.Queue queue, List<WaitingRow> rows, boolean more) implements Report {
    public Waiting {
      rows = List.copyOf(rows);
    }
  }

  /**
   * A waiting entry.
   *
   * @param custody number of peers with an acknowledged copy
   * @param lastReason the result of the last attempt, as text, or empty
   */
  record WaitingRow(
      TxId id,
      int sizeBytes,
      long sequence,
      Instant acceptedAt,
      Stage stage,
      int attempts,
      int custody,
      Optional<Instant> nextAttempt,
      String lastReason) {}

  /**
   * A page of the dead letters, in order of sequence.
   *
   * @param total number of matching dead letters
   * @param more whether there are further ones
   */
  record DeadLetters(int total, List<DeadLetter> rows, boolean more) implements Report {
    public DeadLetters {
      rows = List.copyOf(rows);
    }
  }

  /** The number of dead letters retried or discarded. */
  record Changed(int count) implements Report {}

  /** See {@link NodeStatus}. */
  record Status(NodeStatus status) implements Report {}

  /**
   * A refresh has begun. The numbers include checks and dials that were already under way.
   *
   * @param checks rows to check, a few at a time
   * @param bootstrapDials bootstrap nodes being dialled
   */
  record Refreshing(int checks, int bootstrapDials) implements Report {}

  /** A linked full member that is known to have the same statements, if there is one yet. */
  record Agreement(Optional<PeerId> member) implements Report {}

  /**
   * Confirms that a peer is not in the table.
   *
   * @param wasKnown whether it was there before
   */
  record Removed(PeerId peer, boolean wasKnown) implements Report {}

  /**
   * The bans in force.
   *
   * @param done false if there was no room for a ban, or no ban to lift
   */
  record Bans(List<Ban> bans, boolean done) implements Report {
    public Bans {
      bans = List.copyOf(bans);
    }
  }

  /** The reason for refusing a submission. The name is the stable code in problem JSON. */
  enum Refusal {
    /** The transaction exceeds the node's size limit. */
    TOO_LARGE,
    /** The transaction has no bytes. */
    EMPTY,
    /** A bound of the outbox or the store is reached; nothing is dropped to make room. */
    QUEUE_FULL,
    /** The disk is almost full; the rest is reserved for existing data (guarantee D2). */
    DISK_LOW,
    /** The node is read-only: it fetches transactions but does not accept submissions. */
    READ_ONLY,
    /** The store could not commit the submission. */
    STORAGE_ERROR,
    /** The node's validator has rejected the transaction. */
    INVALID,
    /** The node's validator is not working. */
    VALIDATOR_ABSENT,
    /** The node is shutting down or being drained. */
    SHUTTING_DOWN
  }

  /**
   * The answers of peers about a transaction.
   *
   * @param hops in the order of the answers
   * @param silent peers that did not answer in time
   * @param absentLeaves leaves that may receive its topic, but are not linked
   * @param wasSent false if too many questions were open, so that nobody was asked
   */
  record Traced(
      TxId id, List<Hop> hops, List<PeerId> silent, List<PeerId> absentLeaves, boolean wasSent)
      implements Report {
    public Traced {
      hops = List.copyOf(hops);
      silent = List.copyOf(silent);
      absentLeaves = List.copyOf(absentLeaves);
    }
  }

  /**
   * Replies to {@link Input.RefillAsked}.
   *
   * @param body the verified body; empty if no linked peer serves it
   */
  record Refilled(TxId id, Optional<Transaction> body) implements Report {}

  /**
   * Replies to {@link Input.Imported} and {@link Input.ImportedLarge} after the fsync.
   *
   * @param stored transactions on disk, those included that were there before
   * @param known those of them that this node knew before
   * @param invalid transactions that the validator has rejected
   * @param problem why the others were not saved
   * @param detail the problem as text, or empty
   */
  record Imported(int stored, int known, int invalid, Optional<Refusal> problem, String detail)
      implements Report {}

  /**
   * One peer's answer.
   *
   * @param at when the transaction reached the peer, by this node's clock; only for {@link
   *     HopState#HELD}
   * @param within largest error of that time
   * @param from the peer that sent it; empty for a submission, or if unknown
   * @param reason the peer's text on why it is missing or invalid, or empty
   */
  record Hop(
      PeerId peer,
      HopState state,
      Optional<Instant> at,
      Duration within,
      Optional<PeerId> from,
      String reason) {}

  /** Replies to {@link Input.AddressAsked}. */
  record Address(AddressView view) implements Report {}
}
