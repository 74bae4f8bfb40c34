package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.telemetry.trail.TxStep;
import dev.sorcha.peer.telemetry.trail.TxSteps;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Follows sampled transactions and writes spans of completed parts.
 *
 * <p>The event loop and the API's threads call it; every method takes the same lock briefly. No
 * method waits for a collector.
 */
final class TransactionWatch implements TxSteps.Listener {

  private final InstantSource clock;
  private final ActiveTraces ways;
  private final CallerContexts callers = new CallerContexts();

  /** Announcements and pushes of the current step, by transaction. */
  private final Map<TxId, Telling> tellings = new LinkedHashMap<>();

  private static final class Telling {
    int announced;
    int pushed;
  }

  /**
   * @param ids ID generator of the tracer's provider
   * @param sampler sampler of the tracer's provider
   * @param clock monotonic clock
   */
  TransactionWatch(
      Tracer tracer, DerivedIds ids, Sampler sampler, PeerId self, InstantSource clock) {
    this.clock = clock;
    this.ways = new ActiveTraces(sampler, new SpanWriter(tracer, ids, self));
  }

  /** An application submits a transaction within its own trace. Called before the core gets it. */
  synchronized void called(TxId id, String traceparent) {
    if (ways.isFollowed(id)) {
      callers.put(id, traceparent);
    }
  }

  /** A transaction was written to an application's stream. */
  synchronized void handedOver(TxId id, String subscriber) {
    ways.find(id).ifPresent(way -> way.delivered(subscriber, clock.instant()));
  }

  /** Writes all unfinished parts and stops following transactions. */
  synchronized void end() {
    ways.end(clock.instant());
  }

  @Override
  public synchronized void stepped(List<TxStep> steps, Instant now) {
    steps.forEach(step -> happened(step, now));
    for (TxStep step : steps) {
      // After the other steps, which name the source of a large body.
      if (step instanceof TxStep.Saved saved) {
        ways.find(saved.id()).ifPresent(way -> way.saved(now));
      }
    }
    tellings.forEach(
        (id, telling) -> known(id, now, way -> way.told(telling.announced, telling.pushed, now)));
    tellings.clear();
    ways.sweep(now);
  }

  private void happened(TxStep step, Instant now) {
    switch (step) {
      case TxStep.Submitted(var id) -> known(id, now, way -> way.submitted(callers.take(id), now));
      case TxStep.Confirmed(var id, var already) -> found(id, way -> way.accepted(already, now));
      case TxStep.Refused(var id, var code) -> found(id, way -> way.refused(code, now));
      case TxStep.Saving(var id) -> known(id, now, way -> way.saving(now));
      case TxStep.NotSaved(var id, var code) -> found(id, way -> way.notSaved(code, now));
      case TxStep.Heard(var id, var peer, var how) -> ways.heard(id, peer, now);
      case TxStep.Asked(var id, var peer, var how) -> known(id, now, way -> way.asked(peer, now));
      case TxStep.Missed(var id, var peer, var code, var detail) ->
          found(id, way -> way.missed(peer, code, now));
      case TxStep.Expired(var id, var peer) -> found(id, way -> way.missed(peer, "timed_out", now));
      case TxStep.Arrived(var id, var peer, var sizeBytes, var via) ->
          known(id, now, way -> way.arrived(peer, sizeBytes, via, now));
      case TxStep.Told told -> telling(told.id()).announced++;
      case TxStep.Pushed pushed -> telling(pushed.id()).pushed++;
      case TxStep.Published(var event) -> published(event, now);
      case TxStep.LinkLost(var peer) -> ways.lost(peer, now);
      case TxStep.Saved _, TxStep.Exchanged _ -> {}
    }
  }

  private Telling telling(TxId id) {
    return tellings.computeIfAbsent(id, _ -> new Telling());
  }

  private void published(NodeEvent event, Instant now) {
    switch (event) {
      case NodeEvent.Accepted own -> found(own.id(), way -> way.owned(now));
      case NodeEvent.InCustody(var id, var peers) -> found(id, way -> way.inCustody(peers, now));
      case NodeEvent.AttemptFailed failed -> found(failed.id(), way -> way.attemptFailed(now));
      case NodeEvent.DeadLettered(var letter) -> found(letter.id(), way -> way.dead(now));
      case NodeEvent.PullExhausted(var id, var asked) -> found(id, way -> way.exhausted(now));
      case NodeEvent.TransferBegun(var id, var size) ->
          known(id, now, way -> way.transferBegun(now));
      case NodeEvent.TransferMoved moved -> found(moved.id(), way -> way.transferMoved(now));
      case NodeEvent.TransferEnded ended ->
          found(ended.id(), way -> way.transferOver(Optional.empty(), now));
      case NodeEvent.TransferFailed failed ->
          found(failed.id(), way -> way.transferOver(Optional.of("transfer_failed"), now));
      default -> {}
    }
  }

  private void found(TxId id, Consumer<ActiveTrace> then) {
    ways.find(id).ifPresent(then);
  }

  private void known(TxId id, Instant now, Consumer<ActiveTrace> then) {
    ways.follow(id, now).ifPresent(then);
  }
}
