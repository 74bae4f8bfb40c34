package dev.sorcha.peer.core.refill;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Asks the leaf that published an envelope for its bytes, when they are damaged here and no member
 * has supplied them. The store asks again, so this class may drop any request.
 *
 * <p>Invariants: a leaf hears only of its own envelopes. Each has its own queue and at most one
 * open request, so it can delay nobody else's repair. The index has at most one look-up.
 */
public final class LeafRepairs {

  /** Two of the store's batches. */
  private static final int MAX_WANTED = 2_048;

  /** The index delivers nothing during a look-up. A guess. */
  private static final int MAX_PER_LOOKUP = 256;

  /** About 6 MiB of memory. Further envelopes are asked for in each of the store's rounds. */
  private static final int MAX_ANSWERED = 65_536;

  /** How often a request that was answered in vain is repeated on one link. A guess. */
  private static final Duration RETRY_INTERVAL = Duration.ofHours(1);

  /** The time for an answer, in addition to that of its bytes on the slowest line. A guess. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** How long an overdue answer may wait behind the other frames of a busy line. A guess. */
  private static final Duration MAX_DELAY = Duration.ofHours(2);

  private record Request(TxId id, Instant dueAt) {}

  /** What lasts as long as one link of a leaf. */
  private static final class Source {
    final Router.Route route;
    final RepairQueue queue = new RepairQueue();
    Optional<Request> open = Optional.empty();

    Source(Router.Route route) {
      this.route = route;
    }
  }

  private final Router router;
  private final LineActivity line;
  private final Function<PeerId, List<PeerId>> keysOfLeaf;
  private final Map<PeerId, Source> sources = new LinkedHashMap<>();

  /** The transactions whose origins have yet to be looked up. */
  private final Set<TxId> wanted = new LinkedHashSet<>();

  /** What is still damaged although its leaf has answered. That leaf's line may be metered. */
  private final Map<TxId, PeerId> answered = new LinkedHashMap<>();

  private Instant retryAt = Instant.MIN;
  private boolean isLookingUp;

  /**
   * @param keysOfLeaf gives all keys of the leaf with an origin, and none for other origins
   */
  public LeafRepairs(Router router, LineActivity line, Function<PeerId, List<PeerId>> keysOfLeaf) {
    this.router = router;
    this.line = line;
    this.keysOfLeaf = keysOfLeaf;
  }

  /** Sets the leaves that may be asked, and returns whether one of them has a new link. */
  public boolean setSources(List<PeerId> leaves) {
    if (leaves.isEmpty() && sources.isEmpty()) {
      return false;
    }
    Set<PeerId> linked = new LinkedHashSet<>(leaves);
    if (sources
        .entrySet()
        .removeIf(it ->
            !linked.contains(it.getKey())
                || !it.getValue().route.equals(router.route(it.getKey())))) {
      answered.values().retainAll(sources.keySet());
    }
    int earlier = sources.size();
    leaves.forEach(leaf -> sources.computeIfAbsent(leaf, _ -> new Source(router.route(leaf))));
    return sources.size() > earlier;
  }

  /** No member has supplied a damaged transaction. */
  public void onWanted(TxId id) {
    if (!sources.isEmpty() && !answered.containsKey(id) && wanted.size() < MAX_WANTED) {
      wanted.add(id);
    }
  }

  public void onOriginsFound(Input.OriginsFound found, Instant now) {
    isLookingUp = false;
    for (Input.OriginsFound.Entry entry : found.entries()) {
      if (wanted.contains(entry.what().id())) {
        keysOfLeaf.apply(entry.origin()).stream()
            .flatMap(key -> Optional.ofNullable(sources.get(key)).stream())
            .findFirst()
            .ifPresent(source -> source.queue.onWanted(List.of(entry.what()), now));
      }
    }
    found.asked().forEach(wanted::remove);
  }

  /** The store has the bytes again. */
  public void onRepaired(TxId id) {
    wanted.remove(id);
    answered.remove(id);
    sources.values().forEach(source -> source.queue.onRepaired(id));
  }

  /** Bodies that could not be saved are worth another request once the disk works. */
  public void onStorageChanged(boolean canStore) {
    if (canStore) {
      answered.clear();
    }
  }

  /** Begins the look-up and the requests that are due. */
  public void onBatchEnded(Instant now, Effects out) {
    if (now.isAfter(retryAt)) {
      retryAt = now.plus(RETRY_INTERVAL);
      answered.clear();
    }
    if (!isLookingUp && !wanted.isEmpty()) {
      isLookingUp = true;
      out.history(new Effect.FindOrigins(wanted.stream().limit(MAX_PER_LOOKUP).toList()));
    }
    // A leaf serves no chunks, so large bodies are dropped.
    sources.forEach((leaf, source) ->
        source.queue.drain(now, what -> ask(leaf, source, what, now, out), _ -> true));
  }

  /** Returns false if the request must wait for an earlier one. */
  private boolean ask(PeerId leaf, Source source, Announcement what, Instant now, Effects out) {
    if (source.open.filter(it -> isAwaited(leaf, it, now)).isPresent()) {
      return false;
    }
    if (!answered.containsKey(what.id())) {
      Instant dueAt = now.plus(TIMEOUT).plus(LineActivity.slowestTime(what.sizeBytes()));
      source.open = Optional.of(new Request(what.id(), dueAt));
      out.send(leaf, new Frame.Get(List.of(what.id())));
    }
    return true;
  }

  private boolean isAwaited(PeerId leaf, Request request, Instant now) {
    boolean isBusy = line.isSendingSince(leaf, now.minus(LineActivity.LONG_PAUSE));
    return request.dueAt().plus(isBusy ? MAX_DELAY : Duration.ZERO).isAfter(now);
  }

  /**
   * Saves a body that was requested here. Its hash shows that this node has accepted it before, so
   * the leaf's present rights do not matter.
   *
   * @return false if the leaf has answered a request with other bytes
   */
  public boolean onBody(PeerId leaf, Frame.Body body, Effects out) {
    endRequest(leaf, body.claimed());
    boolean isGenuine = body.transaction().id().equals(body.claimed());
    if (isGenuine) {
      out.save(Change.Keep.repair(body.transaction(), leaf));
    }
    return isGenuine;
  }

  public boolean isRequested(PeerId peer, TxId id) {
    Source source = sources.get(peer);
    return source != null && source.open.filter(it -> it.id().equals(id)).isPresent();
  }

  /** A leaf has answered its open request, with or without the body. */
  public void endRequest(PeerId leaf, TxId id) {
    Objects.requireNonNull(sources.get(leaf)).open = Optional.empty();
    if (answered.size() < MAX_ANSWERED) {
      answered.put(id, leaf);
    }
  }
}
