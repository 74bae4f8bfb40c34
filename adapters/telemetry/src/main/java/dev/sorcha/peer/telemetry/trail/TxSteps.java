package dev.sorcha.peer.telemetry.trail;

import dev.sorcha.peer.base.facts.Trail.What;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Derives the steps of transactions from the core's inputs and effects, on the loop's thread. */
public final class TxSteps {

  private final InstantSource clock;
  private final List<Listener> listeners;
  private final Map<LinkId, PeerId> links = new LinkedHashMap<>();

  /** Steps of transactions in the current step of the core. */
  private final List<TxStep> steps = new ArrayList<>();

  /** Takes the steps of transactions. */
  @FunctionalInterface
  public interface Listener {

    /**
     * Called after each step of the core.
     *
     * @param steps steps in their order, often none; valid only during the call
     */
    void stepped(List<TxStep> steps, Instant now);
  }

  /**
   * @param clock monotonic clock
   * @param listeners without any, no step is derived
   */
  public TxSteps(InstantSource clock, List<Listener> listeners) {
    this.clock = clock;
    this.listeners = List.copyOf(listeners);
  }

  /** Observes a step of the core. */
  public void stepped(Input input, List<Effect> effects) {
    if (listeners.isEmpty()) {
      return;
    }
    came(input);
    effects.forEach(effect -> went(input, effect));
    Instant now = clock.instant();
    listeners.forEach(listener -> listener.stepped(steps, now));
    steps.clear();
  }

  private void came(Input input) {
    switch (input) {
      case Input.Accepted accepted -> steps.add(new TxStep.Saved(accepted.id(), false));
      case Input.Kept kept -> steps.add(new TxStep.Saved(kept.id(), true));
      case Input.Committed(var answers) -> answers.forEach(this::came);
      case Input.LinkUp up -> links.put(up.link(), up.peer());
      case Input.LinkDown down ->
          Optional.ofNullable(links.remove(down.link()))
              .map(TxStep.LinkLost::new)
              .ifPresent(steps::add);
      case Input.Submitted(var transaction, var application, _, _, var replyTo, _) ->
          steps.add(new TxStep.Submitted(transaction.id()));
      case Input.SubmittedBatch batch ->
          each(batch.transactions(), it -> new TxStep.Submitted(it.id()));
      case Input.SubmittedStaged staged -> steps.add(new TxStep.Submitted(staged.id()));
      case Input.SaveFailed(var change, var detail) ->
          saved(change, id -> new TxStep.NotSaved(id, "storage_failed"));
      case Input.SaveRefused(var change, var code, var detail) ->
          saved(change, id -> new TxStep.NotSaved(id, word(code)));
      case Input.Dropped(var id, _, var rejection) when rejection.isPresent() ->
          steps.add(new TxStep.NotSaved(id, word(Report.Refusal.INVALID)));
      case Input.FrameArrived(var link, var frame, var ours) ->
          Optional.ofNullable(links.get(link)).ifPresent(peer -> arrived(peer, frame));
      case Input.Received(var from, var request, var replyTo) -> asked(from.id(), request);
      case Input.Answered(var from, var response) -> answered(from, response);
      case Input.CallFailed(var to, Request.Get(var id), var failure) ->
          steps.add(new TxStep.Missed(id, to, word(failure.kind()), "not fetched: " + failure));
      case Input.CallFailed(var to, Request.Notify(var announcement), var failure) ->
          steps.add(
              new TxStep.Exchanged(
                  announcement.id(), What.FAILED, to, "not announced: " + failure));
      case Input.TimerFired(Timer.PullExpired(var id, var peer)) ->
          steps.add(new TxStep.Expired(id, peer));
      default -> {}
    }
  }

  private void arrived(PeerId peer, Frame frame) {
    switch (frame) {
      case Frame.Announce(var entries, var custody, _) -> heard(peer, entries, "announced");
      case Frame.Push(var entries, var custody) ->
          each(entries, entry -> new TxStep.Heard(entry.claimed(), peer, "pushed"));
      case Frame.Recon.Found found -> heard(peer, found.entries(), "by reconciliation");
      case Frame.Get(var ids) -> each(ids, id -> new TxStep.Exchanged(id, What.WANTED, peer, ""));
      case Frame.NotFound(var ids) -> each(ids, id -> notFound(id, peer));
      case Frame.Stored(var ids, var held) ->
          each(ids, id -> new TxStep.Exchanged(id, What.CUSTODY, peer, ""));
      case Frame.Declined(var ids, var reason, var detail) ->
          each(ids, id -> new TxStep.Exchanged(id, What.DECLINED, peer, reason.words(detail)));
      default -> {}
    }
  }

  private void asked(PeerId from, Request request) {
    switch (request) {
      case Request.Notify(var announcement) ->
          heard(from, List.of(announcement), "announced by a call");
      case Request.Get(var id) ->
          steps.add(new TxStep.Exchanged(id, What.WANTED, from, "by a call"));
      default -> {}
    }
  }

  private void answered(PeerId from, Response response) {
    switch (response) {
      case Response.Ack(var request, var known, _, _) when known ->
          steps.add(
              new TxStep.Exchanged(
                  request.announcement().id(), What.HEARD, from, "already had it"));
      case Response.NotFound(var request) -> steps.add(notFound(request.id(), from));
      default -> {}
    }
  }

  private void went(Input input, Effect effect) {
    switch (effect) {
      case Effect.Send(var link, var dialect, var frame, _) ->
          Optional.ofNullable(links.get(link)).ifPresent(peer -> sent(peer, frame));
      case Effect.Call(var to, var at, var transport, Request.Notify(var announcement)) ->
          steps.add(new TxStep.Told(announcement.id(), to, "by a call"));
      case Effect.Call(var to, var at, var transport, Request.Get(var id)) ->
          steps.add(new TxStep.Asked(id, to, "by a call"));
      case Effect.Save(var change) -> saved(change, TxStep.Saving::new);
      case Effect.Tell(_, Report.OfSubmission outcome) -> steps.add(outcome(outcome));
      case Effect.Tell(_, Report.Batch batch) -> each(batch.outcomes(), TxSteps::outcome);
      case Effect.Publish(NodeEvent.Learned(var id, var from, var sizeBytes)) ->
          steps.add(new TxStep.Arrived(id, from, sizeBytes, via(input)));
      case Effect.Publish(var event) -> steps.add(new TxStep.Published(event));
      default -> {}
    }
  }

  private static TxStep outcome(Report.OfSubmission outcome) {
    return switch (outcome) {
      case Report.Accepted(var id, _, var already) -> new TxStep.Confirmed(id, already);
      case Report.Refused(var id, var code, _) -> new TxStep.Refused(id, word(code));
    };
  }

  private void sent(PeerId peer, Frame frame) {
    switch (frame) {
      case Frame.Announce(var entries, var custody, _) ->
          each(entries, entry -> new TxStep.Told(entry.id(), peer, ""));
      case Frame.Push(var entries, var custody) ->
          each(entries, entry -> new TxStep.Pushed(entry.claimed(), peer));
      case Frame.Get(var ids) -> each(ids, id -> new TxStep.Asked(id, peer, ""));
      case Frame.Body(var id, var body) ->
          steps.add(new TxStep.Exchanged(id, What.SERVED, peer, ""));
      default -> {}
    }
  }

  private void heard(PeerId peer, List<Announcement> entries, String how) {
    each(entries, entry -> new TxStep.Heard(entry.id(), peer, how));
  }

  private static TxStep notFound(TxId id, PeerId peer) {
    return new TxStep.Missed(id, peer, "not_found", "the peer does not have it");
  }

  private <T> void each(List<T> items, Function<T, TxStep> step) {
    items.forEach(item -> steps.add(step.apply(item)));
  }

  /** Adds a step of the transaction that a change makes durable, if there is one. */
  private void saved(Change change, Function<TxId, TxStep> step) {
    switch (change) {
      case Change.Accept(var transaction, _, _) -> steps.add(step.apply(transaction.id()));
      case Change.Keep(var transaction, var from, _, _, _) ->
          steps.add(step.apply(transaction.id()));
      case Change.Large.Accept accept -> steps.add(step.apply(accept.id()));
      case Change.Large.Keep keep -> steps.add(step.apply(keep.id()));
      default -> {}
    }
  }

  /** Returns how a body arrived, by the input with its last part. */
  private static String via(Input input) {
    return switch (input) {
      case Input.FrameArrived(var link, Frame.Push push, var ours) -> "push";
      case Input.Kept _, Input.Committed _ -> "chunks";
      default -> "get";
    };
  }

  private static String word(Enum<?> kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
