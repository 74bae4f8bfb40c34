package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides when a hub compares strands with its leaves: when a link opens, when it can store again,
 * when it asks about a hole, when it learns of a further right to publish, and when the leaf loses
 * another hub.
 *
 * <p>The leaf's own strands come first. It then names the full members whose messages it has, and
 * the hub compares the strands of each as soon as it has no link to that member. That includes its
 * own, because it may have been rolled back unnoticed. It also compares those of a restored member
 * that asks for {@linkplain #witness witnesses}.
 *
 * <p>Invariants: no leaf waits for another one's answer. Each has at most one task at the index,
 * however often it links again.
 */
public final class LeafComparisons {

  /** The pause between two comparisons on one link. It doubles after each failure. */
  static final Duration MIN_PAUSE = Duration.ofSeconds(5);

  static final Duration MAX_PAUSE = Duration.ofMinutes(10);

  /** What a comparison needs from the rest of the hub. */
  public interface Hub {
    LeafRights rightsOf(PeerId leaf);

    /** Whether an origin is a full member, or was one, whose log this hub cannot read. */
    boolean isUnlinkedFullMember(PeerId origin);

    /** The topics that are recovered first. */
    PriorityTopics priorityOf(PeerId leaf);

    /** Whether bodies that a leaf announced a while ago are still on their way. */
    boolean awaitsBodiesOf(PeerId leaf, Instant now);

    /**
     * Requests envelopes through {@link LeafIntake}, and returns those that it may take.
     *
     * @param hasDamage whether a known envelope may be damaged; otherwise it is stored or pruned
     */
    List<TxId> fetch(
        PeerId leaf, List<Announcement> envelopes, boolean hasDamage, Instant now, Effects out);

    /** How far back the log recognises IDs; empty if it has forgotten none, or cannot tell. */
    Optional<Duration> memoryAge(Instant now);

    OptionalInstant firstStart();

    boolean isFetching(TxId id);

    boolean isStored(TxId id);
  }

  /** A question for the linked members, after which their logs are read. */
  public record MemberQuestion(List<StrandMark> marks, Consumer<Optional<List<Long>>> onEnded) {}

  private static final class Pause {
    OptionalInstant until = OptionalInstant.NONE;
    Duration length = MIN_PAUSE;

    void begin(boolean hasFailed, Instant now) {
      length = hasFailed ? Times.shorter(length.multipliedBy(2), MAX_PAUSE) : MIN_PAUSE;
      until = OptionalInstant.of(now.plus(length));
    }
  }

  private static final class Leaf {
    Optional<LeafComparison> running = Optional.empty();
    boolean isDue = true;
    List<String> granted = List.of();
    final Pause ofOwn = new Pause();
    final Pause ofReceived = new Pause();

    /** The origins that the leaf has last named, and that were not compared since. */
    final LinkedHashSet<PeerId> uncompared = new LinkedHashSet<>();

    boolean offersReceived;

    /** The origins that want a witness, each with its comparison once it has begun. */
    final LinkedHashMap<PeerId, Optional<LeafComparison>> requested = new LinkedHashMap<>();

    /** The latest signed time of an envelope that has waited behind a hole. */
    long askedThrough = Long.MIN_VALUE;

    /** Its value when the running comparison began, which thus covers all earlier messages. */
    long comparingThrough = Long.MIN_VALUE;

    /** The same for the last comparison that was completed. */
    long comparedThrough = Long.MIN_VALUE;

    /** That hub may be lost or restored, and the leaf may have what it had got from there. */
    void onOtherHubGone() {
      isDue = true;
      requested.clear();
    }

    /** The comparisons so far may have missed something, so they settle no hole. */
    void compareAgain() {
      isDue = true;
      comparingThrough = Long.MIN_VALUE;
      comparedThrough = Long.MIN_VALUE;
    }
  }

  private final Hub hub;
  private final LinkedHashMap<PeerId, Leaf> leaves = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, LeafComparison> atIndex = new LinkedHashMap<>();
  private long questions;
  private boolean hasFailedToStore;
  private boolean canStore = true;

  public LeafComparisons(Hub hub) {
    this.hub = hub;
  }

  /** A leaf's hello offers the comparison. May be called repeatedly. */
  public void onLeafUp(PeerId leaf) {
    leaves.putIfAbsent(leaf, new Leaf());
  }

  public void onPeerDown(PeerId peer) {
    leaves.remove(peer);
  }

  /**
   * Returns what a linked leaf has of an origin's strand beyond this hub. The first call requests
   * the comparison, and the result is empty until that has ended.
   */
  public Optional<Witness> witness(PeerId key, PeerId origin, String topic) {
    return Optional.ofNullable(leaves.get(key))
        .filter(leaf -> leaf.offersReceived && hub.rightsOf(key).mayReceive(topic))
        .flatMap(leaf -> leaf.requested.computeIfAbsent(origin, _ -> Optional.empty()))
        .flatMap(comparison -> comparison.witnessFor(topic));
  }

  public void onSaveFailed() {
    hasFailedToStore = true;
  }

  /** Comparisons rest while the hub cannot store, and all are repeated afterwards. */
  public void onStorageChanged(boolean works) {
    canStore = works;
    compareAllAgain();
  }

  public void onStored() {
    if (hasFailedToStore) {
      compareAllAgain();
    }
  }

  private void compareAllAgain() {
    hasFailedToStore = false;
    leaves.values().forEach(Leaf::compareAgain);
  }

  /** The hub asks about a hole. Repeating the question causes no further comparison. */
  public void onHole(PeerId key, StrandMark mark) {
    Leaf leaf = leaves.get(key);
    if (leaf != null && mark.time() > leaf.askedThrough) {
      leaf.askedThrough = mark.time();
      leaf.isDue = true;
    }
  }

  /** Whether a leaf may still fill a hole in its strand, which must then not be given up. */
  public boolean maySupply(PeerId key, StrandMark mark) {
    Leaf leaf = leaves.get(key);
    return leaf != null && mark.time() > leaf.comparedThrough;
  }

  public void onTick(Instant now, Effects out) {
    if (!canStore) {
      return;
    }
    leaves.forEach((key, leaf) -> {
      List<String> granted = hub.rightsOf(key).publish();
      if (!leaf.granted.containsAll(granted)) {
        leaf.compareAgain();
      }
      leaf.granted = granted;
      if (leaf.running.isEmpty()) {
        leaf.running = next(key, leaf, now);
      }
      if (leaf.running.isPresent() && !atIndex.containsKey(key)) {
        advance(key, leaf, leaf.running.get(), now, out);
      }
    });
  }

  private Optional<LeafComparison> next(PeerId key, Leaf leaf, Instant now) {
    if (leaf.isDue && !leaf.ofOwn.until.isAfter(now)) {
      leaf.isDue = false;
      leaf.comparingThrough = leaf.askedThrough;
      return Optional.of(new LeafComparison(key, Optional.empty(), hub, () -> ++questions));
    }
    if (leaf.ofReceived.until.isAfter(now)) {
      return Optional.empty();
    }
    for (var request : leaf.requested.entrySet()) {
      if (request.getValue().filter(it -> it.step() != LeafComparison.Step.FAILED).isEmpty()) {
        var origin = Optional.of(request.getKey());
        var begun = Optional.of(new LeafComparison(key, origin, hub, () -> ++questions));
        leaf.requested.putLast(origin.get(), begun);
        return begun;
      }
    }
    Optional<PeerId> origin =
        leaf.uncompared.stream().filter(hub::isUnlinkedFullMember).findFirst();
    return origin.map(_ -> new LeafComparison(key, origin, hub, () -> ++questions));
  }

  private void advance(PeerId key, Leaf leaf, LeafComparison comparison, Instant now, Effects out) {
    comparison
        .onTick(now, out)
        .ifPresent(task -> {
          atIndex.put(key, comparison);
          out.history(new Effect.CompareStrands(key, key, task));
        });
    boolean hasFailed = comparison.step() == LeafComparison.Step.FAILED;
    if (hasFailed || comparison.step() == LeafComparison.Step.DONE) {
      leaf.running = Optional.empty();
      comparison
          .origin()
          .ifPresentOrElse(
              origin -> onReceivedEnded(leaf, origin, hasFailed, now),
              () -> onOwnEnded(leaf, comparison, hasFailed, now));
    }
  }

  private static void onOwnEnded(Leaf leaf, LeafComparison ended, boolean hasFailed, Instant now) {
    leaf.ofOwn.begin(hasFailed, now);
    if (hasFailed) {
      leaf.isDue = true;
    } else {
      leaf.comparedThrough = leaf.comparingThrough;
      leaf.offersReceived = ended.receivedOrigins().isPresent();
      leaf.uncompared.clear();
      ended.receivedOrigins().ifPresent(leaf.uncompared::addAll);
    }
  }

  /** An origin that keeps failing goes to the back, and so does not shut out the others. */
  private static void onReceivedEnded(Leaf leaf, PeerId origin, boolean hasFailed, Instant now) {
    if (hasFailed) {
      leaf.ofReceived.begin(true, now);
      if (leaf.uncompared.contains(origin)) {
        leaf.uncompared.addLast(origin);
      }
    } else {
      leaf.ofReceived.length = MIN_PAUSE;
      leaf.uncompared.remove(origin);
    }
  }

  /** Without a result, the task is repeated at the next tick. */
  public void onResult(PeerId leaf, Optional<Comparison.Result> result, Instant now, Effects out) {
    LeafComparison asker = atIndex.remove(leaf);
    running(leaf)
        .filter(it -> it == asker)
        .ifPresent(it -> result.ifPresent(found -> it.onResult(found, now, out)));
  }

  public void onAnswer(PeerId leaf, Frame.History.Compared frame, Instant now, Effects out) {
    if (frame.answer() instanceof Comparison.OtherHubGone) {
      Optional.ofNullable(leaves.get(leaf)).ifPresent(Leaf::onOtherHubGone);
    } else {
      running(leaf).ifPresent(it -> it.onAnswer(frame, now, out));
    }
  }

  /** The other member among whose strands this hub has requested an envelope from a leaf. */
  public Optional<PeerId> requestedOrigin(PeerId leaf, TxId id) {
    return running(leaf).filter(it -> it.awaits(id)).flatMap(LeafComparison::origin);
  }

  /** The leaf does not have a body after all, or the hub has declined it. */
  public void onUnobtainable(PeerId leaf, TxId id) {
    running(leaf).ifPresent(it -> it.onUnobtainable(id));
  }

  private Optional<LeafComparison> running(PeerId leaf) {
    return Optional.ofNullable(leaves.get(leaf)).flatMap(it -> it.running);
  }

  /**
   * Combines the comparisons that wait for the members' logs, as far as they fit into one question.
   * Leaves take turns. The previous question must have ended.
   */
  public Optional<MemberQuestion> nextMemberQuestion() {
    List<StrandMark> marks = new ArrayList<>();
    Consumer<Optional<List<Long>>> onEnded = _ -> {};
    for (PeerId key : List.copyOf(leaves.keySet())) {
      Optional<LeafComparison> waiting =
          running(key).filter(it -> it.step() == LeafComparison.Step.READ_LOGS);
      int from = marks.size();
      if (waiting.isPresent() && from + Comparison.MAX_STREAMS <= StrandMark.MAX_PER_QUESTION) {
        marks.addAll(waiting.get().marks());
        int to = marks.size();
        onEnded =
            onEnded.andThen(
                passed -> waiting.get().onLogsRead(passed.map(it -> it.subList(from, to))));
        leaves.putLast(key, leaves.get(key));
      }
    }
    return marks.isEmpty() ? Optional.empty() : Optional.of(new MemberQuestion(marks, onEnded));
  }
}
