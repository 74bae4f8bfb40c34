package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Decides when live traffic and other logs wait for a backlog. */
public final class BacklogPriority {

  private final HistoryState state;
  private final Map<PeerId, LogSource> sources;
  private Optional<LogSource> awaited = Optional.empty();

  BacklogPriority(HistoryState state, Map<PeerId, LogSource> sources) {
    this.state = state;
    this.sources = sources;
  }

  /** Whether everything else from peers waits for a backlog. */
  public boolean isActive() {
    return awaited.isPresent();
  }

  boolean holdsBack(LogSource source) {
    return awaited.isPresent() && awaited.get() != source;
  }

  /** Whether this node can find in a peer's log what it does not take from that peer now. */
  public boolean canReadLater(PeerId peer) {
    LogSource source = sources.get(peer);
    return source != null && source.isLinked();
  }

  /**
   * Counts stored transactions.
   *
   * @param recent those that were new to the network
   */
  public void onStored(long recent, long old, Instant now) {
    long capacity = state.memory().capacity();
    state.searches().onStored(recent + old, capacity);
    state.backlogs().onOvertaken(recent, capacity, log -> mayBeAwaited(log, now));
  }

  /** Begins or ends the wait. A read that itself waits for gossip must not hold gossip back. */
  void update(Instant now) {
    boolean wasActive = isActive();
    awaited =
        state.backlogs().crowded(state.memory().capacity()).stream()
            .filter(log -> mayBeAwaited(log, now))
            .flatMap(log -> Optional.ofNullable(sources.get(log)).stream())
            .filter(source -> !source.current().needsGossip())
            .findFirst();
    if (wasActive && !isActive()) {
      sources.values().stream().filter(LogSource::isLinked).forEach(it -> it.plan(now, 0));
    }
  }

  /**
   * An outsider must not cut this node off from other neighbours by inventing an endless backlog.
   */
  private boolean mayBeAwaited(PeerId log, Instant now) {
    LogSource source = sources.get(log);
    return source != null
        && source.read().filter(read -> read.isUnderWay() && !read.isStalled(now)).isPresent()
        && (source.isMember()
            || sources.values().stream().noneMatch(it -> it != source && it.isLinked()));
  }
}
