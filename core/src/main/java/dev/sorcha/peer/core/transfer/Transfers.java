package dev.sorcha.peer.core.transfer;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Fetches large transactions, in chunks.
 *
 * <pre>
 *   announced ──► a source is asked for the manifest ──► chunks, from several at once ──► all here
 *       ▲            └─ or sends everything, in order ───────┘  │            the hash is right ─► saved
 *       └─────────── no source: the chunks here wait ◄──────────┘            it is wrong ─► discarded
 * </pre>
 *
 * <p>This class tracks each transfer, from the first announcement until the transaction is saved or
 * abandoned. {@link ChunkRequests} chooses the peer for each request, and {@link ChunkIntake}
 * checks the answers.
 */
public final class Transfers {

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Chunks in memory of all incomplete bodies without a source: 16 MiB. A guess. */
  private static final int MAX_UNHASHED = 256;

  /**
   * The longest wait for a source whose bytes keep arriving: a manifest or chunk may follow a whole
   * body or a full credit of pushes.
   */
  private static final Duration MAX_WAIT = LineActivity.slowestTime(2L * Frame.MAX_WHOLE);

  private final TransferConfig config;
  private final LineActivity line;
  private final LinkedHashMap<TxId, Transfer> transfers = new LinkedHashMap<>();
  private final Announcers announcers;
  private final ChunkRequests requests;
  private final ChunkIntake intake;
  private boolean armed;

  /**
   * A peer's provable fault.
   *
   * @param detail description for people
   */
  public record Fault(PeerId peer, String detail) {}

  /**
   * A large transaction has arrived.
   *
   * @param from the peer that sent most chunks
   * @param informed the peers that announced it
   * @param wantCustody those of them that want an acknowledgement
   */
  public record Arrived(
      Announcement what, Optional<PeerId> from, List<PeerId> informed, List<PeerId> wantCustody) {
    public Arrived {
      informed = List.copyOf(informed);
      wantCustody = List.copyOf(wantCustody);
    }
  }

  /**
   * @param maxBytes the largest body accepted
   */
  public Transfers(
      TransferConfig config, int maxBytes, ChunkTransports transports, LineActivity line) {
    this.line = line;
    this.config = config;
    this.announcers = new Announcers(config);
    this.requests = new ChunkRequests(config, maxBytes, transports, announcers, transfers.values());
    this.intake = new ChunkIntake(config, maxBytes, announcers, requests);
  }

  /**
   * A peer announced a large transaction that is missing here.
   *
   * @return whether it is wanted; false at a bound
   */
  public boolean onAnnounced(
      PeerId from, Announcement what, boolean wantsCustody, Instant now, Effects out) {
    Transfer transfer = transfers.get(what.id());
    if (transfer == null) {
      if (!hasRoomFor(from)) {
        return false;
      }
      transfer = new Transfer(what.id(), now);
      transfers.put(what.id(), transfer);
    }
    Source source = transfer.sources.get(from);
    if (source != null) {
      source.wantsCustody |= wantsCustody;
      return true;
    }
    if (!announcers.hasRoom(from)
        || (transfer.sources.size() >= config.sourcesKept() && !makeRoom(transfer))) {
      return true;
    }
    ChunkWindow window = announcers.onSource(from);
    transfer.sources.put(from, new Source(from, what.sizeBytes(), wantsCustody, window, now));
    requests.look();
    arm(out);
    return true;
  }

  private boolean makeRoom(Transfer transfer) {
    Optional<Source> failed =
        transfer.sources.values().stream()
            .filter(source -> source.standing == Source.Standing.FAILED)
            .findFirst();
    failed.ifPresent(source -> forget(transfer, source));
    return failed.isPresent();
  }

  private void forget(Transfer transfer, Source source) {
    transfer.sources.remove(source.peer);
    announcers.onSourceGone(source.peer);
  }

  private void arm(Effects out) {
    if (!armed) {
      armed = true;
      out.schedule(TICK, new Timer.TransfersDue());
    }
  }

  /** A peer is unreachable: others continue where it stopped. */
  public void onPeerDown(PeerId peer, Effects out) {
    for (Transfer transfer : List.copyOf(transfers.values())) {
      Source source = transfer.sources.get(peer);
      if (source != null) {
        if (source.isBusy()) {
          transfer.leftBy(peer, "the link is lost", out);
        }
        forget(transfer, source);
        if (transfer.sources.isEmpty() && !transfer.hasStaged()) {
          transfers.remove(transfer.id);
        }
      }
    }
    announcers.onPeerDown(peer);
    requests.look();
  }

  /** The transport to a peer changed: pending requests to it are repeated. */
  public void onTransportChanged(PeerId peer) {
    for (Transfer transfer : transfers.values()) {
      Source source = transfer.sources.get(peer);
      if (source != null && source.standing != Source.Standing.FAILED) {
        source.asked.clear();
        source.standing = Source.Standing.NEW;
      }
    }
    requests.look();
  }

  /**
   * One of two links to a peer has closed, and requests or responses may be lost with it. Usually
   * none is, so only the last request is repeated.
   */
  public void onDuplicateGone(PeerId peer, Effects out) {
    for (Transfer transfer : transfers.values()) {
      Source source = transfer.sources.get(peer);
      if (source == null || !source.isBusy()) {
        continue;
      }
      if (source.standing == Source.Standing.ASKED) {
        out.send(peer, new Frame.Large.AskContents(transfer.id));
      } else if (source.standing == Source.Standing.VOUCHES) {
        out.send(peer, new Frame.Large.AskPieces(transfer.id, List.of(source.markPossiblyLost())));
      }
    }
  }

  /** Ends a batch: sends the requests that the bounds allow. */
  public void onBatchEnded(Instant now, Effects out) {
    requests.onBatchEnded(now, out);
  }

  /** A manifest arrived from a peer. */
  public void onContents(PeerId from, TxId id, Manifest manifest, Instant now, Effects out) {
    Transfer transfer = transfers.get(id);
    if (transfer != null) {
      intake.onContents(transfer, from, manifest, now, out);
    }
  }

  /**
   * A chunk arrived from a peer that sent a manifest.
   *
   * @return the peers at fault, if any
   */
  public List<Fault> onPiece(
      PeerId from, TxId id, int chunkIndex, Chunk chunk, Instant now, Effects out) {
    Transfer transfer = transfers.get(id);
    return transfer == null
        ? List.of()
        : intake.onPiece(transfer, from, chunkIndex, chunk, now, out);
  }

  /**
   * A chunk arrived from a peer without a manifest.
   *
   * @return the peers at fault, if any
   */
  public List<Fault> onPart(
      PeerId from,
      Request.OfChunks request,
      int chunkIndex,
      Chunk chunk,
      Instant now,
      Effects out) {
    Transfer transfer = transfers.get(request.id());
    return transfer == null
        ? List.of()
        : intake.onPart(transfer, from, chunkIndex, chunk, now, out);
  }

  /** A peer does not serve the transaction at present. */
  public void onLacks(PeerId from, TxId id, String why, Instant now, Effects out) {
    Transfer transfer = transfers.get(id);
    if (transfer != null) {
      intake.onLacks(transfer, from, why, now, out);
    }
  }

  /** A call for the transaction failed. */
  public void onCallFailed(
      PeerId from, Request.OfChunks request, String why, Instant now, Effects out) {
    onLacks(from, request.id(), why, now, out);
  }

  /** A peer serves no ranges of bytes, so it is asked for the whole body instead. */
  public void onRangeIgnored(PeerId from, TxId id) {
    Transfer transfer = transfers.get(id);
    Source source = transfer == null ? null : transfer.sources.get(from);
    if (source != null && !source.ignoresRanges) {
      source.ignoresRanges = true;
      if (source.standing == Source.Standing.SENDS) {
        source.asked.clear();
        source.standing = Source.Standing.NEW;
        requests.look();
      }
    }
  }

  /** A peer asks to repeat a call after a while; others continue meanwhile. */
  public void onPostponed(
      PeerId from, Request.OfChunks request, Duration wait, Instant now, Effects out) {
    Transfer transfer = transfers.get(request.id());
    if (transfer != null) {
      intake.onPostponed(transfer, from, wait, now, out);
    }
  }

  /** A chunk is on disk. */
  public void onStaged(
      TxId id,
      int chunkIndex,
      Change.Purpose purpose,
      Optional<Instant> firstSeen,
      Instant now,
      Effects out) {
    Transfer transfer = transfers.get(id);
    if (transfer == null || transfer.keeping) {
      return;
    }
    transfer.onStaged(chunkIndex);
    requests.look();
    if (transfer.isOnDisk()) {
      transfer.keeping = true;
      transfer.from = mainSenderOf(transfer).or(() -> transfer.from);
      out.publish(
          new NodeEvent.TransferEnded(
              id,
              transfer.sizeBytes(),
              transfer.helpers.size(),
              Duration.between(transfer.since, now)));
      out.save(
          new Change.Large.Keep(
              id, transfer.sizeBytes(), transfer.from.orElseThrow(), purpose, firstSeen));
    }
  }

  /**
   * The store did not take a chunk, or the whole. The next announcement starts the transfer again.
   */
  public void onSaveFailed(TxId id, String detail, Effects out) {
    Transfer transfer = transfers.get(id);
    if (transfer != null) {
      drop(transfer, detail, out);
    }
  }

  /** Visits the peers that offer a body, each with the size that it has announced. */
  public void forEachSource(TxId id, BiConsumer<PeerId, Announcement> action) {
    Transfer transfer = transfers.get(id);
    if (transfer != null) {
      transfer.sources.forEach(
          (peer, source) -> action.accept(peer, new Announcement(id, source.sizeBytes)));
    }
  }

  private void drop(Transfer transfer, String reason, Effects out) {
    transfer.discard(reason, out);
    remove(transfer);
  }

  private void remove(Transfer transfer) {
    List.copyOf(transfer.sources.values()).forEach(source -> forget(transfer, source));
    transfers.remove(transfer.id);
    requests.look();
  }

  /**
   * The large transaction is saved.
   *
   * @return empty if it did not come from peers
   */
  public Optional<Arrived> onKept(TxId id) {
    Transfer transfer = transfers.get(id);
    if (transfer == null || !transfer.keeping) {
      return Optional.empty();
    }
    Arrived arrived = arrived(transfer);
    remove(transfer);
    return Optional.of(arrived);
  }

  /** The same bytes were submitted here: the transfer ends. */
  public Optional<Arrived> onAccepted(TxId id, Effects out) {
    Transfer transfer = transfers.get(id);
    if (transfer == null) {
      return Optional.empty();
    }
    Arrived arrived = arrived(transfer);
    if (transfer.hasStaged()) {
      out.save(new Change.Large.Unstage(id));
    }
    remove(transfer);
    return Optional.of(arrived);
  }

  private static Optional<PeerId> mainSenderOf(Transfer transfer) {
    return transfer.senders().stream()
        .max(Comparator.comparingInt(source -> source.sent))
        .map(source -> source.peer);
  }

  private static Arrived arrived(Transfer transfer) {
    return new Arrived(
        new Announcement(transfer.id, transfer.sizeBytes()),
        transfer.from,
        List.copyOf(transfer.sources.keySet()),
        transfer.sources.values().stream()
            .filter(source -> source.wantsCustody)
            .map(source -> source.peer)
            .toList());
  }

  /** Checks for stalled sources and for transfers without a source. */
  public void onDue(Instant now, Effects out) {
    armed = false;
    for (Transfer transfer : List.copyOf(transfers.values())) {
      for (Source source : List.copyOf(transfer.sources.values())) {
        lookAt(transfer, source, now, out);
      }
      Duration timeout = transfer.hasStaged() ? config.resumeTimeout() : config.stallTimeout();
      if (!transfer.keeping && !transfer.moved.plus(timeout).isAfter(now)) {
        drop(transfer, "no peer has served it for " + timeout.toMinutes() + " min", out);
      } else if (isStuck(transfer, now)) {
        transfer.discard("no remaining peer confirms the manifest", out);
        transfer.sources.values().stream()
            .filter(source -> source.standing == Source.Standing.DIFFERS)
            .forEach(source -> source.standing = Source.Standing.NEW);
      }
    }
    dropHalves(out);
    requests.look();
    if (!transfers.isEmpty()) {
      arm(out);
    }
  }

  /**
   * Drops the oldest incomplete bodies without a source. A peer that serves parts of many bodies
   * and leaves must not fill the disk.
   */
  private void dropHalves(Effects out) {
    List<Transfer> halves =
        transfers.values().stream()
            .filter(transfer -> transfer.hasStaged() && transfer.busy() == 0 && !transfer.keeping)
            .sorted(Comparator.comparing(transfer -> transfer.moved))
            .toList();
    long bytes = 0;
    long unhashed = 0;
    for (Transfer half : halves.reversed()) {
      bytes += half.bytesHere();
      unhashed += half.unhashed();
      if (bytes > config.halvesBytes() || unhashed > MAX_UNHASHED) {
        drop(half, "too many incomplete transactions have no source", out);
      }
    }
  }

  private void lookAt(Transfer transfer, Source source, Instant now, Effects out) {
    if (source.isBusy() && !source.since.plus(config.stall()).isAfter(now)) {
      onOverdue(transfer, source, now, out);
    } else if (source.standing == Source.Standing.FAILED
        && !source.since.plus(config.rest()).isAfter(now)) {
      source.standing = Source.Standing.NEW;
    }
  }

  /** A source whose bytes keep arriving is slow, and is left only for one that may be faster. */
  private void onOverdue(Transfer transfer, Source source, Instant now, Effects out) {
    Duration waited = Duration.between(source.since, now);
    Duration pause = transfer.sources.size() == 1 ? LineActivity.LONG_PAUSE : config.stall();
    if (!line.isSendingSince(source.peer, now.minus(pause))) {
      intake.fail(transfer, source, "silent for " + waited.toSeconds() + " s", now, out);
      return;
    }
    source.window.onOverdue();
    if (transfer.hasFasterThan(source) || waited.compareTo(MAX_WAIT) > 0) {
      intake.fail(transfer, source, "no chunk for " + waited.toSeconds() + " s", now, out);
    }
  }

  /** Whether the only sources left disagree with the manifest in force. */
  private boolean isStuck(Transfer transfer, Instant now) {
    boolean differ = false;
    for (Source source : transfer.sources.values()) {
      switch (source.standing) {
        case NEW, ASKED, VOUCHES, SENDS -> {
          return false;
        }
        case DIFFERS -> differ = true;
        case FAILED -> {}
      }
    }
    return differ && !transfer.moved.plus(config.rest()).isAfter(now);
  }

  /** Progress of a transfer; empty if there is none. */
  public Optional<Report.Arriving> arriving(TxId id) {
    return Optional.ofNullable(transfers.get(id))
        .map(transfer ->
            new Report.Arriving(
                transfer.bytesHere(),
                transfer.sizeBytes(),
                transfer.busy(),
                transfer.sources.size()));
  }

  /** Whether a body can make progress. The chunks of one that nobody serves are kept for days. */
  public boolean isAnyArriving() {
    return transfers.values().stream().anyMatch(it -> it.keeping || hasWorkingSource(it));
  }

  /** Whether such a peer serves a body whose transfer began before a time. */
  public boolean isArrivingFrom(Predicate<PeerId> which, Instant before) {
    return transfers.values().stream()
        .filter(it -> it.since.isBefore(before))
        .flatMap(it -> it.sources.entrySet().stream())
        .anyMatch(it -> it.getValue().isWorking() && which.test(it.getKey()));
  }

  /** Whether a body that a peer has is arriving, or only waits behind others for its turn. */
  public boolean isExpected(PeerId from, TxId id) {
    Transfer transfer = transfers.get(id);
    return transfer == null
        ? !hasRoomFor(from) && isAnyArriving()
        : transfer.keeping || hasWorkingSource(transfer);
  }

  /**
   * Whether a peer has denied a body again after a pause. One denial proves little, because a busy
   * peer gives the same response.
   */
  public boolean isDeniedBy(PeerId peer, TxId id) {
    Transfer transfer = transfers.get(id);
    Source source = transfer == null ? null : transfer.sources.get(peer);
    return source != null && source.denials > 1;
  }

  /** Whether a peer is asked for the body, or will be after a pause. */
  public boolean hasSource(TxId id) {
    Transfer transfer = transfers.get(id);
    return transfer != null && (transfer.keeping || !transfer.sources.isEmpty());
  }

  private boolean hasRoomFor(PeerId announcer) {
    return transfers.size() < config.known() && announcers.hasRoom(announcer);
  }

  private static boolean hasWorkingSource(Transfer transfer) {
    return transfer.sources.values().stream().anyMatch(Source::isWorking);
  }

  /** Used and maximum entries for announced bodies. */
  public Usage usage() {
    return new Usage(Usage.Resource.LARGE_TRANSACTIONS, transfers.size(), config.known());
  }
}
