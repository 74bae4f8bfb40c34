package dev.sorcha.peer.core.wiring.relaying;

import dev.sorcha.peer.core.boundary.CopyStates;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Tells a member behind a relay which of its transactions this node has on disk. A request waits
 * briefly for those that are still on their way, which saves the member from asking again.
 */
public final class CopyConfirmations {

  /** The relay's announcement, the fetch and a regular flush take less on an ordinary line. */
  static final Duration MAX_WAIT = Duration.ofSeconds(2);

  /** The limit for waiting requests. Further ones get their response at once. */
  private static final int MAX_WAITING = 64;

  private record Waiting(Input.CopiesRequested request, Instant until) {}

  private final Gossip gossip;
  private final LargeBodies large;
  private final LogReader reader;
  private final int maxTransactionBytes;
  private final List<Waiting> waiting = new ArrayList<>();

  public CopyConfirmations(
      Gossip gossip, LargeBodies large, LogReader reader, int maxTransactionBytes) {
    this.reader = reader;
    this.gossip = gossip;
    this.large = large;
    this.maxTransactionBytes = maxTransactionBytes;
  }

  void onRequested(Input.CopiesRequested request, Instant now, Effects out) {
    if (isSettled(request) || waiting.size() >= MAX_WAITING) {
      respond(request, now, out);
    } else {
      waiting.add(new Waiting(request, now.plus(MAX_WAIT)));
    }
  }

  /** Responds to the requests whose transactions are flushed, or whose time is over. */
  void review(Instant now, Effects out) {
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting next = all.next();
      if (!now.isBefore(next.until()) || isSettled(next.request())) {
        all.remove();
        respond(next.request(), now, out);
      }
    }
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  private boolean isSettled(Input.CopiesRequested request) {
    return request.ids().stream().allMatch(this::isFlushed);
  }

  private boolean isFlushed(TxId id) {
    return gossip.holdings().isSeen(id) && gossip.acks().mayConfirm(id);
  }

  /** As on a link, only bytes that the store has read back count as a copy. */
  private void respond(Input.CopiesRequested request, Instant now, Effects out) {
    Response response = new Response(request);
    for (int i = 0; i < request.ids().size(); i++) {
      int index = i;
      TxId id = request.ids().get(i);
      gossip.checkStored(
          request.from(),
          true,
          id,
          now,
          out,
          (stored, _, next) -> response.set(index, stateOf(id, stored), next));
    }
    if (request.ids().isEmpty()) {
      response.send(out);
    }
  }

  private CopyStates.State stateOf(TxId id, boolean isStored) {
    if (gossip.seen().isInvalid(id)) {
      return CopyStates.State.REFUSED;
    }
    // A backlog may be longer than the seen set, so the store's word decides.
    if (isStored && gossip.acks().mayConfirm(id)) {
      return CopyStates.State.STORED;
    }
    return !gossip.acks().mayConfirm(id)
            || large.transfers().arriving(id).isPresent()
            || reader.progress().hasBacklog()
        ? CopyStates.State.ARRIVING
        : CopyStates.State.MISSING;
  }

  /** Collects the results of the store's checks. */
  private final class Response {
    private final long call;
    private final CopyStates.State[] states;
    private int unknown;

    Response(Input.CopiesRequested request) {
      this.call = request.call();
      this.states = new CopyStates.State[request.ids().size()];
      this.unknown = states.length;
    }

    void set(int index, CopyStates.State state, Effects out) {
      states[index] = state;
      if (--unknown == 0) {
        send(out);
      }
    }

    void send(Effects out) {
      CopyStates all = new CopyStates(List.of(states), maxTransactionBytes);
      out.relay(new Effect.TellCopies(call, Optional.of(all)));
    }
  }
}
