package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.CompactSet;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Missing transactions, with the peers that announced them and the requests sent.
 *
 * <p>Rules (after Bitcoin's TxRequestTracker, with clocks of a round trip):
 *
 * <ol>
 *   <li>At most one request for a transaction is in flight. Rationale: ten announcers must not mean
 *       ten downloads.
 *   <li>A peer is never asked twice for the same transaction. Rationale: a peer that announces and
 *       does not serve causes one delay only. A peer that was lost and comes back starts again: its
 *       silence was the network's. So does a peer without a log, when {@link
 *       dev.sorcha.peer.core.fallback.Refetches} repeats its announcement.
 *   <li>Silence, refusal, wrong bytes and a lost peer are one case: the next announcer is asked at
 *       once, chosen by a keyed hash. Rationale: an attacker that announces first, or mints IDs,
 *       cannot choose its place in the order.
 *   <li>An announcement is a hint, never knowledge: nothing here makes a transaction count as seen.
 *   <li>A peer's announcements are bounded on its own account, and at the bound only its own are
 *       ignored. Rationale: a flood of random IDs (CVE-2018-17145) must not push out what others
 *       announced, and is forgotten with its peer.
 *   <li>At the limit of announcers per transaction, those that have not failed stay, and of these
 *       the first in keyed order. Rationale: a crowd that announces first must not shut out the one
 *       that serves.
 *   <li>The announcers after the first share one more limit, which is as high as that of
 *       transactions. At that limit, rule 6 applies to every transaction. Rationale: peers that
 *       announce the same invented IDs must not multiply the memory of each.
 *   <li>Peers that recently failed to serve are asked last. Rationale: nine of ten announcers that
 *       never serve would cost their silence for every transaction. So are leaves, whose rate may
 *       delay a request for hours.
 * </ol>
 *
 * <p>An entry is CANDIDATE (a peer can be asked, and none is), REQUESTED, ARRIVED (verified, being
 * saved) or SPENT (every announcer was asked); a spent one waits for a new announcer and is
 * forgotten after a time.
 *
 * <p>Invariant: the counters of this class and of each peer equal what the entries add up to.
 */
public final class Pulls {

  /** The result of an announcement. */
  enum Taken {
    /** A request is in flight or in the queue. */
    WANTED,
    /** A bound of this peer or of the node is reached. */
    IGNORED
  }

  /**
   * A request to send.
   *
   * @param proven whether the peer has served a body since it was connected
   */
  record Ask(PeerId peer, Announcement wanted, boolean proven) {}

  /** Limit for announced bytes in flight with one peer. */
  private static final long IN_FLIGHT_BYTES_PER_PEER = 4 << 20;

  /** Recent failures after which a peer is asked only if no other is left. */
  private static final int DOUBTFUL = 2;

  private static final int MAX_UNSERVED = 8;

  /** Above every rank of a peer that is not doubtful. */
  private static final long LATER = 1L << 62;

  private GossipConfig config;
  private final long secret;
  private final LinkedHashMap<TxId, Entry> entries = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, PeerSide> peers = new LinkedHashMap<>();
  private final LeafShare leaves = new LeafShare();
  private final LeafPace leafPace = new LeafPace();
  private int inFlight;

  /** The announcers of all entries together. */
  private int announcements;

  /** Transactions that wait for a push before they are requested. */
  private final ArrayDeque<Rest> resting = new ArrayDeque<>();

  private record Rest(Entry entry, Instant until) {}

  /** When the first pause that a peer asked for is over; {@link Instant#MAX} without one. */
  private Instant restOver = Instant.MAX;

  /** Whether anything has happened since the last check that may allow another request. */
  private boolean worthALook;

  private static final class Entry {
    final TxId id;
    final Instant since;
    final long sizeBytes;

    /** Announcers, and whether each wants custody. */
    final SmallMap<PeerId, Boolean> announcers = new SmallMap<>();

    /** Peers that were asked, and when. */
    final SmallMap<PeerId, Instant> asked = new SmallMap<>();

    Optional<PeerId> requested = Optional.empty();
    boolean arrived;

    /**
     * Whether the transaction is waiting for a push. {@link #queued}: whether that wait is over.
     */
    boolean rests;

    boolean queued;

    Entry(TxId id, long sizeBytes, Instant since) {
      this.id = id;
      this.sizeBytes = Math.max(sizeBytes, 0);
      this.since = since;
    }
  }

  /** State per peer: its announcements, its queue, and its requests in flight. */
  private static final class PeerSide {
    /** The number of entries that have this peer as an announcer. */
    int announced;

    /** When that number last rose from zero. */
    Instant announcedSince = Instant.MIN;

    /** Those of them that this peer can be asked for. */
    final CompactSet<TxId> waiting = new CompactSet<>();

    int inFlight;
    long inFlightBytes;

    final PullWindow window;
    boolean isLeaf;

    /** Whether the peer has served or pushed a body. */
    boolean proven;

    /** The peer must not be asked before this time. */
    Instant restsUntil = Instant.MIN;

    PeerSide(PullWindow window) {
      this.window = window;
    }

    /** Failed requests minus those served since. */
    int unserved;
  }

  Pulls(GossipConfig config, long secret) {
    this.config = config;
    this.secret = secret;
  }

  void onReconfigured(GossipConfig changed) {
    config = changed;
  }

  void onPeerUp(PeerId peer) {
    peers.putIfAbsent(peer, new PeerSide(new PullWindow(config)));
  }

  void onLeafUp(PeerId leaf) {
    onPeerDown(leaf);
    onPeerUp(leaf);
    side(leaf).isLeaf = true;
  }

  /** A peer is gone: its requests go to the next announcers. */
  void onPeerDown(PeerId peer) {
    PeerSide side = peers.remove(peer);
    if (side == null) {
      return;
    }
    announcements -= side.announced;
    if (side.isLeaf) {
      leaves.onEnded(side.inFlight, side.inFlightBytes);
    }
    // Peers rarely leave, and an index by peer would take a sixth of the memory of this table.
    List<Entry> announced =
        entries.values().stream()
            .filter(entry -> entry.announcers.containsKey(peer))
            .limit(side.announced)
            .toList();
    for (Entry entry : announced) {
      entry.announcers.remove(peer);
      entry.asked.remove(peer);
      if (entry.requested.equals(Optional.of(peer))) {
        release(entry);
      }
      if (entry.announcers.isEmpty() && !entry.arrived) {
        entries.remove(entry.id);
      } else if (entry.requested.isEmpty() && !entry.arrived) {
        queueNext(entry);
      }
    }
  }

  /** A peer announced a missing transaction that may be requested at once. */
  Taken onAnnounced(PeerId peer, Announcement what, boolean wantsCustody, Instant now) {
    return onAnnounced(peer, what, wantsCustody, now, now);
  }

  /**
   * A peer announced a missing transaction.
   *
   * @param askFrom earliest time of a request: until then the body may be pushed
   */
  Taken onAnnounced(
      PeerId peer, Announcement what, boolean wantsCustody, Instant askFrom, Instant now) {
    PeerSide side = peers.get(peer);
    if (side == null) {
      return Taken.IGNORED;
    }
    Entry entry = entries.get(what.id());
    if (entry != null && entry.announcers.containsKey(peer)) {
      if (wantsCustody) {
        entry.announcers.put(peer, true);
      }
      return Taken.WANTED;
    }
    if (side.announced >= config.announcedPerPeer()
        || (side.isLeaf && !LeafShare.mayAnnounce(side.announced, announcements, config))
        || (entry == null && entries.size() >= config.announcedTotal())) {
      return Taken.IGNORED;
    }
    if (entry == null) {
      entry = new Entry(what.id(), what.sizeBytes(), now);
      entries.put(what.id(), entry);
    } else if (!hasRoomForAnnouncer(entry) && !makeRoom(entry, peer)) {
      return Taken.WANTED;
    }
    entry.announcers.put(peer, wantsCustody);
    if (side.announced++ == 0) {
      side.announcedSince = now;
    }
    announcements++;
    // The peer may have been asked and then displaced by another announcer: it is not asked again.
    if (!entry.arrived && entry.requested.isEmpty() && !entry.asked.containsKey(peer)) {
      if (!askFrom.isAfter(now) || (entry.queued && !entry.rests)) {
        side.waiting.add(entry.id);
        worthALook = true;
      } else if (!entry.rests) {
        entry.rests = true;
        resting.add(new Rest(entry, askFrom));
      }
    }
    return Taken.WANTED;
  }

  private boolean hasRoomForAnnouncer(Entry entry) {
    return entry.announcers.size() < config.announcersKept()
        && announcements - entries.size() < config.announcedTotal();
  }

  /** Displaces the least useful announcer, which may be the newcomer. */
  private boolean makeRoom(Entry entry, PeerId newcomer) {
    if (entry.arrived) {
      return false;
    }
    PeerId worst = newcomer;
    for (PeerId peer : entry.announcers.keys()) {
      if (entry.requested.equals(Optional.of(peer))) {
        continue;
      }
      if (entry.asked.containsKey(peer)) {
        worst = peer;
        break;
      }
      if (KeyedRank.rank(secret, entry.id, peer) > KeyedRank.rank(secret, entry.id, worst)) {
        worst = peer;
      }
    }
    if (worst.equals(newcomer)) {
      return false;
    }
    entry.announcers.remove(worst);
    withdraw(side(worst), entry.id);
    return true;
  }

  private void withdraw(PeerSide side, TxId id) {
    side.waiting.remove(id);
    side.announced--;
    announcements--;
  }

  /** When the next transaction has waited long enough for a push, or for a peer's pause. */
  Optional<Instant> nextDue() {
    Instant next = resting.isEmpty() ? Instant.MAX : resting.getFirst().until();
    next = restOver.isBefore(next) ? restOver : next;
    return next.equals(Instant.MAX) ? Optional.empty() : Optional.of(next);
  }

  /** Queues the transactions whose wait is over, in order of their waits. */
  void wake(Instant now) {
    if (!restOver.isAfter(now)) {
      worthALook = true;
      restOver =
          peers.values().stream()
              .map(side -> side.restsUntil)
              .filter(until -> until.isAfter(now))
              .min(Comparator.naturalOrder())
              .orElse(Instant.MAX);
    }
    while (!resting.isEmpty() && !resting.getFirst().until().isAfter(now)) {
      Entry entry = resting.removeFirst().entry();
      entry.rests = false;
      entry.queued = true;
      if (entries.get(entry.id) == entry && !entry.arrived && entry.requested.isEmpty()) {
        queueNext(entry);
      }
    }
  }

  /** The requests that the bounds allow. Peers take turns. */
  List<Ask> toAsk(Instant now) {
    wake(now);
    // If everything is in flight or was pushed, there is nothing to request.
    boolean allInFlight = inFlight >= entries.size();
    if (!worthALook || allInFlight) {
      worthALook = false;
      return List.of();
    }
    worthALook = false;
    List<Ask> asks = new ArrayList<>();
    List<PeerId> askedLeaves = new ArrayList<>();
    boolean progress = true;
    while (progress && inFlight < config.inFlightTotal()) {
      progress = false;
      for (var row : peers.entrySet()) {
        PeerSide side = row.getValue();
        if (side.waiting.isEmpty()
            || side.restsUntil.isAfter(now)
            || (side.isLeaf && pausesForPace(row.getKey(), now))
            || side.inFlight >= side.window.size()
            || side.inFlightBytes >= IN_FLIGHT_BYTES_PER_PEER
            || (side.isLeaf && !leaves.mayAsk(side.inFlight, nextBytes(side), config))
            || inFlight >= config.inFlightTotal()) {
          continue;
        }
        progress = true;
        Entry entry = entry(side.waiting.removeFirst());
        if (isAskable(entry, row.getKey())) {
          entry.requested = Optional.of(row.getKey());
          entry.asked.put(row.getKey(), now);
          side.inFlight++;
          side.inFlightBytes += entry.sizeBytes;
          if (side.isLeaf) {
            leaves.onAsked(entry.sizeBytes);
            leafPace.onAsked(row.getKey(), entry.sizeBytes, config.leafBytesPerSecond(), now);
            askedLeaves.add(row.getKey());
          }
          inFlight++;
          Announcement wanted = new Announcement(entry.id, entry.sizeBytes);
          asks.add(new Ask(row.getKey(), wanted, side.proven));
        }
      }
    }
    // The leaf that has waited longest gets the next free room.
    askedLeaves.forEach(leaf -> peers.putLast(leaf, side(leaf)));
    return Collections.unmodifiableList(asks);
  }

  private boolean pausesForPace(PeerId leaf, Instant now) {
    Instant until = leafPace.nextRequestAt(leaf);
    if (until.isAfter(now)) {
      pause(side(leaf), until);
    }
    return until.isAfter(now);
  }

  /** A leaf has served a body that it {@link #wasAsked} for, which may be larger than announced. */
  public void onLeafServed(PeerId leaf, TxId id, int sizeBytes, Instant now) {
    leafPace.charge(
        leaf, Math.max(0, sizeBytes - entry(id).sizeBytes), config.leafBytesPerSecond(), now);
  }

  /** Fetches no more than this from a leaf until a time, apart from hinted bodies. */
  public void slow(PeerId leaf, long bytesPerSecond, Instant until, Instant now) {
    leafPace.slow(leaf, bytesPerSecond, until, now);
  }

  /** Counts a request for a hinted body against a leaf's rate. Returns false if it must wait. */
  public boolean takeRateForHint(PeerId leaf, long sizeBytes, Instant now) {
    return leafPace.takeForHint(leaf, sizeBytes, config.leafBytesPerSecond(), now);
  }

  private long nextBytes(PeerSide side) {
    return entry(side.waiting.iterator().next()).sizeBytes;
  }

  private void pause(PeerSide side, Instant until) {
    side.restsUntil = until;
    restOver = until.isBefore(restOver) ? until : restOver;
  }

  private static boolean isAskable(Entry entry, PeerId peer) {
    return !entry.arrived && entry.requested.isEmpty() && !entry.asked.containsKey(peer);
  }

  /**
   * The peer did not serve the transaction: silence, refusal or wrong bytes.
   *
   * @return number of peers that were asked, if none is left to ask
   */
  Optional<Integer> onFailed(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    if (entry == null || !entry.requested.equals(Optional.of(peer))) {
      return Optional.empty();
    }
    PeerSide side = side(peer);
    side.unserved = Math.min(MAX_UNSERVED, side.unserved + 1);
    release(entry);
    return queueNext(entry) ? Optional.empty() : Optional.of(entry.asked.size());
  }

  /**
   * This node refuses the body that a peer has served, or wants to ask that peer again. It forgets
   * the announcement, so that a later one is judged again.
   */
  public void onDeclined(PeerId peer, TxId id) {
    onFailed(peer, id);
    Entry entry = entry(id);
    entry.asked.remove(peer);
    if (entry.announcers.containsKey(peer)) {
      entry.announcers.remove(peer);
      withdraw(side(peer), id);
    }
    if (entry.announcers.isEmpty() && !entry.arrived) {
      entries.remove(id);
    }
  }

  /**
   * The peer asks to wait. The transaction goes to another announcer; without one, the peer is
   * asked again after the pause, even if its request had already timed out.
   */
  void onPostponed(PeerId peer, TxId id, Instant until) {
    PeerSide side = peers.get(peer);
    if (side == null) {
      return;
    }
    pause(side, until);
    Entry entry = entries.get(id);
    if (entry == null || entry.arrived || !entry.announcers.containsKey(peer)) {
      return;
    }
    if (entry.requested.equals(Optional.of(peer))) {
      release(entry);
    }
    if (entry.requested.isEmpty() && !queueNext(entry)) {
      entry.asked.remove(peer);
      side.waiting.addFirst(id);
    }
  }

  /** Queues the transaction for the next announcer, in keyed order. */
  private boolean queueNext(Entry entry) {
    Optional<PeerId> next = Optional.empty();
    long best = Long.MAX_VALUE;
    for (PeerId peer : entry.announcers.keys()) {
      PeerSide side = peers.get(peer);
      if (side == null || entry.asked.containsKey(peer)) {
        continue;
      }
      long rank = KeyedRank.rank(secret, entry.id, peer) >>> 1;
      rank |= side.isLeaf || side.unserved >= DOUBTFUL ? LATER : 0;
      if (rank <= best) {
        best = rank;
        next = Optional.of(peer);
      }
    }
    next.ifPresent(peer -> side(peer).waiting.addFirst(entry.id));
    worthALook = true;
    return next.isPresent();
  }

  /** Whether this peer was ever asked for this transaction: a late answer is still an answer. */
  public boolean wasAsked(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    return entry != null && entry.asked.containsKey(peer);
  }

  /** When this peer was asked for this transaction. */
  Optional<Instant> askedAt(PeerId peer, TxId id) {
    return Optional.ofNullable(entries.get(id)).flatMap(entry -> entry.asked.get(peer));
  }

  /** Whether a request to this peer for this transaction is in flight. */
  public boolean isAsked(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    return entry != null && entry.requested.equals(Optional.of(peer));
  }

  /**
   * Whether a request that has timed out should stay with its peer, because the line is slow rather
   * than the peer silent. Bytes need not be the answer, so an outsider cannot keep a request from
   * another announcer in this way, nor take the last slots. A leaf can keep only what no other peer
   * offers.
   */
  public boolean isOnItsWay(
      PeerId peer, TxId id, boolean isMember, LineActivity line, Instant now) {
    Entry entry = entry(id);
    Duration waited = Duration.between(entry.asked.get(peer).orElseThrow(), now);
    long ahead = side(peer).inFlightBytes + config.push().creditShared();
    if (waited.compareTo(LineActivity.slowestTime(ahead)) > 0
        || (!isMember && 2 * inFlight > config.inFlightTotal())) {
      return false;
    }
    boolean isLarge = entry.sizeBytes > config.push().pushBytes();
    boolean isOnlySource = !hasCandidate(entry);
    if (!isOnlySource && !(isMember && isLarge && !side(peer).isLeaf)) {
      return false;
    }
    Duration pause = isOnlySource ? LineActivity.LONG_PAUSE : LineActivity.SHORT_PAUSE;
    return line.isSendingSince(peer, now.minus(pause))
        || (isLarge && waited.compareTo(LineActivity.SHORT_PAUSE) < 0);
  }

  /**
   * The time until a request that {@link #isOnItsWay} is checked again. It doubles, so an announcer
   * that appears a moment later does not wait for seconds behind a peer that only talks.
   */
  public Duration extension(PeerId peer, TxId id, Instant now) {
    long waited = Duration.between(askedAt(peer, id).orElseThrow(), now).toMillis();
    return Duration.ofMillis(Math.min(Math.max(waited, 1), config.pullTimeout().toMillis()));
  }

  /**
   * Whether a peer is at its limit of announcements, and has had time to serve some. An honest one
   * can give a newcomer thousands before the first request is out.
   */
  public boolean isFloodedBy(PeerId peer, Instant now) {
    PeerSide side = peers.get(peer);
    return side != null
        && side.announced >= config.announcedPerPeer()
        && !side.announcedSince.plus(config.announcedTtl()).isAfter(now);
  }

  /** Whether this peer announced the transaction as its own submission. */
  boolean wantsCustody(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    return entry != null && entry.announcers.get(peer).orElse(false);
  }

  /** Whether a request for the transaction is in flight, or an announcer has yet to be asked. */
  boolean isPending(TxId id) {
    Entry entry = entries.get(id);
    return entry != null && (entry.requested.isPresent() || hasCandidate(entry));
  }

  /** Like {@link #isPending}, but without leaves, for which no other source should wait. */
  public boolean isPendingAtNonLeaf(TxId id) {
    return announcersOf(id).stream()
        .anyMatch(peer -> !side(peer).isLeaf && (isAsked(peer, id) || !wasAsked(peer, id)));
  }

  /** Whether such a peer is being asked for a transaction that was announced before a time. */
  public boolean isFetchingFrom(Predicate<PeerId> which, Instant before) {
    return inFlight > 0
        && entries.values().stream()
            .takeWhile(entry -> entry.since.isBefore(before))
            .anyMatch(entry -> entry.requested.filter(which).isPresent());
  }

  /** Whether several announcers were asked for a transaction, and it has not arrived. */
  public boolean isWithheld(TxId id) {
    Entry entry = entries.get(id);
    return entry != null && !entry.arrived && entry.asked.size() > 1;
  }

  /** The newest transactions that are {@link #isWithheld withheld}, in order of announcement. */
  public List<Announcement> withheld(int max) {
    return entries.reversed().values().stream()
        .filter(entry -> isWithheld(entry.id))
        .limit(max)
        .map(entry -> new Announcement(entry.id, entry.sizeBytes))
        .toList()
        .reversed();
  }

  /** The peers that announced the transaction. */
  List<PeerId> announcersOf(TxId id) {
    Entry entry = entries.get(id);
    return entry == null ? List.of() : List.copyOf(entry.announcers.keys());
  }

  /** The peer has served or pushed a missing body. */
  void onGiven(PeerId peer) {
    PeerSide side = peers.get(peer);
    if (side != null) {
      side.proven = true;
    }
  }

  /** The peer served a requested body, perhaps late. */
  void onServed(PeerId peer, TxId id, Instant now) {
    PeerSide side = peers.get(peer);
    if (side != null) {
      if (isAsked(peer, id)) {
        Duration took = Duration.between(askedAt(peer, id).orElseThrow(), now);
        side.window.onServed(took, side.inFlight, config);
      }
      side.unserved = Math.max(0, side.unserved - 1);
    }
  }

  /** The verified bytes are here. The entry counts towards the bounds until they are saved. */
  void onArrived(TxId id) {
    Entry entry = entries.get(id);
    if (entry != null && !entry.arrived) {
      entry.arrived = true;
      if (entry.requested.isPresent()) {
        release(entry);
      }
      inFlight++;
    }
  }

  /**
   * The transaction is saved, or not wanted.
   *
   * @return the announcers that want custody
   */
  List<PeerId> onDone(TxId id) {
    Entry entry = entries.remove(id);
    if (entry == null) {
      return List.of();
    }
    if (entry.requested.isPresent()) {
      release(entry);
    }
    if (entry.arrived) {
      inFlight--;
      worthALook = true;
    }
    List<PeerId> wantCustody = new ArrayList<>();
    for (PeerId peer : entry.announcers.keys()) {
      PeerSide side = peers.get(peer);
      if (side != null) {
        withdraw(side, id);
        if (entry.announcers.get(peer).orElse(false)) {
          wantCustody.add(peer);
        }
      }
    }
    return Collections.unmodifiableList(wantCustody);
  }

  /** Drops old entries without a peer left to ask. Entries are in order of age. */
  void sweep(Instant now) {
    Instant before = now.minus(config.announcedTtl());
    List<TxId> spent = new ArrayList<>();
    for (Entry entry : entries.values()) {
      if (entry.since.isAfter(before)) {
        break;
      }
      if (!entry.arrived && entry.requested.isEmpty() && !hasCandidate(entry)) {
        spent.add(entry.id);
      }
    }
    spent.forEach(this::onDone);
  }

  private boolean hasCandidate(Entry entry) {
    return entry.announcers.keys().stream()
        .anyMatch(peer -> !entry.asked.containsKey(peer) && peers.containsKey(peer));
  }

  int inFlight() {
    return inFlight;
  }

  /** Transactions announced and wanted, but not here. */
  public int size() {
    return entries.size();
  }

  /** Those of them that only leaves have announced. */
  public int sizeOfLeaves() {
    if (peers.values().stream().noneMatch(side -> side.isLeaf && side.announced > 0)) {
      return 0;
    }
    return (int)
        entries.values().stream()
            .filter(entry -> entry.announcers.keys().stream().allMatch(peer -> side(peer).isLeaf))
            .count();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  private void release(Entry entry) {
    worthALook = true;
    entry
        .requested
        .map(peers::get)
        .ifPresent(side -> {
          side.inFlight--;
          side.inFlightBytes -= entry.sizeBytes;
          if (side.isLeaf) {
            leaves.onEnded(1, entry.sizeBytes);
          }
        });
    entry.requested = Optional.empty();
    inFlight--;
  }

  private Entry entry(TxId id) {
    return Objects.requireNonNull(entries.get(id));
  }

  private PeerSide side(PeerId peer) {
    return Objects.requireNonNull(peers.get(peer));
  }

  void checkInvariants() {
    Map<PeerId, Integer> announced = new LinkedHashMap<>();
    Map<PeerId, Integer> requested = new LinkedHashMap<>();
    int busy = 0;
    int allAnnounced = 0;
    for (Entry entry : entries.values()) {
      entry.announcers.keys().forEach(peer -> announced.merge(peer, 1, Integer::sum));
      entry.requested.ifPresent(peer -> requested.merge(peer, 1, Integer::sum));
      allAnnounced += entry.announcers.size();
      busy += entry.arrived || entry.requested.isPresent() ? 1 : 0;
      Check.invariant(
          !entry.arrived || entry.requested.isEmpty(), "an arrived body is not requested");
    }
    Check.invariant(inFlight == busy, "requests and unsaved bodies are counted");
    Check.invariant(announcements == allAnnounced, "announcers are counted");
    Check.invariant(
        leaves.inFlight()
            == peers.values().stream().mapToInt(it -> it.isLeaf ? it.inFlight : 0).sum(),
        "the requests to leaves are counted");
    peers.forEach((peer, side) ->
        Check.invariant(
            side.announced == announced.getOrDefault(peer, 0)
                && side.inFlight == requested.getOrDefault(peer, 0),
            "each peer's announcements and requests are counted"));
  }
}
