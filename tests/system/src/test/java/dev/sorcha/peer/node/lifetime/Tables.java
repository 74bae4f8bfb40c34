package dev.sorcha.peer.node.lifetime;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.reading.TableMessages;
import dev.sorcha.peer.base.worker.SteppedWorker;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.topics.envelope.Payload;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.values.Entry;
import dev.sorcha.peer.values.MessageSource;
import dev.sorcha.peer.values.TableMessage;
import dev.sorcha.peer.values.Values;
import dev.sorcha.peer.values.Write;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the real {@link Values} on every node, each of which writes a table of its own. It draws
 * from a separate random stream, and does nothing in a life without tables. {@link TableCheck}
 * judges it.
 */
final class Tables {

  /** A break of one promise about tables. */
  enum Bug {
    NONE,
    /** A reader takes the version of a change, but not its values. */
    CHANGES_ARE_EMPTY,
    /** A reader ignores the changes of others, and so depends on the repeats. */
    CHANGES_ARE_IGNORED,
    /** A node starts without its file, and does not replay its own messages. */
    FORGETS_ITS_TABLE,
    /** The judge takes a rollback for a restore, which the node therefore seems to overlook. */
    OVERLOOKS_A_RESTORE,
    NEVER_REPEATS
  }

  /** Leaves may publish and receive it. */
  static final String TOPIC = "stock.prices";

  static final String FILE = "values.db";
  static final Duration REPEAT = Duration.ofSeconds(30);

  private static final int TICKS_PER_WRITE = 8;
  private static final int KEYS = 8;

  /** In this time, each owner repeats its table twice, and a hub asks about a hole twice. */
  private static final Duration SETTLE_TIME = Duration.ofMinutes(2);

  private record Service(Values values, SteppedWorker worker) {}

  private record Open(TableCheck.Request request, CompletableFuture<Write.Result> result) {}

  private final World world;
  final TableCheck check;
  private final Map<NodeRun, Service> services = new LinkedHashMap<>();
  private final Map<NodeRun, Open> open = new HashMap<>();
  private final Set<NodeRun> stopping = new HashSet<>();

  /** The last request of each node, if it has failed. */
  private final Map<Node, TableCheck.Request> failed = new HashMap<>();

  private SplittableRandom random = new SplittableRandom(0);
  private Bug bug = Bug.NONE;
  private boolean isOn;
  private boolean isSuspended;
  private int values;

  Tables(World world) {
    this.world = world;
    this.check = new TableCheck(world);
  }

  /** This holds for none of the seeds from which {@link LifetimeTest} has its fixed lives. */
  static boolean areDrawnBy(long seed) {
    return Math.floorMod(seed, 5) == 0;
  }

  /** Must precede the start of the first node. */
  void turnOn(long seed, Bug planted) {
    isOn = true;
    bug = planted;
    random = new SplittableRandom(Long.reverse(seed));
  }

  void onStarting(NodeRun run) {
    if (!isOn) {
      return;
    }
    if (bug == Bug.FORGETS_ITS_TABLE) {
      try {
        Database.delete(run.node.disk.folder.resolve(FILE));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    Optional<Duration> repeat = Optional.of(REPEAT).filter(_ -> bug != Bug.NEVER_REPEATS);
    var service =
        new Service(
            new Values(run.topics, sourceOf(run), TopicFilter.parse("stock.*"), () -> repeat),
            new SteppedWorker());
    services.put(run, service);
    service.values().start(service.worker());
    if (!isSuspended) {
      schedule(run, service);
    }
  }

  private MessageSource sourceOf(NodeRun run) {
    MessageSource real = new TableMessages(run.backend, run.topics);
    return (entry, handler) ->
        real.forEach(
            entry,
            it -> {
              boolean isOwn = it.table().origin().equals(run.node.firstId());
              boolean isForeignChange = !isOwn && it.marks().tableBase() != 0;
              if (bug == Bug.CHANGES_ARE_EMPTY && isForeignChange) {
                handler.handle(emptied(it));
              } else if (!(bug == Bug.CHANGES_ARE_IGNORED && isForeignChange)
                  && !(bug == Bug.FORGETS_ITS_TABLE && isOwn)) {
                handler.handle(it);
              }
            });
  }

  private static TableMessage emptied(TableMessage it) {
    Payload empty = Payload.of(ByteString.copyFromUtf8("{}"));
    return new TableMessage(
        it.table(),
        it.signer(),
        it.generation(),
        it.isRetired(),
        it.marks(),
        it.time(),
        it.headers(),
        empty);
  }

  private void schedule(NodeRun run, Service service) {
    world.simulation.add(
        service.worker(), Duration.ofMillis(5), () -> afterSlice(run, service.values()));
  }

  private void afterSlice(NodeRun run, Values of) {
    if (!run.isAlive()) {
      return;
    }
    Open last = open.get(run);
    if (last != null && last.result().isDone()) {
      open.remove(run);
      Write.Result result = last.result().resultNow();
      check.onAnswered(run, last.request(), result);
      if (result instanceof Write.Done) {
        failed.remove(run.node);
      }
    }
    if (!stopping.contains(run)) {
      check.observe(run, of);
    }
  }

  /** Asks the worker for its last time slice. */
  void onStopping(NodeRun run) {
    stopping.add(run);
    Optional.ofNullable(services.get(run)).ifPresent(it -> it.values().close());
  }

  void onDied(NodeRun run) {
    Optional.ofNullable(services.get(run)).ifPresent(it -> world.simulation.remove(it.worker()));
  }

  /** Closes the file of a dead process. */
  void bury(NodeRun run) {
    onStopping(run);
    Optional.ofNullable(services.remove(run))
        .ifPresent(it -> {
          var _ = it.worker().step();
        });
    open.remove(run);
    stopping.remove(run);
  }

  void onRolledBack(Node node) {
    check.onReturnedToBackup(node, bug == Bug.OVERLOOKS_A_RESTORE);
  }

  /** One step of a drawn life. */
  void tick(boolean mayWrite) {
    if (!isOn) {
      return;
    }
    if (isSuspended) {
      isSuspended = false;
      world.running().forEach(run -> schedule(run, serviceOf(run)));
    }
    for (NodeRun run : world.running()) {
      if (!mayWrite || random.nextInt(TICKS_PER_WRITE) > 0) {
        continue;
      }
      TableCheck.Request last = failed.get(run.node);
      if (last != null && random.nextBoolean()) {
        write(run, last.replaces(), last.entries(), 0);
      } else if (random.nextInt(last == null ? 8 : 2) == 0) {
        replace(run, random.nextBoolean() ? check.highestVersionOf(run.node) : 0);
      } else {
        change(run);
      }
    }
  }

  void replace(NodeRun run, long knownVersion) {
    write(run, true, drawEntries(random.nextInt(KEYS), false), knownVersion);
  }

  void change(NodeRun run) {
    write(run, false, drawEntries(random.nextInt(1, 4), true), 0);
  }

  /** The first entry always has a new value. */
  private Map<String, Optional<String>> drawEntries(int count, boolean deletes) {
    Map<String, Optional<String>> entries = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      boolean isDeletion = deletes && i > 0 && random.nextBoolean();
      entries.putIfAbsent(
          "k" + random.nextInt(KEYS), Optional.of("v" + values++).filter(_ -> !isDeletion));
    }
    return entries;
  }

  /** A caller gives its last write up, which may still be published. */
  private void write(
      NodeRun run, boolean replaces, Map<String, Optional<String>> entries, long knownVersion) {
    Optional.ofNullable(open.get(run)).ifPresent(it -> it.result().cancel(false));
    TableCheck.Request request = check.onRequested(replaces, entries);
    List<Entry> list =
        entries.entrySet().stream()
            .map(it -> Entry.of(it.getKey(), it.getValue().map(ByteString::copyFromUtf8)))
            .toList();
    var write = new Write(TOPIC, replaces, list, knownVersion, false, request.application());
    failed.put(run.node, request);
    open.put(run, new Open(request, serviceOf(run).values().write(write)));
  }

  Values valuesOf(Node node) {
    return serviceOf(node.running().orElseThrow()).values();
  }

  private Service serviceOf(NodeRun run) {
    return Objects.requireNonNull(services.get(run));
  }

  /**
   * Lets operators resume the tables that need it, and checks that repeats bring every node the
   * newest ones. The workers then rest until the next tick, because other audits need silence.
   */
  void audit() {
    if (!isOn || isSuspended) {
      return;
    }
    Optional<String> unsettled = Optional.empty();
    for (int second = 0; second < SETTLE_TIME.toSeconds(); second++) {
      for (NodeRun run : world.running()) {
        if (!open.containsKey(run) && check.needsReplace(run)) {
          replace(run, check.highestVersionOf(run.node));
        }
      }
      world.simulation.run(Duration.ofSeconds(1));
      unsettled = check.unsettled();
      if (unsettled.isEmpty() && open.isEmpty()) {
        break;
      }
    }
    unsettled.ifPresent(it -> world.transcript.violated(Promise.TABLES_SETTLE, "%s", it));
    if (!open.isEmpty()) {
      world.transcript.violated(Promise.TABLES_SETTLE, "a write gets no response");
    }
    world.transcript.note("tables: %s", check.counts);
    isSuspended = true;
    services.values().forEach(it -> world.simulation.remove(it.worker()));
  }
}
