package dev.sorcha.peer.node.validation;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.ValidationFacts;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue between the core and the store of a validating node.
 *
 * <pre>
 *   add ─► SCREENING ──────────────────────────────► EXEMPT ─┬─► the store
 *              └─► UNJUDGED ─┬─────────────────────► VALID ──┘
 *                            ├─► SETTING_ASIDE ─┬──► INVALID ──► SaveRefused or Dropped
 *                            └──────────────────┘
 * </pre>
 *
 * <p>Invariants: a new transaction reaches the store only with a verdict or an exemption, entries
 * leave in the order of their arrival, and the core gets one response for each. To the core, an
 * absent validator is like a full disk.
 */
public final class ValidationQueue implements Validation {

  /** Stores the copy of a transaction as an import does, so that it enters this queue. */
  public interface Importer {
    CompletableFuture<Report.Imported> store(Transaction body, PeerId sender, Instant firstSeen);
  }

  /**
   * What the queue uses of its node.
   *
   * @param limits the queue may hold as much as the store's
   * @param core takes the responses; must not block
   * @param background runs work that waits for the disk
   */
  public record Node(
      Path dataDir,
      TransactionStore store,
      StoreConfig limits,
      Consumer<Input> core,
      NodeClock clock,
      Executor background,
      Importer importer) {}

  private static final int MAX_BATCH_BYTES = 4 << 20;
  private static final Logger log = LoggerFactory.getLogger(ValidationQueue.class);

  private enum State {
    SCREENING,
    UNJUDGED,
    SETTING_ASIDE,
    EXEMPT,
    VALID,
    INVALID,
    /** The disk could not be read for it. */
    UNREADABLE,
    /** It has left the queue, because the validator is absent. */
    REFUSED
  }

  private static final class Entry {
    final Candidate candidate;
    State state = State.UNJUDGED;
    String reason = "";
    boolean mayBeInLog;
    boolean lacksRoom;

    Entry(Candidate candidate) {
      this.candidate = candidate;
    }
  }

  private final Node node;
  private final TransactionStore store;
  private final SetAside setAside;

  /** The candidates of the present batch, which only the event loop uses. */
  private final List<Candidate> arriving = new ArrayList<>();

  private volatile Exemptions exemptions;
  private volatile long bytes;

  // This object guards the rest.
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  /** The entries that a validator has seen. Another one with the same ID must wait for its turn. */
  private final Map<TxId, Entry> offered = new HashMap<>();

  private final InvalidList invalid = new InvalidList();
  private final Presence presence;
  private CompletableFuture<Void> arrival = new CompletableFuture<>();
  private CompletableFuture<Void> diskWork = CompletableFuture.completedFuture(null);
  private boolean isRetrying;
  private int unjudged;
  private long accepted;
  private long rejected;

  /** Reads the names of the copies that earlier runs have set aside. */
  public ValidationQueue(Node node) {
    this.node = node;
    this.store = node.store();
    this.setAside = new SetAside(node.dataDir());
    this.exemptions = new Exemptions(store, Set.of(), new KnownSignatures());
    Instant now = node.clock().instant();
    this.presence = new Presence(now);
    for (SetAside.Copy copy : setAside.all()) {
      String reason = "the validator failed on it before the node's start";
      invalid.add(
          new Invalid(
              copy.id(),
              copy.sizeBytes(),
              Optional.of(copy.sender()),
              copy.at().toEpochMilli(),
              reason,
              true),
          now);
    }
  }

  /** Lets the envelopes of these networks pass without a verdict, if their signatures are right. */
  public void exemptEnvelopes(Set<String> networks, KnownSignatures verified) {
    exemptions = new Exemptions(store, networks, verified);
  }

  // The event loop.

  /** Takes a change in place of the store, and passes it on unless it has a new transaction. */
  public void enqueue(Change change) {
    Candidate.of(change).ifPresentOrElse(arriving::add, () -> store.enqueue(change));
  }

  /** Admits the changes of a batch. The core's timers end one every few seconds. */
  public void onBatchEnded() {
    Set<TxId> maybeInLog =
        arriving.isEmpty()
            ? Set.of()
            : store.maybeKnown(arriving.stream().map(Candidate::id).toList());
    synchronized (this) {
      List<Entry> unclear = new ArrayList<>();
      for (Candidate candidate : arriving) {
        admit(candidate, maybeInLog.contains(candidate.id()), unclear);
      }
      arriving.clear();
      if (!unclear.isEmpty()) {
        onDisk(() -> screen(unclear));
      }
      advance();
    }
    wakeValidators();
  }

  private void admit(Candidate candidate, boolean mayBeInLog, List<Entry> unclear) {
    if (entries.size() >= node.limits().maxWaiting()
        || (bytes > 0 && bytes + candidate.bytesInMemory() > node.limits().maxWaitingBytes())) {
      String detail = entries.size() + " transactions wait for the validator; try again later";
      node.core()
          .accept(new Input.SaveRefused(candidate.change(), Report.Refusal.QUEUE_FULL, detail));
      return;
    }
    Entry entry = new Entry(candidate);
    entries.add(entry);
    addBytes(candidate.bytesInMemory());
    unjudged++;
    entry.mayBeInLog = mayBeInLog;
    boolean mayBeEnvelope = Exemptions.mayBeEnvelope(candidate);
    if (mayBeEnvelope && exemptions.isKnownEnvelope(candidate)) {
      move(entry, State.EXEMPT);
    } else if (mayBeEnvelope || mayBeInLog) {
      move(entry, State.SCREENING);
      unclear.add(entry);
    }
  }

  private void screen(List<Entry> unclear) {
    List<State> results = new ArrayList<>();
    String failure = "";
    for (Entry entry : unclear) {
      try {
        boolean isExempt = exemptions.isExempt(entry.candidate, entry.mayBeInLog);
        results.add(isExempt ? State.EXEMPT : State.UNJUDGED);
      } catch (StoreException unreadable) {
        failure = String.valueOf(unreadable.getMessage());
        results.add(State.UNREADABLE);
      }
    }
    synchronized (this) {
      for (int i = 0; i < unclear.size(); i++) {
        unclear.get(i).reason = failure;
        move(unclear.get(i), results.get(i));
      }
      advance();
    }
    wakeValidators();
  }

  // Validators.

  @Override
  public synchronized List<Unjudged> exchange(List<Verdict> verdicts, int limit) {
    if (presence.onCall(node.clock().instant())) {
      node.core().accept(new Input.ValidatorChanged(true));
    }
    verdicts.forEach(this::apply);
    advance();
    List<Unjudged> taken = new ArrayList<>();
    long takenBytes = 0;
    for (Iterator<Entry> each = entries.iterator(); each.hasNext() && taken.size() < limit; ) {
      Entry entry = each.next();
      Candidate it = entry.candidate;
      if (entry.state != State.UNJUDGED || offered.getOrDefault(it.id(), entry) != entry) {
        continue;
      }
      takenBytes += it.bytesInMemory();
      if (takenBytes > MAX_BATCH_BYTES) {
        break;
      }
      offered.put(it.id(), entry);
      taken.add(new Unjudged(it.id(), it.sizeBytes(), it.sender().isEmpty(), it.body()));
    }
    return taken;
  }

  private void apply(Verdict verdict) {
    Entry entry = offered.get(verdict.id());
    if (entry == null) {
      return;
    }
    Candidate it = entry.candidate;
    entry.reason = verdict.reason();
    if (verdict.kind() == Verdict.Kind.VALID) {
      move(entry, State.VALID);
      accepted++;
      invalid.remove(it.id());
      presence.onJudged(it.id());
    } else if (verdict.kind() == Verdict.Kind.INVALID || it.sender().isEmpty()) {
      // A submitter still has the bytes, and is promised that no peer gets them.
      reject(entry, false);
    } else if (setAside.hasRoomFor(it.id(), it.sizeBytes())) {
      move(entry, State.SETTING_ASIDE);
      onDisk(() -> setAside(entry));
    } else {
      entry.lacksRoom = true;
    }
  }

  private void reject(Entry entry, boolean isSetAside) {
    Candidate it = entry.candidate;
    move(entry, State.INVALID);
    rejected++;
    presence.onJudged(it.id());
    if (!isSetAside && it.sender().isPresent() && setAside.has(it.id())) {
      onDisk(() -> setAside.remove(it.id()));
    }
    long at = node.clock().wall().millis();
    invalid.add(
        new Invalid(it.id(), it.sizeBytes(), it.sender(), at, entry.reason, isSetAside),
        node.clock().instant());
  }

  /** The copy must be on the disk before the core moves a cursor past its transaction. */
  private void setAside(Entry entry) {
    Candidate it = entry.candidate;
    Instant at = it.firstSeen().orElseGet(node.clock().wall()::instant);
    var copy = new SetAside.Copy(it.id(), it.sizeBytes(), it.sender().orElseThrow(), at);
    boolean isKept = read(it).filter(body -> setAside.add(copy, body)).isPresent();
    synchronized (this) {
      if (isKept) {
        reject(entry, true);
      } else {
        entry.lacksRoom = true;
        move(entry, State.UNJUDGED);
      }
      advance();
    }
    wakeValidators();
  }

  @Override
  public synchronized CompletableFuture<Void> whenWaiting() {
    return unjudged > 0 ? CompletableFuture.completedFuture(null) : arrival;
  }

  private void wakeValidators() {
    CompletableFuture<Void> awaited;
    synchronized (this) {
      if (unjudged == 0) {
        return;
      }
      awaited = arrival;
      arrival = new CompletableFuture<>();
    }
    awaited.complete(null);
  }

  @Override
  public Optional<byte[]> largeBody(TxId id) {
    Entry entry;
    synchronized (this) {
      entry = offered.get(id);
    }
    Optional<byte[]> body = entry == null ? Optional.empty() : read(entry.candidate);
    synchronized (this) {
      if (body.isEmpty() && entry != null && offered.get(id) == entry) {
        // Its submitter has given up, or the disk has failed. It must not block the others.
        entry.reason = "its staged bytes cannot be read";
        move(entry, State.UNREADABLE);
        advance();
      }
    }
    return body;
  }

  private Optional<byte[]> read(Candidate candidate) {
    try {
      return Optional.of(candidate.read(store.staging(), candidate.sizeBytes()));
    } catch (StoreException gone) {
      return Optional.empty();
    }
  }

  // Leaving the queue.

  private void move(Entry entry, State next) {
    if (entry.state == State.UNJUDGED) {
      unjudged--;
      offered.remove(entry.candidate.id(), entry);
    }
    unjudged += next == State.UNJUDGED ? 1 : 0;
    entry.state = next;
  }

  private void advance() {
    release();
    Optional<Entry> oldest =
        Optional.ofNullable(entries.peek()).filter(it -> it.state != State.SCREENING);
    boolean lacksRoom = oldest.filter(it -> it.lacksRoom).isPresent();
    if (presence.review(oldest.map(it -> it.candidate.id()), lacksRoom, node.clock().instant())) {
      node.core().accept(new Input.ValidatorChanged(false));
      release();
    }
  }

  /** Passes on the first entries, up to one that must wait. */
  private void release() {
    List<Input.OfStore> responses = new ArrayList<>();
    int before = entries.size();
    while (!entries.isEmpty() && mayLeave(entries.element())) {
      Entry entry = entries.remove();
      addBytes(-entry.candidate.bytesInMemory());
      leave(entry).ifPresent(responses::add);
    }
    if (entries.size() < before) {
      store.flushQueue();
    }
    if (!responses.isEmpty()) {
      node.core().accept(new Input.Committed(responses));
    }
  }

  private boolean mayLeave(Entry entry) {
    return switch (entry.state) {
      case SCREENING, SETTING_ASIDE -> false;
      case UNJUDGED -> presence.isAbsent();
      case EXEMPT, VALID, INVALID, UNREADABLE, REFUSED -> true;
    };
  }

  /** Returns the response for the core, unless the store will give it. */
  private Optional<Input.OfStore> leave(Entry entry) {
    Candidate it = entry.candidate;
    // A valid one fails with those before it, which it would otherwise overtake.
    if (entry.state == State.EXEMPT || (entry.state == State.VALID && !presence.isAbsent())) {
      store.enqueue(it.change());
      return Optional.empty();
    }
    if (entry.state == State.UNREADABLE) {
      return Optional.of(new Input.SaveFailed(it.change(), entry.reason));
    }
    if (entry.state != State.INVALID) {
      move(entry, State.REFUSED);
      String detail = "this node's validator is not working; try again later";
      return Optional.of(
          new Input.SaveRefused(it.change(), Report.Refusal.VALIDATOR_ABSENT, detail));
    }
    if (it.sender().isEmpty()) {
      return Optional.of(new Input.SaveRefused(it.change(), Report.Refusal.INVALID, entry.reason));
    }
    if (it.body().isEmpty()) {
      store.enqueue(new Change.Large.Unstage(it.id()));
    }
    return Optional.of(new Input.Dropped(it.id(), it.sizeBytes(), Optional.of(entry.reason)));
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Writers hold the lock.
  private void addBytes(int more) {
    bytes += more;
  }

  /** Runs work in the background, after all earlier work. */
  private synchronized void onDisk(Runnable work) {
    diskWork =
        diskWork
            .thenRunAsync(work, node.background())
            .exceptionally(bug -> {
              log.error("validation has failed", bug);
              return null;
            });
  }

  // Operators.

  @Override
  public synchronized List<Invalid> invalid() {
    return invalid.newestFirst();
  }

  @Override
  public synchronized OptionalInt retry() {
    if (presence.isAbsent()) {
      return OptionalInt.empty();
    }
    invalid.forgetSenders();
    node.core().accept(new Input.InvalidRetried());
    List<SetAside.Copy> copies = setAside.all();
    if (!isRetrying) {
      isRetrying = true;
      onDisk(() -> retryNext(copies.iterator()));
    }
    return OptionalInt.of(copies.size());
  }

  /** Imports one copy at a time, and deletes each after the fsync of its record. */
  private void retryNext(Iterator<SetAside.Copy> copies) {
    while (copies.hasNext()) {
      SetAside.Copy copy = copies.next();
      Optional<Transaction> body = setAside.read(copy);
      if (body.isPresent()) {
        var _ =
            node.importer()
                .store(body.get(), copy.sender(), copy.at())
                .whenComplete((result, _) ->
                    onDisk(() -> {
                      if (result != null && result.stored() > 0) {
                        setAside.remove(copy.id());
                      }
                      retryNext(copies);
                    }));
        return;
      }
    }
    synchronized (this) {
      isRetrying = false;
    }
  }

  /** The bytes that wait in memory. Takes no lock. */
  public long waitingBytes() {
    return bytes;
  }

  public synchronized ValidationFacts facts() {
    Instant now = node.clock().instant();
    return new ValidationFacts(
        entries.size(),
        accepted,
        rejected,
        presence.absence(now),
        setAside.count(),
        invalid.senders(now));
  }
}
