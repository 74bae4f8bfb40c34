package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.api.service.reading.Withheld;
import dev.sorcha.peer.api.service.reading.WithholdingFeed;
import dev.sorcha.peer.store.delivery.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Keeps from a named subscriber the messages that its {@link Gate} withholds. Expired ones are only
 * counted, and the others are set aside as rejections.
 *
 * <p>Invariant: a copy is on disk before any later row is sent, whose acknowledgement would pass
 * it. While there is no room for it, the later rows wait, but the stream stays open for retries.
 */
final class SubscriberGate extends WithholdingFeed {

  /** The most messages in one commit, and so the most by which rejections exceed their room. */
  private static final int MAX_SET_ASIDE = 256;

  private static final Duration ROOM_POLL_INTERVAL = Duration.ofSeconds(1);

  /** What a gate needs of the node. */
  record Context(StoredSubscribers stored, LiveSubscribers live, RejectionWriter rejections) {}

  private record Unwanted(Withheld row, Rejection rejection) {}

  private final String name;
  private final Gate gate;
  private final Context node;

  /** Messages of one envelope that have no copy yet. */
  private final List<Unwanted> unwanted = new ArrayList<>();

  /** The rest of the batch in which the room ran out. */
  private final List<Delivered> waiting = new ArrayList<>();

  SubscriberGate(Feed rows, String name, Gate gate, Context node) {
    super(rows);
    this.name = name;
    this.gate = gate;
    this.node = node;
  }

  @Override
  public List<Delivered> next(Duration time) throws InterruptedException {
    boolean hasRoom = setAside();
    rows.passWithheld();
    if (!hasRoom) {
      rows.requireOpen();
      TimeUnit.NANOSECONDS.sleep(Math.min(time.toNanos(), ROOM_POLL_INTERVAL.toNanos()));
      return List.of();
    }
    List<Delivered> rest = List.copyOf(waiting);
    waiting.clear();
    return rest.isEmpty() ? rows.next(time) : rest;
  }

  @Override
  public Optional<OpenedMessage> admit(OpenedMessage message) {
    Optional<Gate.Reason> reason = gate.reasonToWithhold(message, true);
    Optional<String> rejection = reason.flatMap(it -> rejectionReason(it, message));
    boolean sharesCommit = rejection.isPresent() && continuesUnwanted(message.row());
    if (!waiting.isEmpty() || (!sharesCommit && !setAside())) {
      waiting.add(message.row());
      return Optional.empty();
    }
    if (reason.isEmpty()) {
      return rows.admit(message).map(it -> it.in(withCarriedGap(it.row())));
    }
    Withheld row = Withheld.of(message, reason.get());
    carry(row.gap());
    rejection.ifPresentOrElse(
        text ->
            unwanted.add(new Unwanted(row, RejectedItems.rejectionOf(name, message.row(), text))),
        () -> rows.withhold(row));
    return Optional.empty();
  }

  /** Empty for a message of which a copy would be of no use. */
  private static Optional<String> rejectionReason(Gate.Reason reason, OpenedMessage message) {
    return switch (reason) {
      case EXPIRED, TOO_LARGE -> Optional.empty();
      case RETIRED -> Optional.of("retired: its key had been replaced or removed when it arrived");
      case LATE ->
          Optional.of(
              message.entry().placement().kind().word()
                  + ": newer messages were delivered before it");
    };
  }

  private boolean continuesUnwanted(Delivered row) {
    return !unwanted.isEmpty()
        && unwanted.size() < MAX_SET_ASIDE
        && unwanted.getFirst().rejection().item().id().equals(row.id());
  }

  /** Returns false if the unwanted messages must wait for room. */
  private boolean setAside() {
    if (unwanted.isEmpty()) {
      return true;
    }
    node.stored().awaitSaved(unwanted.getLast().row().sequence());
    List<Rejection> all = unwanted.stream().map(Unwanted::rejection).toList();
    Rejection.Cause cause =
        gate.countsExcess() ? Rejection.Cause.SET_ASIDE_OR_COUNTED : Rejection.Cause.SET_ASIDE;
    if (!node.rejections().keepAll(all, cause) && !gate.countsExcess()) {
      node.live()
          .noteFailure(
              name,
              all.getFirst().position(),
              "there is no room to set this message aside; retry or discard some rejections");
      return false;
    }
    unwanted.forEach(it -> rows.withhold(it.row()));
    unwanted.clear();
    return true;
  }
}
