package dev.sorcha.peer.api;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.admin.NodeFacts;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.TrafficTotals;
import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.events.EventFile;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Stands in for the parts of a node outside its core and its store, and records calls to them. */
public final class TestMonitor implements NodeMonitor, ApiCallObserver, AutoCloseable {

  public final List<String> actions = new CopyOnWriteArrayList<>();

  private final Path folder;
  private final AtomicInteger oversized = new AtomicInteger();
  private final Queue<String> observed = new ConcurrentLinkedQueue<>();
  private volatile List<Facts.Backlog> backlogs = List.of();
  private volatile Trail trail = Trail.NOTHING;
  private volatile PeerNames names = PeerNames.NONE;
  private volatile Runnable onHandedOver = () -> {};
  private volatile InstantSource clock = InstantSource.system();
  private @Nullable EventFile events;

  TestMonitor(Path folder) {
    this.folder = folder;
  }

  public void addEvent(String code, String kind, String severity, Map<String, String> fields) {
    events().add(Instant.ofEpochMilli(1_000), code, kind, severity, fields);
  }

  /** Sets the recorded route of all transactions. */
  public void setTrail(Trail trail) {
    this.trail = trail;
  }

  /** Sets an action that a stream's thread runs after each row that it has written. */
  public void onHandedOver(Runnable action) {
    onHandedOver = action;
  }

  /** Stops the clock by which deadlines pass, at this time. */
  public void setLatestTime(Instant time) {
    clock = InstantSource.fixed(time);
  }

  @Override
  public Instant latestTime() {
    return clock.instant();
  }

  public int oversizedSubmissions() {
    return oversized.get();
  }

  /** Returns the calls of the observer so far. */
  public List<String> observed() {
    return List.copyOf(observed);
  }

  @Override
  public String version() {
    return facts().version();
  }

  @Override
  public NodeFacts facts() {
    return ApiSamples.FACTS;
  }

  @Override
  public HealthVerdict health() {
    return new HealthVerdict(List.of());
  }

  public void setNames(PeerNames names) {
    this.names = names;
  }

  @Override
  public PeerNames names() {
    return names;
  }

  @Override
  public Map<PeerId, String> carriers() {
    return Map.of();
  }

  @Override
  public boolean isConfiguredAsBranch() {
    return false;
  }

  @Override
  public boolean prefersStreams() {
    return true;
  }

  @Override
  public String networkName() {
    return "";
  }

  @Override
  public Measured measured() {
    return ApiSamples.MEASURED;
  }

  public void setBacklogs(Facts.Backlog... measured) {
    backlogs = List.of(measured);
  }

  @Override
  public List<Facts.Unread> unread() {
    return List.of();
  }

  @Override
  public List<Facts.Backlog> backlogs() {
    return backlogs;
  }

  @Override
  public TrafficTotals traffic() {
    return new TrafficTotals(2_000, 1_000, 0, 0);
  }

  @Override
  public Map<String, Object> originalMetrics() {
    return Map.of("peer_count", 1);
  }

  @Override
  public Trail trace(TxId id) {
    return trail;
  }

  @Override
  public synchronized EventFile events() {
    if (events == null) {
      events = EventFile.open(folder);
    }
    return events;
  }

  @Override
  public void recordAction(String action, String target) {
    actions.add(action + " " + target);
  }

  @Override
  public void countOversizedSubmission() {
    oversized.incrementAndGet();
  }

  @Override
  public void called(TxId id, String traceparent) {
    observed.add("called " + id.hex() + " " + traceparent);
  }

  @Override
  public void handedOver(TxId id, String subscriber) {
    observed.add("handed over " + id.hex() + " " + subscriber);
    onHandedOver.run();
  }

  @Override
  public synchronized void close() {
    if (events != null) {
      events.close();
    }
  }
}
