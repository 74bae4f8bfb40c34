package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The route of one transaction through this node. Writes a span for each completed part, {@value
 * #MAX_SPANS} at most. The node's single main span, {@code submit} or {@code receive}, is always
 * among them.
 */
final class ActiveTrace {

  /** Room for seven kinds of spans, some of them repeated. A guess. */
  static final int MAX_SPANS = 32;

  /** Limit of concurrent parts, and of events in a span. A guess. */
  private static final int MAX_AT_ONCE = 8;

  private final TxId id;
  private final SpanWriter writer;
  private final Instant begun;
  private int spans;
  private boolean hasMain;

  private final ArrayDeque<Submission> submissions = new ArrayDeque<>();

  /** Pending requests to peers, with their times. */
  private final Map<PeerId, Instant> gets = new LinkedHashMap<>();

  private Optional<Large> large = Optional.empty();
  private Optional<Arrival> arrival = Optional.empty();
  private Optional<Instant> saving = Optional.empty();
  private Optional<Instant> stored = Optional.empty();
  private Optional<Instant> custody = Optional.empty();
  private final List<Part.Event> attempts = new ArrayList<>();

  /** Time of the arrival, or of the last announcement. */
  private Optional<Instant> untoldSince = Optional.empty();

  /** The first announcement by a peer. */
  private Optional<Heard> heard = Optional.empty();

  /** Failed requests. */
  private final List<Part.Event> misses = new ArrayList<>();

  private String lastMiss = "";

  /** First announcement by a peer. */
  record Heard(PeerId from, Instant at) {}

  private record Submission(Instant at, Optional<SpanContext> caller) {}

  private record Arrival(PeerId from, int sizeBytes, String via) {}

  private record Large(Instant since, List<Part.Event> events) {}

  ActiveTrace(TxId id, SpanWriter writer, Instant begun) {
    this.id = id;
    this.writer = writer;
    this.begun = begun;
  }

  Instant begun() {
    return begun;
  }

  // The application's call.

  void submitted(Optional<SpanContext> caller, Instant now) {
    if (submissions.size() < MAX_AT_ONCE) {
      submissions.add(new Submission(now, caller));
    }
  }

  void accepted(boolean already, Instant now) {
    Submission first = submissions.poll();
    if (first == null) {
      return;
    }
    Part part =
        new Part("submit", SpanKind.PRODUCER, first.at(), now)
            .with(Part.ALREADY, already)
            .link(first.caller());
    if (already || hasMain) {
      write(part);
    } else {
      writeMain(part.at(Part.Place.MAIN_ROOT));
    }
  }

  /** The transaction has entered the outbox. */
  void owned(Instant now) {
    untoldSince = Optional.of(now);
    custody = Optional.of(now);
  }

  /** The submission was refused, so the node has no main span in this trace. */
  void refused(String code, Instant now) {
    Submission first = submissions.poll();
    if (first != null) {
      write(
          new Part("submit", SpanKind.PRODUCER, first.at(), now)
              .at(hasMain ? Part.Place.BELOW_MAIN : Part.Place.ROOT)
              .link(first.caller())
              .failed(code));
    }
  }

  // Requests to peers.

  void heard(PeerId from, Instant at) {
    if (heard.isEmpty()) {
      heard = Optional.of(new Heard(from, at));
    }
  }

  void asked(PeerId peer, Instant now) {
    heard(peer, now);
    if (gets.size() < MAX_AT_ONCE) {
      gets.putIfAbsent(peer, now);
    }
  }

  /** A peer did not answer a request with the body. */
  void missed(PeerId peer, String why, Instant now) {
    Instant since = gets.remove(peer);
    if (since != null) {
      lastMiss = why;
      write(get(peer, since, now).failed(why));
    }
  }

  /** No announcer is left to ask. */
  void exhausted(Instant now) {
    lastMiss = "nobody_served_it";
    add(misses, "exhausted", now);
  }

  void transferBegun(Instant now) {
    if (large.isEmpty()) {
      large = Optional.of(new Large(now, new ArrayList<>()));
    }
  }

  void transferMoved(Instant now) {
    large.ifPresent(transfer -> add(transfer.events(), "moved", now));
  }

  /**
   * The transfer of a large body has ended.
   *
   * @param failure reason of the failure; empty if all chunks arrived
   */
  void transferOver(Optional<String> failure, Instant now) {
    large.ifPresent(transfer -> {
      Part part =
          new Part("get", SpanKind.CLIENT, transfer.since(), now)
              .with(Part.VIA, "chunks")
              .events(transfer.events());
      failure.ifPresent(part::failed);
      write(part);
    });
    large = Optional.empty();
    failure.ifPresent(why -> lastMiss = why);
  }

  /**
   * The verified bytes have arrived.
   *
   * @param via kind of transfer, as one word
   */
  void arrived(PeerId from, int sizeBytes, String via, Instant now) {
    heard(from, now);
    Instant since = gets.remove(from);
    if (since != null) {
      write(get(from, since, now));
    }
    for (PeerId late : List.copyOf(gets.keySet())) {
      missed(late, "another_peer_was_faster", now);
    }
    if (arrival.isEmpty()) {
      arrival = Optional.of(new Arrival(from, sizeBytes, via));
      untoldSince = Optional.of(now);
    }
  }

  private static Part get(PeerId peer, Instant since, Instant now) {
    return new Part("get", SpanKind.CLIENT, since, now).with(Part.PEER, peer.hex());
  }

  // The save to disk.

  void saving(Instant now) {
    saving = Optional.of(now);
  }

  void saved(Instant now) {
    saving.ifPresent(since -> write(new Part("store", SpanKind.INTERNAL, since, now)));
    saving = Optional.empty();
    if (stored.isEmpty()) {
      stored = Optional.of(now);
    }
    if (!hasMain) {
      arrival.ifPresent(came -> writeMain(receive(came, now)));
    }
  }

  void notSaved(String why, Instant now) {
    saving.ifPresent(since -> write(new Part("store", SpanKind.INTERNAL, since, now).failed(why)));
    saving = Optional.empty();
    lastMiss = why;
  }

  private Instant since(Instant now) {
    return heard.map(Heard::at).orElse(now);
  }

  private Part receive(Arrival came, Instant now) {
    return new Part("receive", SpanKind.CONSUMER, since(now), now)
        .mainBelow(came.from())
        .with(Part.PEER, came.from().hex())
        .with(Part.SIZE, (long) came.sizeBytes())
        .with(Part.VIA, came.via())
        .events(misses);
  }

  // The relay to further peers.

  /** The node announced or pushed the transaction to peers in one step. */
  void told(int announced, int pushed, Instant now) {
    write(
        new Part("announce", SpanKind.PRODUCER, untoldSince.orElse(now), now)
            .with(Part.ANNOUNCED, (long) announced)
            .with(Part.PUSHED, (long) pushed));
    untoldSince = Optional.of(now);
  }

  void inCustody(int peers, Instant now) {
    custodyOver(now).ifPresent(part -> write(part.with(Part.CUSTODY, (long) peers)));
  }

  void attemptFailed(Instant now) {
    add(attempts, "attempt failed", now);
  }

  void dead(Instant now) {
    custodyOver(now).ifPresent(part -> write(part.failed("dead_letter")));
  }

  private Optional<Part> custodyOver(Instant now) {
    Optional<Instant> since = custody;
    custody = Optional.empty();
    return since.map(
        from -> new Part("custody", SpanKind.INTERNAL, from, now).events(List.copyOf(attempts)));
  }

  /**
   * The transaction was delivered to an application, possibly before the core knows that it is on
   * disk.
   *
   * @param subscriber name of the subscriber, or empty
   */
  void delivered(String subscriber, Instant now) {
    Part part = new Part("deliver", SpanKind.PRODUCER, stored.orElse(now), now);
    write(subscriber.isEmpty() ? part : part.with(Part.SUBSCRIBER, subscriber));
  }

  // The end of the trace.

  /** Writes unfinished parts with a mark. */
  void end(Instant now) {
    for (PeerId peer : List.copyOf(gets.keySet())) {
      Instant since = gets.remove(peer);
      write(get(peer, since == null ? now : since, now).with(Part.UNFINISHED, true));
    }
    transferOver(large.isPresent() ? Optional.of("unfinished") : Optional.empty(), now);
    custodyOver(now).ifPresent(part -> write(part.with(Part.UNFINISHED, true)));
    while (!submissions.isEmpty()) {
      refused("unfinished", now);
    }
    if (!hasMain && heard.isPresent() && !lastMiss.isEmpty()) {
      Part part =
          new Part("receive", SpanKind.CONSUMER, since(now), now)
              .at(Part.Place.MAIN_ROOT)
              .events(misses)
              .failed(lastMiss);
      arrival.map(Arrival::from).or(() -> heard.map(Heard::from)).ifPresent(part::mainBelow);
      writeMain(part);
    }
  }

  private static void add(List<Part.Event> events, String name, Instant now) {
    if (events.size() < MAX_AT_ONCE) {
      events.add(new Part.Event(name, now));
    }
  }

  private void writeMain(Part part) {
    hasMain = true;
    spans++;
    writer.write(id, part);
  }

  private void write(Part part) {
    if (spans < (hasMain ? MAX_SPANS : MAX_SPANS - 1)) {
      spans++;
      writer.write(id, part);
    }
  }
}
