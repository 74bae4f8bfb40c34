package dev.sorcha.peer.telemetry.trail;

import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.base.facts.Trail.What;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the newest {@value #MAX_OF_ALL} steps of all transactions for the answer of {@code
 * trace}. A busy node, or one with many links, therefore remembers a shorter time.
 *
 * <p>Steps are written into a ring of arrays, without an object or a table entry for each. A route
 * is put together only when somebody asks for it, which takes a fraction of a millisecond.
 *
 * <p>The loop's thread writes and others read; every method takes the same lock briefly.
 */
public final class Trails implements TxSteps.Listener {

  /** The limit on the steps of one route in an answer. */
  public static final int MAX_STEPS = 200;

  /** The limit on the steps of all transactions: about 3.5 MB. */
  static final int MAX_OF_ALL = 100_000;

  private static final int MAX_DETAIL = 120;

  /** The first 128 bits of each step's transaction ID. */
  private long[] ids = {};

  private What[] kinds = {};
  private Instant[] times = {};
  private @Nullable PeerId[] peers = {};
  private String[] details = {};

  /** The size of a body that arrived, or the number of peers that have custody. */
  private int[] amounts = {};

  private long added;

  /** Returns the recorded route of a transaction. */
  public synchronized Optional<Trail> find(TxId id) {
    List<Trail.Step> steps = new ArrayList<>();
    int more = 0;
    for (long number = Math.max(0, added - MAX_OF_ALL); number < added; number++) {
      int at = (int) (number % MAX_OF_ALL);
      if (ids[2 * at] != id.a() || ids[2 * at + 1] != id.b()) {
        continue;
      }
      if (steps.size() < MAX_STEPS) {
        steps.add(new Trail.Step(times[at], kinds[at], Optional.ofNullable(peers[at]), detail(at)));
      } else {
        more++;
      }
    }
    return steps.isEmpty() ? Optional.empty() : Optional.of(new Trail(steps, more));
  }

  private String detail(int at) {
    int amount = amounts[at];
    return switch (kinds[at]) {
      case ARRIVED -> amount + " bytes";
      case SAFE -> (amount == 1 ? "1 peer has" : amount + " peers have") + " it on disk";
      default -> details[at];
    };
  }

  @Override
  public synchronized void stepped(List<TxStep> steps, Instant now) {
    steps.forEach(step -> happened(step, now));
  }

  private void happened(TxStep step, Instant now) {
    switch (step) {
      case TxStep.Heard(var id, var peer, var how) -> add(id, What.HEARD, peer, how, now);
      case TxStep.Asked(var id, var peer, var how) -> add(id, What.ASKED, peer, how, now);
      case TxStep.Missed(var id, var peer, var code, var detail) ->
          add(id, What.FAILED, peer, detail, now);
      case TxStep.Arrived(var id, var peer, var sizeBytes, var via) ->
          add(id, What.ARRIVED, peer, "", sizeBytes, now);
      case TxStep.Saved(var id, var relayed) when relayed -> add(id, What.STORED, "", now);
      case TxStep.Told(var id, var peer, var how) -> add(id, What.TOLD, peer, how, now);
      case TxStep.Pushed(var id, var peer) -> add(id, What.PUSHED, peer, "", now);
      case TxStep.Exchanged(var id, var what, var peer, var detail) ->
          add(id, what, peer, detail, now);
      case TxStep.Published(var event) -> published(event, now);
      case TxStep.Submitted _,
          TxStep.Confirmed _,
          TxStep.Refused _,
          TxStep.Saving _,
          TxStep.Saved _,
          TxStep.NotSaved _,
          TxStep.Expired _,
          TxStep.LinkLost _ -> {}
    }
  }

  private void published(NodeEvent event, Instant now) {
    switch (event) {
      case NodeEvent.Accepted own -> add(own.id(), What.ACCEPTED, "", now);
      case NodeEvent.DuplicateBody(var id, var from) -> add(id, What.AGAIN, from, "", now);
      case NodeEvent.InCustody(var id, var count) -> add(id, What.SAFE, null, "", count, now);
      case NodeEvent.AttemptFailed(var id, var attempts, var pause, var reason) ->
          add(id, What.ATTEMPT_FAILED, reason, now);
      case NodeEvent.DeadLettered(var letter) -> add(letter.id(), What.DEAD, letter.reason(), now);
      case NodeEvent.AnnouncementIgnored(var id, var from, var reason) ->
          add(id, What.PASSED_OVER, from, reason, now);
      case NodeEvent.PullExhausted(var id, var asked) ->
          add(id, What.FAILED, "none of " + asked + " peers that announced it served it", now);
      default -> {}
    }
  }

  private void add(TxId id, What what, PeerId peer, String detail, Instant now) {
    add(id, what, peer, detail, 0, now);
  }

  private void add(TxId id, What what, String detail, Instant now) {
    add(id, what, null, detail, 0, now);
  }

  private void add(
      TxId id, What what, @Nullable PeerId peer, String detail, int amount, Instant now) {
    int at = (int) (added++ % MAX_OF_ALL);
    if (at == kinds.length) {
      grow(Math.clamp(2L * at, 256, MAX_OF_ALL));
    }
    ids[2 * at] = id.a();
    ids[2 * at + 1] = id.b();
    kinds[at] = what;
    times[at] = now;
    peers[at] = peer;
    details[at] = detail.length() <= MAX_DETAIL ? detail : detail.substring(0, MAX_DETAIL);
    amounts[at] = amount;
  }

  private void grow(int capacity) {
    ids = Arrays.copyOf(ids, 2 * capacity);
    kinds = Arrays.copyOf(kinds, capacity);
    times = Arrays.copyOf(times, capacity);
    peers = Arrays.copyOf(peers, capacity);
    details = Arrays.copyOf(details, capacity);
    amounts = Arrays.copyOf(amounts, capacity);
  }
}
