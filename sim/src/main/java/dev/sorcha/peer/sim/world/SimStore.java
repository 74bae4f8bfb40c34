package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.PieceFor;
import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.history.serving.LogListing;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.peers.MembershipConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A node's disk. A saved change becomes durable after a random time, in the order of saving. A
 * crash loses changes that are not durable; the next start finds the rest.
 */
final class SimStore {

  /** An fsync of an SSD takes 1 to 8 ms here, a read up to 1 ms. Guesses. */
  private static final Duration FASTEST_COMMIT = Duration.ofMillis(1);

  private static final Duration SLOWEST_COMMIT = Duration.ofMillis(8);
  private static final Duration SLOWEST_READ = Duration.ofMillis(1);
  private static final Duration UNFLUSHED = Duration.ofMillis(100);

  /** Replaces removed bytes. No transaction is empty. */
  private static final byte[] GONE = {};

  private final SimNode node;
  private final Agenda agenda;
  private final Ledger ledger;
  private final Trace trace;
  private final Sabotage sabotage;
  private final RandomGenerator random;

  private final LinkedHashMap<TxId, byte[]> bodies = new LinkedHashMap<>();

  /** Small bodies from peers, the oldest first. */
  private final ArrayDeque<Learned> learned = new ArrayDeque<>();

  private record Learned(TxId id, long atNanos) {}

  private final LinkedHashMap<TxId, Long> sequences = new LinkedHashMap<>();
  private final LinkedHashMap<TxId, StoredState.OutboxRow> outbox = new LinkedHashMap<>();
  private final SimSpill spill = new SimSpill(outbox, sequences);
  private final LinkedHashMap<TxId, DeadLetter> dead = new LinkedHashMap<>();
  private final LinkedHashMap<BootstrapNode, BootstrapNode> pins = new LinkedHashMap<>();

  private final LinkedHashMap<PeerId, StoredPeer> peers = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Reputation> reputations = new LinkedHashMap<>();
  private Optional<Long> tableKey = Optional.empty();

  private final SimLog log = new SimLog(id -> bodies.getOrDefault(id, GONE).length);

  /** The first and the last transaction of each second in which some arrived. */
  private final List<StoredState.Arrival> arrivals = new ArrayList<>();

  private Optional<CatchUpState> catchUp = Optional.empty();

  /** Transactions at the beginning that the node does not offer after a restart. */
  private int old;

  /** Chunks of incomplete bodies. A restart loses them. */
  private final LinkedHashMap<TxId, TreeMap<Integer, byte[]>> staged = new LinkedHashMap<>();

  /** IDs that the node saved since its start; it must save each only once. Never iterated. */
  private final HashSet<TxId> kept = new HashSet<>();

  private long idsHeldThrough;
  private long maxIds = Long.MAX_VALUE;
  private long prunedThrough;
  private long lastCommitNanos;
  private long stalledUntilNanos;
  private boolean isUnflushed;

  /** When the last read ends. Reads end in order, because the real store has one reader. */
  private long lastReadNanos;

  SimStore(
      SimNode node,
      Agenda agenda,
      Ledger ledger,
      Trace trace,
      Sabotage sabotage,
      RandomGenerator random) {
    this.node = node;
    this.agenda = agenda;
    this.ledger = ledger;
    this.trace = trace;
    this.sabotage = sabotage;
    this.random = random;
  }

  /** The state for the next start. */
  StoredState state() {
    kept.clear();
    staged.clear();
    Instant now = agenda.now();
    catchUp = catchUp.or(() -> Optional.of(CatchUpState.initial(log.firstStoredAt().orElse(now))));
    return new StoredState(
            outbox.values().stream()
                .sorted(Comparator.comparingLong(StoredState.OutboxRow::sequence))
                .toList(),
            List.copyOf(dead.values()),
            bodies.entrySet().stream()
                .filter(row -> row.getValue().length > 0)
                .map(row -> new Announcement(row.getKey(), row.getValue().length))
                .toList(),
            List.copyOf(pins.values()),
            List.copyOf(peers.values()),
            tableKey,
            List.copyOf(reputations.values()))
        .withSpill(spill.groups())
        .with(
            new StoredState.History(
                catchUp,
                memory(),
                (int) Math.max(0, old - prunedThrough),
                arrivals,
                Optional.empty()));
  }

  void save(Change change) {
    if (change instanceof Change.Keep(var transaction, var from, _, _, var firstSeen)
        && firstSeen.isEmpty()
        && !kept.add(transaction.id())) {
      throw trace.failure("node " + node.index() + " keeps twice: " + transaction);
    }
    if (change instanceof Change.Reputations) {
      // Their file is written without an fsync, which takes next to no time.
      commit(change);
      return;
    }
    if (change instanceof Change.Accept(var transaction, var urgent, _)
        && urgent
        && !sequences.containsKey(transaction.id())) {
      Input appended = new Input.Appended(List.of(transaction.id()));
      agenda.at(
          Math.max(lastCommitNanos, agenda.nowNanos()), node.unlessCrashed(() -> tell(appended)));
    }
    long commit = draw(FASTEST_COMMIT, SLOWEST_COMMIT);
    lastCommitNanos =
        Math.max(lastCommitNanos, Math.max(stalledUntilNanos, agenda.nowNanos()) + commit);
    agenda.at(lastCommitNanos, node.unlessCrashed(() -> commit(change)));
  }

  /**
   * Removes older bodies from peers and keeps their IDs. Own bodies stay for a week, which is
   * longer than any simulation.
   */
  void forgetBodies(Duration age) {
    long before = agenda.nowNanos() - age.toNanos();
    while (!learned.isEmpty() && learned.getFirst().atNanos() < before) {
      TxId id = learned.removeFirst().id();
      if (isPrunable(id)) {
        bodies.replace(id, GONE);
        kept.remove(id);
      }
    }
  }

  private boolean isPrunable(TxId id) {
    return !outbox.containsKey(id) && !spill.has(id) && !dead.containsKey(id);
  }

  /** From now on, the disk remembers this many IDs and keeps half as many bodies. */
  void limitIds(int count) {
    maxIds = count;
  }

  private void prune() {
    while (log.last() - prunedThrough > maxIds / 2 && isPrunable(log.idAt(prunedThrough + 1))) {
      TxId id = log.idAt(++prunedThrough);
      bodies.put(id, GONE);
      kept.remove(id);
    }
    while (log.countAfter(0) - (log.forgottenThrough() < idsHeldThrough ? maxIds : 0) > maxIds
        && log.forgottenThrough() < prunedThrough
        // The real store moves these IDs into a table.
        && catchUp.flatMap(state -> state.idHolds().keepsSince()).isEmpty()) {
      TxId id = log.forgetOldest();
      bodies.remove(id);
      sequences.remove(id);
    }
  }

  /** Delays all fsyncs for this time. */
  void stall(Duration time) {
    stalledUntilNanos = agenda.nowNanos() + time.toNanos();
  }

  /** Puts a transaction on the disk before the simulation begins. */
  void hold(Transaction transaction) {
    put(transaction);
  }

  /** All transactions on the disk are old. */
  void growOld() {
    log.age(Duration.ofDays(365));
    old = (int) log.last();
  }

  void handle(Effect.OfHistory work) {
    later(() ->
        node.receive(
            switch (work) {
              case Effect.ListLog(var reader, var ask) ->
                  new Input.LogListed(
                      reader, ask, Optional.of(new LogListing(log, agenda.now()).page(ask)));
              case Effect.OfLeafIndex request -> request.refusal();
              case Effect.FindOrigins request -> request.refusal();
              case Effect.FindEnds request -> request.refusal();
              case Effect.ListHints request -> request.refusal();
              case Effect.LoadLogBodies request -> loadFor(request);
              case Effect.FindMissing(var peer, var requester, var ids) ->
                  new Input.MissingFound(
                      peer, requester, ids.stream().filter(id -> !bodies.containsKey(id)).toList());
              case Effect.SaveCatchUp(var state, var hasFetchedOld, var holds) -> {
                idsHeldThrough = holds ? log.last() : idsHeldThrough;
                catchUp = Optional.of(state);
                old = hasFetchedOld ? (int) log.last() : old;
                yield new Input.CatchUpSaved(Optional.of(memory()));
              }
            }));
  }

  private LogMemory memory() {
    return new LogListing(log, agenda.now()).memory(maxIds);
  }

  private Input loadFor(Effect.LoadLogBodies request) {
    List<TxId> ids = request.ids();
    List<Transaction> found = new ArrayList<>();
    int taken = 0;
    for (long bytes = 0; taken < ids.size() && bytes < Effect.LoadLogBodies.BYTES; taken++) {
      byte[] body = bodies.getOrDefault(ids.get(taken), GONE);
      if (body.length > 0 && body.length <= Frame.MAX_WHOLE) {
        found.add(Transaction.of(body));
        bytes += body.length;
      }
    }
    return new Input.LogBodiesLoaded(request, ids.subList(0, taken), found);
  }

  private void commit(Change change) {
    switch (change) {
      case Change.Accept(var transaction, _, _) -> {
        boolean fresh = put(transaction);
        TxId id = transaction.id();
        long sequence = sequences.getOrDefault(id, 0L);
        if (spill.has(id)) {
          tell(spill.handle(new Change.TakeOne(Input.SpillAnswered.UNASKED, id)));
        }
        boolean queued = !outbox.containsKey(id) && !dead.containsKey(id);
        if (queued) {
          outbox.put(id, entry(id, sequence));
          ledger.onOutboxChanged(1);
        }
        tell(new Input.Accepted(id, sequence, fresh, queued));
      }
      case Change.Keep(var transaction, var from, var urgent, _, var firstSeen) -> {
        boolean already = !put(transaction);
        firstSeen.filter(_ -> !already).ifPresent(at -> log.dateLast(at, from));
        learned.add(new Learned(transaction.id(), agenda.nowNanos()));
        tell(new Input.Kept(transaction.id(), false, already));
        if (urgent) {
          tell(new Input.Flushed());
        } else {
          flushLater();
        }
      }
      case Change.Large large -> commit(large);
      case Change.OfSpill request -> tell(spill.handle(request));
      case Change.Release(var id) -> ledger.onOutboxChanged(outbox.remove(id) == null ? 0 : -1);
      case Change.Attempted attempted ->
          outbox.computeIfPresent(attempted.id(), (id, row) -> tried(row, attempted));
      case Change.Custody(var id, var holders) ->
          outbox.computeIfPresent(id, (same, row) -> held(row, holders));
      case Change.Bury(var letter) -> {
        ledger.onOutboxChanged(outbox.remove(letter.id()) == null ? 0 : -1);
        dead.put(letter.id(), letter);
      }
      case Change.Revive(var ids, var at) -> {
        for (TxId id : ids) {
          dead.remove(id);
          outbox.put(id, entry(id, sequences.getOrDefault(id, 0L)));
          ledger.onOutboxChanged(1);
        }
      }
      case Change.Discard(var ids, var at) -> ids.forEach(dead::remove);
      case Change.Peers(var gone, var put) -> {
        gone.forEach(peers::remove);
        put.forEach(peer -> peers.put(peer.info().id(), peer));
        if (peers.size() > maxPeers()) {
          throw trace.failure(
              "node "
                  + node.index()
                  + " stores "
                  + peers.size()
                  + " peers (expected: <= "
                  + maxPeers()
                  + ")");
        }
      }
      case Change.Reputations(var gone, var put) -> {
        gone.forEach(reputations::remove);
        put.forEach(one -> reputations.put(one.peer(), one));
      }
      case Change.NoRepairSource(), Change.NewRepairSource() -> {}
      case Change.TableKey(var key) -> {
        if (tableKey.isPresent()) {
          throw trace.failure("node " + node.index() + " draws a second key for its table");
        }
        tableKey = Optional.of(key);
      }
      case Change.Forget(var peer) -> {
        peers.remove(peer);
        pins.values().removeIf(it -> it.pinned().equals(Optional.of(peer)));
      }
      case Change.Pin(var address, var id) -> {
        BootstrapNode unpinned = new BootstrapNode(address, Optional.empty());
        pins.putIfAbsent(unpinned, new BootstrapNode(address, Optional.of(id)));
      }
    }
  }

  private void commit(Change.Large change) {
    switch (change) {
      case Change.Large.Stage(var id, var chunkIndex, var chunk) -> {
        staged.computeIfAbsent(id, any -> new TreeMap<>()).put(chunkIndex, chunk.toBytes());
        tell(new Input.Staged(id, chunkIndex));
      }
      case Change.Large.Unstage(var id) -> staged.remove(id);
      case Change.Large.Keep(var id, var size, var from, _, _) -> {
        put(Transaction.of(joined(id, size)));
        tell(new Input.Kept(id));
      }
      case Change.Large.Accept accept ->
          throw trace.failure("node " + node.index() + " accepts what nobody staged: " + accept);
    }
  }

  /** Commits bodies from peers at once and flushes them together, as the node's store does. */
  private void flushLater() {
    if (isUnflushed) {
      return;
    }
    isUnflushed = true;
    Runnable flushed = node.unlessCrashed(() -> tell(new Input.Flushed()));
    agenda.after(
        UNFLUSHED.toNanos(),
        () -> {
          isUnflushed = false;
          flushed.run();
        });
  }

  private byte[] joined(TxId id, int size) {
    ByteBuffer whole = ByteBuffer.allocate(size);
    TreeMap<Integer, byte[]> chunks = staged.remove(id);
    if (chunks != null) {
      chunks.values().forEach(whole::put);
    }
    if (whole.hasRemaining()) {
      throw trace.failure("node " + node.index() + " keeps less than all of " + id);
    }
    return whole.array();
  }

  /** Cuts chunks from a small body on demand, as the node's store does. */
  void loadChunk(TxId id, int chunkIndex, PieceFor reader) {
    later(() -> {
      byte[] body = bodies.getOrDefault(id, new byte[0]);
      Optional<Chunk> chunk =
          chunkIndex < Chunk.countOf(body.length)
              ? Optional.of(chunk(body, chunkIndex))
              : Optional.empty();
      node.receive(new Input.ChunkLoaded(id, chunkIndex, body.length, chunk, reader));
    });
  }

  void loadContents(TxId id, PieceFor reader) {
    later(() -> {
      Optional<Manifest> manifest =
          Optional.ofNullable(bodies.get(id))
              .filter(bytes -> bytes.length > 0)
              .map(SimStore::contents);
      node.receive(new Input.ContentsLoaded(id, manifest, reader));
    });
  }

  private static Manifest contents(byte[] body) {
    List<TxId> digests = new ArrayList<>();
    for (int chunkIndex = 0; chunkIndex < Chunk.countOf(body.length); chunkIndex++) {
      digests.add(chunk(body, chunkIndex).digest());
    }
    return new Manifest(body.length, digests);
  }

  private static Chunk chunk(byte[] body, int chunkIndex) {
    int from = chunkIndex * Chunk.SIZE;
    return Chunk.of(Arrays.copyOfRange(body, from, from + Chunk.sizeAt(chunkIndex, body.length)));
  }

  private void later(Runnable read) {
    lastReadNanos = Math.max(lastReadNanos, agenda.nowNanos() + draw(Duration.ZERO, SLOWEST_READ));
    agenda.at(lastReadNanos, node.unlessCrashed(read));
  }

  private StoredState.OutboxRow entry(TxId id, long sequence) {
    int size = Objects.requireNonNull(bodies.get(id)).length;
    return new StoredState.OutboxRow(id, size, sequence, Instant.EPOCH);
  }

  private static StoredState.OutboxRow tried(
      StoredState.OutboxRow row, Change.Attempted attempted) {
    return row.with(it ->
        it.attempts(attempted.attempts())
            .firstAttempt(Optional.of(attempted.first()))
            .nextAttempt(Optional.of(attempted.next()))
            .lastReason(attempted.reason()));
  }

  private static StoredState.OutboxRow held(StoredState.OutboxRow row, List<Holder> more) {
    List<Holder> holders = new ArrayList<>(row.holders());
    holders.addAll(more);
    return row.withHolders(holders);
  }

  /** Rows of a full table and of all departed peers. */
  private int maxPeers() {
    MembershipConfig membership = node.config().membership();
    return membership.maxPeers() + membership.maxDeparted();
  }

  private boolean isStored(TxId id) {
    return bodies.getOrDefault(id, GONE).length > 0;
  }

  /** Returns whether the bytes were missing. Pruned bytes return without a second delivery. */
  private boolean put(Transaction transaction) {
    TxId id = transaction.id();
    if (isStored(id)) {
      return false;
    }
    byte[] written = sabotage.onDisk(node.index(), transaction.bytes());
    if (bodies.put(id, written) == null) {
      sequences.put(id, log.last() + 1);
      log.append(id, written.length, agenda.now());
      noteArrival(id);
      ledger.onDelivered(node, id, written);
      prune();
    }
    return true;
  }

  private void noteArrival(TxId id) {
    Instant now = agenda.now();
    if (arrivals.size() > 1
        && arrivals.get(arrivals.size() - 2).at().getEpochSecond() == now.getEpochSecond()) {
      arrivals.removeLast();
    }
    arrivals.add(new StoredState.Arrival(id, now));
  }

  private void tell(Input input) {
    if (!sabotage.isUntold(node.index())) {
      node.receive(input);
    }
  }

  void load(TxId id, LoadFor reader) {
    later(() -> {
      Optional<Transaction> body =
          Optional.ofNullable(bodies.get(id))
              .filter(bytes -> bytes.length > 0)
              .map(Transaction::of);
      node.receive(new Input.Loaded(id, body, reader));
    });
  }

  void checkStored(List<TxId> ids) {
    later(
        () -> node.receive(new Input.StoredChecked(ids.stream().filter(this::isStored).toList())));
  }

  void loadBodies(Effect.LoadBodies request) {
    later(() ->
        node.receive(
            new Input.BodiesLoaded(
                request,
                request.ids().stream()
                    .map(bodies::get)
                    .filter(Objects::nonNull)
                    .map(Transaction::of)
                    .toList())));
  }

  private long draw(Duration min, Duration max) {
    return random.nextLong(min.toNanos(), max.toNanos());
  }
}
