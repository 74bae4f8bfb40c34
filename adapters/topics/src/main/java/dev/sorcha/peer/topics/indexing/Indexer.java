package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.loop.IdleThrottle;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.core.health.OriginFacts;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexInvariant;
import dev.sorcha.peer.topics.index.IndexScrub;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.order.OriginStrand;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.ordering.WaitingStrand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread's side of the topic index. It opens the index, gives it turns, serves other threads'
 * requests, and begins again from the last commit after an error.
 */
public final class Indexer implements Worker {
  private static final Logger log = LoggerFactory.getLogger(Indexer.class);

  /** Holes are judged, and the index is pruned and may be saved, at this interval. */
  private static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration SCRUB_INTERVAL = Duration.ofHours(6);
  private static final Duration STALL = Duration.ofMinutes(1);
  private static final int MAX_STALLED = 3;
  private static final int MAX_REQUESTS = 1_024;

  /** Something that another thread wants from the open index. */
  public interface Task<T> {
    T on(IndexRun run) throws StoreException;
  }

  private record Request<T>(Task<T> task, CompletableFuture<T> result) {
    void serve(IndexRun run) throws StoreException {
      result.complete(task.on(run));
    }
  }

  private final IndexRun.Shared shared;
  private final IndexLimits limits;
  private final LongSupplier nanos;
  private final IdleThrottle throttle;
  private final BlockingQueue<Request<?>> requests = new LinkedBlockingQueue<>(MAX_REQUESTS);
  private final CompletableFuture<Void> opened = new CompletableFuture<>();
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();

  private @Nullable IndexRun run;

  /** The strands of the run, once it has caught up. */
  private volatile @Nullable StrandTable strands;

  private IndexScrub scrub = new IndexScrub();
  private long scrubAt;
  private long tickedAt;
  private List<WaitingStrand> stalled = List.of();
  private String damage = "";
  private String problem = "";
  private volatile TopicStatus status = new TopicStatus(0, 0, List.of(), 0, 0, false, "", "");
  private volatile OriginFacts origins = OriginFacts.NONE;
  private volatile boolean isStopping;

  /** The end of the log at the last failure, until the index is saved that far. */
  private OptionalLong failedAt = OptionalLong.empty();

  private boolean canIndex = true;

  public Indexer(IndexRun.Shared shared, IndexLimits limits) {
    this.shared = shared;
    this.limits = limits;
    this.nanos = shared.context().nanos();
    this.tickedAt = nanos.getAsLong();
    this.scrubAt = tickedAt;
    TransactionStore store = shared.context().store();
    this.throttle =
        new IdleThrottle(
            this::isIdle, () -> store.subscribers().editCount() + store.firstSequence(), nanos);
  }

  /** Whether a tick would find nothing to judge, save or scrub. */
  private boolean isIdle() {
    return shared.context().neighbours().isIdle()
        && status.waiting() == 0
        && !status.isRebuilding()
        && failedAt.isEmpty()
        && !shared.file().hasChanges()
        && run != null
        && run.isSavedThrough(shared.context().store().lastSequence())
        && tickedAt - scrubAt < 0;
  }

  @Override
  public long turn() {
    try {
      if (isStopping) {
        return run == null || run.finish() ? end() : TICK.toNanos();
      }
      boolean hasMore = work(run == null || shared.file().hasFailed() ? open() : run);
      return hasMore ? 0 : Math.max(0, tickedAt + TICK.toNanos() - nanos.getAsLong());
    } catch (StoreException | IOException | RuntimeException failure) {
      return isStopping ? end() : onFailure(failure);
    } finally {
      updateStatus();
      reportIndexing();
    }
  }

  private IndexRun open() throws StoreException, IOException {
    run = null;
    strands = null;
    damage = shared.file().isDamaged() ? shared.file().damage() : damage;
    shared.file().abandon();
    run = new IndexRun(shared, limits, opened.isDone());
    scrub = new IndexScrub();
    updateStatus();
    opened.complete(null);
    return run;
  }

  private boolean work(IndexRun current) throws StoreException {
    long now = nanos.getAsLong();
    long elapsed = now - tickedAt;
    boolean isDue = elapsed >= TICK.toNanos();
    tickedAt = isDue ? now : tickedAt;
    boolean isTick = isDue && throttle.admitRound();
    if (isTick) {
      current.onTick(TimeUnit.NANOSECONDS.toMillis(elapsed));
    }
    // A request stays in the queue until it is served, so that a failure reaches it.
    for (int left = requests.size(); left > 0; left--) {
      requests.element().serve(current);
      requests.remove();
    }
    if (isTick && failedAt.isPresent()) {
      // Only a save shows that the failure is over.
      shared.index().requestSave();
    }
    boolean hasMore = current.work(isTick);
    if (current.hasCaughtUp()) {
      strands = current.tables.strands();
      caughtUp.complete(null);
    }
    if (isTick) {
      stalled =
          current.judge.longest(new MessageSelection(TopicFilter.ALL, false), MAX_STALLED).stream()
              .filter(strand -> strand.stalledFor().compareTo(STALL) >= 0)
              .toList();
      origins = new OriginSurvey(shared.context(), current.tables, limits).take();
      if (now - scrubAt >= 0 && !scrub.step(shared.file())) {
        scrubAt = now + SCRUB_INTERVAL.toNanos();
      }
    }
    problem = shared.file().hasChanges() ? problem : "";
    if (failedAt.isPresent() && problem.isEmpty() && current.isSavedThrough(failedAt.getAsLong())) {
      failedAt = OptionalLong.empty();
    }
    return hasMore;
  }

  private long onFailure(Exception failure) {
    if (failure instanceof RuntimeException) {
      // It may have left a change half done.
      shared.file().abandon();
    }
    if (problem.isEmpty()) {
      log.error("cannot index topics; the node retries: check the disk", failure);
    }
    problem = Errors.messageOf(failure);
    failedAt = OptionalLong.of(shared.context().store().lastSequence());
    failRequests(failure);
    return TICK.toNanos();
  }

  private void reportIndexing() {
    boolean works = failedAt.isEmpty() && !status.isRebuilding();
    if (works != canIndex && !isStopping) {
      canIndex = works;
      shared.context().neighbours().reportIndexing(works);
    }
  }

  private void updateStatus() {
    status =
        new TopicStatus(
            run == null ? status.waiting() : run.tables.waiting().envelopes(),
            run == null ? status.waitingStrands() : run.tables.waiting().strands(),
            stalled,
            run == null ? status.strands() : run.tables.strands().size(),
            shared.check().invalid(),
            shared.file().isDamaged() || (run != null && run.isRebuilding()),
            damage,
            problem);
  }

  private long end() {
    shared.file().close();
    failRequests(new StoreException("the node is stopping"));
    return OVER;
  }

  private void failRequests(Exception failure) {
    for (Request<?> next = requests.poll(); next != null; next = requests.poll()) {
      next.result().completeExceptionally(failure);
    }
  }

  /** Runs a task on the indexer's thread. Does not block. */
  public <T> CompletableFuture<T> request(Task<T> task) {
    var request = new Request<>(task, new CompletableFuture<>());
    if (isStopping || !requests.offer(request)) {
      return CompletableFuture.failedFuture(new StoreException("the topic index is busy"));
    }
    shared.wake().run();
    return request.result();
  }

  public void stop() {
    isStopping = true;
    shared.wake().run();
  }

  /** Completes when readers may use the index. */
  public CompletableFuture<Void> opened() {
    return opened;
  }

  /** Completes when the index has all that the log had at the start. */
  public CompletableFuture<Void> caughtUp() {
    return caughtUp;
  }

  /** The last message of this member in a topic. It may read the disk. */
  public OriginStrand.Head ownHead(String topic) throws StoreException {
    StrandTable table = strands;
    if (table == null || shared.file().hasFailed()) {
      throw new StoreException("the topic index is being rebuilt; try again");
    }
    return table.read(new StrandKey(shared.context().ownId(), topic, true), OriginStrand::head);
  }

  /** The origins that stood out at the last tick. */
  public OriginFacts origins() {
    return origins;
  }

  /** Must be called between two turns. After an error, nothing holds until the next one. */
  public List<String> brokenInvariants() throws StoreException {
    List<String> broken = new ArrayList<>();
    if (run != null && !shared.file().hasFailed()) {
      IndexInvariant.brokenIn(shared.file(), run.tables).forEach(it -> broken.add(it.name()));
      if (failedAt.isEmpty() && !isStopping) {
        broken.addAll(run.brokenInvariants());
      }
    }
    return broken;
  }

  public TopicStatus status() {
    return status;
  }
}
