package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.Topics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes the core's work for leaves and hints to the topics, which open after the core.
 * Thread-safe.
 */
public final class LeafService {

  private final HistoryFile file;
  private final Consumer<Input> sink;
  private volatile Optional<Topics> topics = Optional.empty();
  private volatile BooleanSupplier areRightsInDoubt = () -> false;
  private Map<PeerId, Long> cursors;

  public LeafService(HistoryFile file, Consumer<Input> sink) {
    this.file = file;
    this.sink = sink;
    this.cursors = file.leafCursors();
  }

  /**
   * Begins to serve leaves. The topics must not have started, or they would release what leaves
   * have yet to read.
   *
   * @param rights looks a key up in the member list; empty unless it is a leaf's
   */
  public synchronized void connect(Topics opened, Function<PeerId, Optional<LeafRights>> rights) {
    opened.leaves().connect(rights, leaf -> sink.accept(new Input.IndexedForLeaf(leaf)));
    opened.watchPriority(grown -> sink.accept(new Input.PriorityIndexed(grown)));
    opened.leaves().connectFloods(sink::accept);
    opened.leaves().setCursors(cursors);
    opened.leaves().connectSlowPeriods(file::slowPeriods);
    opened.leaves().evidence().connect(file.leafProgress(), file::saveLeafProgress);
    topics = Optional.of(opened);
  }

  /**
   * Gives leaves nothing to read while a condition holds, which must not block. They ask again, and
   * their own messages are still taken.
   */
  public void withholdWhile(BooleanSupplier areRightsInDoubt) {
    this.areRightsInDoubt = areRightsInDoubt;
  }

  private Optional<Topics> topicsFor(boolean isReadOfLeaf) {
    return topics.filter(_ -> !isReadOfLeaf || !areRightsInDoubt.getAsBoolean());
  }

  synchronized void setCursors(Map<PeerId, Long> positions) {
    cursors = positions;
    topics.ifPresent(it -> it.leaves().setCursors(positions));
  }

  /** Passes on bodies from the log. A leaf also gets those that only the index still has. */
  void onLoaded(Input.LogBodiesLoaded loaded) {
    var _ =
        topics
            .map(it -> it.withCopies(loaded))
            .orElseGet(() -> CompletableFuture.completedFuture(loaded))
            .thenAccept(sink);
  }

  void listHints(Effect.ListHints request) {
    OptionalLong cursor =
        request
            .read()
            .map(read -> file.resolve(new LogPosition(read.query().run(), read.after())))
            .orElse(OptionalLong.empty());
    var _ =
        topicsFor(request.isForLeaf())
            .map(it -> it.listHints(request, cursor))
            .orElseGet(() -> CompletableFuture.completedFuture(request.refusal()))
            .thenAccept(sink);
  }

  void findOrigins(Effect.FindOrigins request) {
    var _ =
        topics
            .map(it -> it.findOrigins(request))
            .orElseGet(() -> CompletableFuture.completedFuture(request.refusal()))
            .thenAccept(sink);
  }

  void findEnds(Effect.FindEnds request) {
    var _ =
        topics
            .map(it -> it.findEnds(request))
            .orElseGet(() -> CompletableFuture.completedFuture(request.refusal()))
            .thenAccept(sink);
  }

  void handle(Effect.OfLeafIndex request) {
    var _ =
        topicsFor(!(request instanceof Effect.CompareStrands))
            .map(it -> it.answer(request))
            .orElseGet(() -> CompletableFuture.completedFuture(request.refusal()))
            .thenAccept(sink);
  }
}
