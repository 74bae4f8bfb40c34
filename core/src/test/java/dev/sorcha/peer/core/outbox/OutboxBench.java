package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.effects;
import static dev.sorcha.peer.core.Samples.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * An outbox with simulated peers and clock. Every reachable peer is notified of every offer, as by
 * streams.
 */
@NullMarked
final class OutboxBench implements PeerSnapshot {

  static final ReplyTo<Report.OfSubmission> CALLER = new ReplyTo<>(1);

  final Outbox outbox;
  final SpillDisk disk = new SpillDisk();
  Instant now = START;

  /** Number of known peers, of which some are reachable. */
  int known;

  /** Transactions announced to peers, in order. */
  final List<TxId> told = new ArrayList<>();

  private final Map<PeerId, NetGroup> reachable = new LinkedHashMap<>();
  private final Set<PeerId> removed = new LinkedHashSet<>();
  private final Set<PeerId> evicted = new LinkedHashSet<>();
  private final Set<PeerId> silent = new LinkedHashSet<>();
  private final Set<PeerId> readOnly = new LinkedHashSet<>();
  private final Set<NetGroup> otherGroups = new LinkedHashSet<>();
  private final List<Effect> written = new ArrayList<>();
  private long sequence;
  private int uncheckedSteps;

  OutboxBench(OutboxConfig config) {
    this(config, false);
  }

  OutboxBench(OutboxConfig config, boolean hasPriorityTopics) {
    outbox = new Outbox(config, hasPriorityTopics, this, new SplittableRandom(1));
  }

  // Peers.

  @Override
  public List<PeerId> reachable() {
    return List.copyOf(reachable.keySet());
  }

  @Override
  public int peers() {
    return Math.max(
        known, (int) reachable.keySet().stream().filter(this::countsForCustody).count());
  }

  @Override
  public boolean isCounted(PeerId peer) {
    return countsForCustody(peer) && !evicted.contains(peer);
  }

  @Override
  public List<PeerId> behindRelays() {
    return List.of();
  }

  @Override
  public boolean countsForCustody(PeerId peer) {
    return !readOnly.contains(peer);
  }

  @Override
  public int groups() {
    Set<NetGroup> groups = new LinkedHashSet<>(reachable.values());
    groups.addAll(otherGroups);
    return Math.min(groups.size(), 2);
  }

  @Override
  public NetGroup groupOf(PeerId peer) {
    return reachable.getOrDefault(peer, new NetGroup(peer.hex()));
  }

  @Override
  public boolean acknowledges(PeerId peer) {
    return reachable.containsKey(peer);
  }

  @Override
  public boolean isRemoved(PeerId peer) {
    return removed.contains(peer);
  }

  @Override
  public boolean heardSince(PeerId peer, Instant since) {
    return !silent.contains(peer);
  }

  /** A peer in a net group of its own comes up. */
  void up(PeerId peer) {
    up(peer, peer.hex());
  }

  void up(PeerId peer, String group) {
    reachable.put(peer, new NetGroup(group));
    List<TxId> ids = outbox.custody().onPeerUp(peer).stream().map(Announcement::id).toList();
    told.addAll(ids);
    outbox.custody().onTold(peer, ids, now);
    batchEnds();
  }

  void down(PeerId peer) {
    reachable.remove(peer);
    outbox.custody().onPeerDown(peer);
    batchEnds();
  }

  /** The peer goes down, and is no longer one of the known peers. */
  void evict(PeerId peer) {
    evicted.add(peer);
    known--;
    down(peer);
  }

  /** The peer's copies do not count, because it is read-only. */
  void readOnly(PeerId peer) {
    readOnly.add(peer);
  }

  /** The peer's link is up, but the peer is silent. */
  void silent(PeerId peer) {
    silent.add(peer);
  }

  void stored(PeerId peer, Transaction transaction) {
    act(out -> outbox.custody().onStored(peer, transaction.id(), now, out));
  }

  void declines(PeerId peer, Transaction transaction) {
    act(out ->
        outbox.custody().onDeclined(peer, transaction.id(), DeclineReason.TOO_LARGE, "", now, out));
  }

  void announces(PeerId peer, Transaction transaction) {
    act(out -> outbox.custody().onAnnounced(peer, transaction.id(), now, out));
  }

  // The local side.

  void starts(StoredState stored) {
    act(out -> outbox.onStarted(stored, now, out));
  }

  /** Submits a transaction and saves it. */
  void accepts(Transaction transaction) {
    act(out -> outbox.intake().onSubmitted(new Input.Submitted(transaction, CALLER), now, out));
    act(out -> outbox.onAccepted(new Input.Accepted(transaction.id(), ++sequence, true), now, out));
  }

  Report submits(Transaction transaction) {
    List<Effect> before = List.copyOf(written);
    written.clear();
    act(out -> outbox.intake().onSubmitted(new Input.Submitted(transaction, CALLER), now, out));
    Report report =
        only(Effect.Tell.class, written).stream()
            .map(Effect.Tell::report)
            .findFirst()
            .orElse(new Report.Changed(0));
    written.addAll(0, before);
    return report;
  }

  Report.TransactionStatus status(Transaction transaction) {
    List<Report.TransactionStatus> found = new ArrayList<>();
    TxId id = transaction.id();
    Effects out = effects();
    outbox.whenLoaded(id, now, out, (_, _) -> found.add(outbox.statusOf(id, true)));
    if (found.isEmpty()) {
      act(next -> next.written().addAll(out.written()));
    }
    return found.getFirst();
  }

  // Time.

  /** Time passes in steps of the timer, one second each. */
  void passes(Duration time) {
    for (Instant until = now.plus(time); now.isBefore(until); ) {
      now = now.plusSeconds(1);
      act(out -> outbox.custody().onDue(reachable(), now, out));
    }
  }

  void batchEnds() {
    act(out -> {});
  }

  interface Act {
    void on(Effects out);
  }

  /** Runs an action and ends the batch. */
  void act(Act act) {
    Effects out = effects();
    act.on(out);
    for (Outbox.Offer offer : outbox.custody().offers(now, (_, _) -> true)) {
      TxId id = offer.what().id();
      told.add(id);
      reachable.keySet().stream()
          .filter(peer -> outbox.custody().isWantedFrom(peer, id))
          .forEach(peer -> outbox.custody().onTold(peer, List.of(id), now));
    }
    outbox.onBatchEnded(now, out);
    checkInvariants();
    written.addAll(out.written());
    for (Effect.Save save : only(Effect.Save.class, out.written())) {
      if (save.change() instanceof Change.OfSpill request) {
        disk.requests.add(request);
      }
    }
    if (!disk.isStalled && !disk.requests.isEmpty()) {
      Input.SpillAnswered response = disk.answer(disk.requests.remove());
      act(next -> outbox.onSpillAnswered(response, now, next));
    }
  }

  /** Lists the entries after a sequence. */
  Report.Waiting waiting(long after, int max) {
    List<Report.Waiting> pages = new ArrayList<>();
    act(out -> outbox.list(after, max, now, out, (page, _, _) -> pages.add(page)));
    return pages.getFirst();
  }

  void removed(PeerId peer) {
    removed.add(peer);
    reachable.remove(peer);
    outbox.custody().onRemoved(peer);
  }

  /** A check visits all entries, so tests with many of them check only now and then. */
  private void checkInvariants() {
    if (outbox.size() - disk.rows.size() < 200 || ++uncheckedSteps % 1_000 == 0) {
      outbox.checkInvariants();
    }
  }

  // Results.

  List<Effect> written() {
    List<Effect> all = List.copyOf(written);
    written.clear();
    return all;
  }

  List<Change> saved() {
    return only(Effect.Save.class, written()).stream().map(Effect.Save::change).toList();
  }

  <E extends NodeEvent> List<E> events(Class<E> kind) {
    return dev.sorcha.peer.core.Samples.events(kind, written());
  }

  void assertInOutbox(Transaction... transactions) {
    assertThat(waiting(0, 100_000).rows())
        .extracting(Report.WaitingRow::id)
        .containsExactlyInAnyOrder(
            List.of(transactions).stream().map(Transaction::id).toArray(TxId[]::new));
  }
}
