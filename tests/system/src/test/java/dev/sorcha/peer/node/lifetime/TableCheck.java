package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableId;
import dev.sorcha.peer.values.ValueRule;
import dev.sorcha.peer.values.Values;
import dev.sorcha.peer.values.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the {@link Tables} of a life. It derives the values of each version from the requests of
 * the test, and takes only the version and its base from the message that a node has signed.
 */
final class TableCheck {

  /** A worker applies what the index has within this time. */
  private static final Duration APPLY_TIME = Duration.ofSeconds(3);

  /** What a life has reached. */
  enum Event {
    REPLACE,
    CHANGE,
    REPEAT,
    UNPUBLISHED,
    PAUSED,
    INCOMPLETE,
    COMPLETE_AT_A_LEAF,
    COMPLETE_FROM_A_LEAF
  }

  /**
   * A write of the test.
   *
   * @param application a name of its own, by which its message is recognised
   */
  record Request(String application, boolean replaces, Map<String, Optional<String>> entries) {
    Map<String, String> appliedTo(Map<String, String> before) {
      Map<String, String> after = new TreeMap<>(replaces ? Map.of() : before);
      entries.forEach((key, value) -> after.compute(key, (_, _) -> value.orElse(null)));
      return after;
    }
  }

  private record Signed(SignedEnvelope envelope, PeerId key, long version, boolean isChange) {}

  private record Version(PeerId key, long number) {}

  /** The record of one node's table, and of the faults that concern its file. */
  private static final class Own {
    /** A version has several values only if a failed write had it before. */
    final Map<Long, List<Map<String, String>>> valuesByVersion = new HashMap<>();

    final List<Signed> signed = new ArrayList<>();

    /** The keys that have ever signed a {@code replace}, and those that may be owners now. */
    final Set<PeerId> everReplaced = new HashSet<>();

    final Set<PeerId> mayOwn = new HashSet<>();

    /** The last acknowledged write and {@code replace}, unless a fault may have undone them. */
    @Nullable Version acknowledged;

    @Nullable Version claim;
    boolean hasReturnedToBackup;

    /** Damage can show at any later time. */
    boolean isFileDamaged;

    boolean isOtherFileDamaged;
    boolean isLogDamaged;

    List<Map<String, String>> valuesAt(long version) {
      return valuesByVersion.getOrDefault(version, List.of());
    }
  }

  /** What one process has last shown. */
  private static final class View {
    final Values values;
    final Map<Node, Table> tables = new HashMap<>();

    /** When a change under an origin's new key last replaced its table. */
    final Map<Node, Long> replacedAt = new HashMap<>();

    long changeCount = -1;

    View(Values values) {
      this.values = values;
    }
  }

  final Map<Event, Integer> counts = new EnumMap<>(Event.class);
  private final World world;
  private final Map<String, Request> requests = new HashMap<>();
  private final Map<Node, Own> owns = new HashMap<>();
  private final Map<NodeRun, View> views = new HashMap<>();

  TableCheck(World world) {
    this.world = world;
  }

  private Own ownOf(Node node) {
    return owns.computeIfAbsent(node, _ -> new Own());
  }

  private void countIf(boolean hasHappened, Event event) {
    if (hasHappened) {
      counts.merge(event, 1, Integer::sum);
    }
  }

  Request onRequested(boolean replaces, Map<String, Optional<String>> entries) {
    var request = new Request("write" + requests.size(), replaces, entries);
    requests.put(request.application(), request);
    return request;
  }

  /** A node has signed a snapshot or a change, which it may yet fail to store. */
  void onSigned(SignedEnvelope envelope, PeerId key, MessageBatch batch) {
    Own own = ownOf(envelope.origin());
    MessageMarks marks = batch.messages().getFirst().marks();
    Request request = requests.get(batch.application());
    Event kind = request == null ? Event.REPEAT : request.replaces() ? Event.REPLACE : Event.CHANGE;
    countIf(true, kind);
    world.transcript.note(
        "%s is a %s to version %d from %d",
        envelope, kind, marks.tableVersion(), marks.tableBase());
    Node origin = envelope.origin();
    long basis = kind == Event.REPEAT ? marks.tableVersion() : marks.tableBase();
    Optional<Table> ofFormerKey =
        origin.running().flatMap(run -> shown(run, origin)).filter(it -> !it.signer().equals(key));
    if (kind == Event.REPLACE) {
      own.everReplaced.add(key);
      own.mayOwn.add(key);
    } else if (kind == Event.REPEAT && ofFormerKey.filter(it -> mayOwn(origin, it)).isPresent()) {
      own.valuesByVersion
          .computeIfAbsent(marks.tableVersion(), _ -> new ArrayList<>())
          .addAll(List.copyOf(own.valuesAt(ofFormerKey.get().version())));
      own.everReplaced.add(key);
      own.mayOwn.add(key);
    } else if (mayResume(origin, key, basis)) {
      own.mayOwn.add(key);
    } else if (!own.mayOwn.contains(key)) {
      world.transcript.violated(
          Promise.ONLY_OWNERS_PUBLISH,
          "%s signs a %s although it may have lost newer values",
          origin,
          kind);
    }
    own.signed.add(new Signed(envelope, key, marks.tableVersion(), kind == Event.CHANGE));
    if (request != null) {
      List<Map<String, String>> bases =
          request.replaces() ? List.of(Map.of()) : List.copyOf(own.valuesAt(marks.tableBase()));
      own.valuesByVersion
          .computeIfAbsent(marks.tableVersion(), _ -> new ArrayList<>())
          .addAll(bases.stream().map(request::appliedTo).toList());
    }
  }

  /** A table resumes without a message, so the first one may be signed by the next key. */
  private boolean mayOwn(Node origin, Table table) {
    return ownOf(origin).mayOwn.contains(table.signer())
        || mayResume(origin, table.signer(), table.version());
  }

  /** Only a member list says who could have a newer version, and none of those may have one. */
  private boolean mayResume(Node origin, PeerId key, long version) {
    return origin.member.isPresent()
        && ownOf(origin).everReplaced.contains(key)
        && ownOf(origin).signed.stream()
            .filter(it -> it.key().equals(key) && it.version() > version)
            .noneMatch(it ->
                world.nodes.stream()
                    .anyMatch(
                        node -> node != origin && node.history.hasStanding(it.envelope().tracked)));
  }

  void onAnswered(NodeRun run, Request request, Write.Result result) {
    Own own = ownOf(run.node);
    switch (result) {
      case Write.Done done -> {
        if (own.valuesAt(done.version()).stream()
            .noneMatch(it -> request.appliedTo(it).equals(it))) {
          world.transcript.violated(
              Promise.WRITTEN_VALUES_STAY, "%s calls %s %s", run.node, request, done);
        }
        own.acknowledged = new Version(keyOf(run), done.version());
        own.claim = request.replaces() ? own.acknowledged : own.claim;
      }
      case Write.NotOwner(boolean isPaused) -> countIf(isPaused, Event.PAUSED);
      case Write.Unpublished _ -> countIf(true, Event.UNPUBLISHED);
      case Write.TooLarge _, Write.WrongVersion _ ->
          world.transcript.violated(Promise.NODES_WORK, "%s answers %s", run.node, result);
    }
  }

  private static PeerId keyOf(NodeRun run) {
    return run.topics.context().signer().id();
  }

  /**
   * @param isRestore false for a rollback, after which the node may be an owner as it was then
   */
  void onReturnedToBackup(Node node, boolean isRestore) {
    Own own = ownOf(node);
    own.hasReturnedToBackup = true;
    own.acknowledged = null;
    own.claim = null;
    own.mayOwn.clear();
    if (!isRestore) {
      own.mayOwn.addAll(own.everReplaced);
    }
  }

  /** A node takes the loss of another database or of a mark for a restore. */
  void onDatabaseDamaged(Node node, boolean isOfTables) {
    ownOf(node).isFileDamaged |= isOfTables;
    ownOf(node).isOtherFileDamaged |= !isOfTables;
    ownOf(node).claim = null;
  }

  void onLogDamaged(Node node) {
    ownOf(node).isLogDamaged = true;
  }

  /** Must be called after each time slice of a node's worker. */
  void observe(NodeRun run, Values values) {
    View view = views.computeIfAbsent(run, _ -> new View(values));
    if (!values.facts().problem().isEmpty()) {
      onFailure(run, values.facts().problem());
    } else if (values.started().isDone()) {
      try {
        if (view.changeCount != values.changeCount()) {
          for (Node origin : world.everyNode) {
            observe(run, view, origin);
          }
          view.changeCount = values.changeCount();
          checkOwn(run, view);
        }
        world.everyNode.forEach(origin -> checkFollows(run, view, origin));
      } catch (StoreException failure) {
        onFailure(run, failure.toString());
      }
    }
  }

  /** The tables are back at their last commit. A damaged log or index can also fail a read. */
  private void onFailure(NodeRun run, String problem) {
    views.remove(run);
    Own own = ownOf(run.node);
    boolean mayFailReads = own.isLogDamaged || own.isOtherFileDamaged;
    if (!own.isFileDamaged && (problem.contains(Tables.FILE) || !mayFailReads)) {
      world.transcript.violated(
          Promise.NODES_WORK, "%s cannot update its tables: %s", run.node, problem);
    }
  }

  private void observe(NodeRun run, View view, Node origin) throws StoreException {
    Optional<Values.Content> read = view.values.read(new TableId(Tables.TOPIC, origin.firstId()));
    Table before = view.tables.remove(origin);
    if (read.isEmpty()) {
      if (before != null && hasIndexedChangeOfANewKey(run.node, origin, before)) {
        view.replacedAt.put(origin, world.simulation.nanos());
      }
      return;
    }
    Table table = read.get().table();
    view.tables.put(origin, table);
    String json = read.get().json().toStringUtf8();
    // A replacement machine has the ID, and so the table, of its predecessor.
    List<Map<String, String>> known =
        world.everyNode.stream()
            .filter(it -> it.firstId().equals(origin.firstId()))
            .flatMap(it -> ownOf(it).valuesAt(table.version()).stream())
            .toList();
    if (table.isComplete() && known.stream().map(TableCheck::jsonOf).noneMatch(json::equals)) {
      world.transcript.violated(
          Promise.COMPLETE_TABLES_ARE_TRUE,
          "%s has %s as version %d of %s, which was %s",
          run.node,
          json,
          table.version(),
          origin,
          known);
    }
    if (before != null
        && before.signer().equals(table.signer())
        && before.version() > table.version()
        && !ownOf(run.node).isFileDamaged) {
      world.transcript.violated(
          Promise.TABLES_FOLLOW_THEIR_MESSAGES,
          "%s goes back from %s to %s",
          run.node,
          before,
          table);
    }
    if (!table.equals(before) && origin != run.node) {
      countIf(!table.isComplete(), Event.INCOMPLETE);
      countIf(table.isComplete() && run.node.isLeaf, Event.COMPLETE_AT_A_LEAF);
      countIf(table.isComplete() && origin.isLeaf, Event.COMPLETE_FROM_A_LEAF);
    }
  }

  /** The old key's values may be a thief's, so they go although no snapshot has come. */
  private boolean hasIndexedChangeOfANewKey(Node node, Node origin, Table table) {
    return ownOf(origin).signed.stream()
        .filter(it -> it.isChange() && !it.key().equals(table.signer()))
        .anyMatch(it -> world.messaging.indexOf(node).hasStanding(it.envelope()));
  }

  private static String jsonOf(Map<String, String> values) {
    return values.entrySet().stream()
        .map(it -> "\"%s\":\"%s\"".formatted(it.getKey(), it.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private void checkOwn(NodeRun run, View view) {
    Own own = ownOf(run.node);
    Table table = view.tables.get(run.node);
    if (own.isFileDamaged) {
      return;
    }
    Version written = own.acknowledged;
    if (written != null
        && (table == null
            || (table.signer().equals(written.key()) && table.version() < written.number()))) {
      world.transcript.violated(
          Promise.WRITTEN_VALUES_STAY,
          "%s has %s after acknowledging version %d",
          run.node,
          String.valueOf(table),
          written.number());
    }
    Version claim = own.claim;
    if (claim != null
        && claim.key().equals(keyOf(run))
        && !isOwner(view, run.node)
        && !own.isLogDamaged
        && forgottenAbove(run.node, claim.number()).findAny().isEmpty()) {
      world.transcript.violated(
          Promise.WRITTEN_VALUES_STAY,
          "%s pauses %s without a cause",
          run.node,
          String.valueOf(table));
    }
  }

  private static boolean isOwner(View view, Node node) {
    Table table = view.tables.get(node);
    return table != null && view.values.roleOf(table) == ValueRule.Role.OWNER;
  }

  /** The stored messages with higher versions that a fault may have taken from their origin. */
  private Stream<Signed> forgottenAbove(Node origin, long version) {
    Own own = ownOf(origin);
    return own.signed.stream()
        .filter(it -> it.version() > version)
        .filter(it -> !world.holdings.copies(it.envelope().tracked).isEmpty())
        .filter(it ->
            own.isFileDamaged
                || world.holdings.wasDestroyed(origin, it.envelope().tracked)
                || (own.hasReturnedToBackup
                    && it.envelope().signedAt <= origin.history.restoredAt));
  }

  /** A table is at least as new as each message that its node has indexed and still holds. */
  private void checkFollows(NodeRun run, View view, Node origin) {
    Table table = view.tables.get(origin);
    long due = world.simulation.nanos() - APPLY_TIME.toNanos();
    if (ownOf(run.node).isFileDamaged
        || Math.max(run.startedAt, view.replacedAt.getOrDefault(origin, 0L)) > due) {
      return;
    }
    for (Signed signed : ownOf(origin).signed.reversed()) {
      if (table != null
          && (!table.signer().equals(signed.key()) || table.version() >= signed.version())) {
        return;
      }
      if (world
              .messaging
              .indexOf(run.node)
              .slotOf(signed.envelope())
              .filter(it -> it.isStanding() && run.startedAt < it.indexedAt && it.indexedAt < due)
              .isPresent()
          && world.holdings.copies(run.node, signed.envelope().tracked).stream()
              .allMatch(Holdings.Copy::isHeld)
          && run.topics.originOf(signed.key()).validity().current() != KeyStatus.RETIRED) {
        if (table == null && signed.isChange() && reportsOnlyChanges(view, origin == run.node)) {
          countIf(true, Event.INCOMPLETE);
          return;
        }
        world.transcript.violated(
            Promise.TABLES_FOLLOW_THEIR_MESSAGES,
            "%s has %s although it has indexed %s",
            run.node,
            String.valueOf(table),
            signed.envelope());
      }
    }
  }

  /** Without its first snapshot a table stays unknown, and a finding must say so. */
  private static boolean reportsOnlyChanges(View view, boolean isOwn) {
    Values.Facts facts = view.values.facts();
    return isOwn ? facts.paused().contains(Tables.TOPIC) : facts.survey().incomplete().count() > 0;
  }

  /** The version that an operator could find on some node. */
  long highestVersionOf(Node origin) {
    return ownOf(origin).signed.stream()
        .filter(it -> !world.holdings.copies(it.envelope().tracked).isEmpty())
        .mapToLong(Signed::version)
        .max()
        .orElse(0);
  }

  /** Whether a node is no owner, or has forgotten a version that its readers may have. */
  boolean needsReplace(NodeRun run) {
    View view = views.get(run);
    Table table = view == null ? null : view.tables.get(run.node);
    return view != null
        && (table == null
            || !isOwner(view, run.node)
            || forgottenAbove(run.node, table.version())
                .anyMatch(it -> run.node.member.isEmpty() || it.key().equals(table.signer())));
  }

  /** Describes a table that differs from the one of its running origin. */
  Optional<String> unsettled() {
    for (NodeRun origin : world.running()) {
      Optional<Table> newest = shown(origin, origin.node);
      for (NodeRun reader : world.running()) {
        Optional<Table> copy = shown(reader, origin.node);
        if (copy.filter(Table::isComplete).isEmpty()
            || !copy.map(Table::etag).equals(newest.map(Table::etag))) {
          return Optional.of(
              "%s has %s, but %s has %s".formatted(reader.node, copy, origin.node, newest));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Table> shown(NodeRun run, Node origin) {
    return Optional.ofNullable(views.get(run)).map(it -> it.tables.get(origin));
  }
}
