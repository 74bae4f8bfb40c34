package dev.sorcha.peer.telemetry.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.telemetry.trail.TxSteps;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TransactionWatchTest {

  private static final PeerId ALDER = new PeerId("a".repeat(64));
  private static final PeerId BIRCH = new PeerId("b".repeat(64));
  private static final PeerId CEDAR = new PeerId("c".repeat(64));
  private static final LinkId TO_ALDER = new LinkId(1);
  private static final LinkId TO_CEDAR = new LinkId(2);
  private static final Transaction BODY = Transaction.of(new byte[] {1, 2, 3});
  private static final TxId TX = BODY.id();
  private static final Announcement ANNOUNCED = new Announcement(TX, 3);
  private static final ReplyTo<Report.OfSubmission> CALLER = new ReplyTo<>(1);

  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  private final Spans spans = new Spans();

  /** Watch of the node birch. */
  private final TransactionWatch watch = spans.watch(BIRCH, Sampler.alwaysOn(), () -> now);

  private final TxSteps steps = new TxSteps(() -> now, List.of(watch));

  TransactionWatchTest() {
    link(TO_ALDER, ALDER);
    link(TO_CEDAR, CEDAR);
  }

  private void link(LinkId link, PeerId peer) {
    step(new Input.LinkUp(link, peer, "192.0.2.1", Direction.INBOUND, Optional.empty()));
  }

  private void step(Input input, Effect... effects) {
    now = now.plusMillis(1);
    steps.stepped(input, List.of(effects));
  }

  private void frame(LinkId link, Frame frame, Effect... effects) {
    step(new Input.FrameArrived(link, frame, true), effects);
  }

  private static Effect send(LinkId link, Frame frame) {
    return new Effect.Send(link, Dialect.OURS, frame);
  }

  private static Effect publish(NodeEvent event) {
    return new Effect.Publish(event);
  }

  private void submitted() {
    step(new Input.Submitted(BODY, CALLER), new Effect.Save(new Change.Accept(BODY)));
    step(
        new Input.Accepted(TX, 1, true),
        new Effect.Tell(CALLER, new Report.Accepted(TX, 1, false)),
        publish(new NodeEvent.Accepted(TX, 3)));
  }

  private void askedOf(LinkId link) {
    frame(link, new Frame.Announce(List.of(ANNOUNCED), false));
    step(new Input.BatchEnded(), send(link, new Frame.Get(List.of(TX))));
  }

  private void arrivedFrom(LinkId link, PeerId peer) {
    frame(
        link,
        new Frame.Body(TX, BODY),
        publish(new NodeEvent.Learned(TX, peer, 3)),
        new Effect.Save(new Change.Keep(BODY, peer)));
  }

  private static String main(PeerId node) {
    return DerivedIds.mainSpan(TX, node);
  }

  @Test
  void submissionStartsTheTrace() {
    submitted();
    step(
        new Input.BatchEnded(),
        send(TO_ALDER, new Frame.Push(List.of(new Pushed(TX, BODY, 1, 0)), true)),
        send(TO_CEDAR, new Frame.Announce(List.of(ANNOUNCED), true)));
    step(new Input.BatchEnded(), publish(new NodeEvent.InCustody(TX, 2)));

    assertThat(spans.names()).containsExactlyInAnyOrder("submit", "store", "announce", "custody");
    assertThat(spans.all).extracting(SpanData::getTraceId).containsOnly(DerivedIds.trace(TX));
    SpanData submit = spans.one("submit");
    assertThat(submit.getSpanId()).isEqualTo(main(BIRCH));
    assertThat(submit.getParentSpanContext().isValid()).isFalse();
    assertThat(submit.getKind()).isEqualTo(SpanKind.PRODUCER);
    assertThat(submit.getAttributes().get(Part.TRANSACTION)).isEqualTo(TX.hex());
    assertThat(took(submit)).isEqualTo(Duration.ofMillis(1));
    for (String child : List.of("store", "announce", "custody")) {
      assertThat(spans.one(child).getParentSpanId()).as(child).isEqualTo(main(BIRCH));
    }
    assertThat(spans.one("announce").getAttributes().get(Part.ANNOUNCED)).isEqualTo(1);
    assertThat(spans.one("announce").getAttributes().get(Part.PUSHED)).isEqualTo(1);
    assertThat(spans.one("custody").getAttributes().get(Part.CUSTODY)).isEqualTo(2);
  }

  private static Duration took(SpanData span) {
    return Duration.ofNanos(span.getEndEpochNanos() - span.getStartEpochNanos());
  }

  @Test
  void receivedTransactionIsBelowTheSendersSpan() {
    askedOf(TO_ALDER);
    arrivedFrom(TO_ALDER, ALDER);
    step(new Input.Kept(TX));
    watch.handedOver(TX, "billing");

    assertThat(spans.names()).containsExactly("get", "store", "receive", "deliver");
    SpanData receive = spans.one("receive");
    assertThat(receive.getSpanId()).isEqualTo(main(BIRCH));
    assertThat(receive.getParentSpanId()).isEqualTo(main(ALDER));
    assertThat(receive.getParentSpanContext().isRemote()).isTrue();
    assertThat(receive.getKind()).isEqualTo(SpanKind.CONSUMER);
    assertThat(receive.getAttributes().get(Part.PEER)).isEqualTo(ALDER.hex());
    assertThat(receive.getAttributes().get(Part.VIA)).isEqualTo("get");
    // From the announcement to the fsync.
    assertThat(took(receive)).isEqualTo(Duration.ofMillis(3));
    assertThat(spans.one("get").getParentSpanId()).isEqualTo(main(BIRCH));
    assertThat(spans.one("deliver").getAttributes().get(Part.SUBSCRIBER)).isEqualTo("billing");
  }

  @Test
  void pushHasNoRequestSpan() {
    frame(
        TO_ALDER,
        new Frame.Push(List.of(new Pushed(TX, BODY, 1, 0)), true),
        publish(new NodeEvent.Learned(TX, ALDER, 3)),
        new Effect.Save(new Change.Keep(BODY, ALDER)));
    step(new Input.Kept(TX));

    assertThat(spans.names()).containsExactly("store", "receive");
    assertThat(spans.one("receive").getAttributes().get(Part.VIA)).isEqualTo("push");
  }

  @Test
  void failedRequestHasASpanWithItsReason() {
    askedOf(TO_ALDER);
    step(new Input.TimerFired(new Timer.PullExpired(TX, ALDER)));
    askedOf(TO_CEDAR);
    arrivedFrom(TO_CEDAR, CEDAR);
    step(new Input.Kept(TX));

    assertThat(spans.named("get")).hasSize(2);
    SpanData silent = spans.named("get").getFirst();
    assertThat(silent.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(silent.getAttributes().get(Part.ERROR)).isEqualTo("timed_out");
    assertThat(silent.getAttributes().get(Part.PEER)).isEqualTo(ALDER.hex());
    assertThat(spans.named("get").getLast().getStatus().getStatusCode())
        .isEqualTo(StatusCode.UNSET);
    assertThat(spans.one("receive").getParentSpanId()).isEqualTo(main(CEDAR));
  }

  @Test
  void refusalsAndLostLinksEndARequest() {
    askedOf(TO_ALDER);
    frame(TO_ALDER, new Frame.NotFound(List.of(TX)));
    askedOf(TO_CEDAR);
    step(new Input.LinkDown(TO_CEDAR, "gone"));

    assertThat(spans.named("get"))
        .extracting(span -> span.getAttributes().get(Part.ERROR))
        .containsExactly("not_found", "link_lost");
  }

  @Test
  void unservedTransactionIsAnError() {
    askedOf(TO_ALDER);
    step(
        new Input.TimerFired(new Timer.PullExpired(TX, ALDER)),
        publish(new NodeEvent.PullExhausted(TX, 1)));
    assertThat(spans.named("receive")).isEmpty();
    now = now.plus(ActiveTraces.MAX_DURATION);
    step(new Input.BatchEnded());

    SpanData receive = spans.one("receive");
    assertThat(receive.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(receive.getAttributes().get(Part.ERROR)).isEqualTo("nobody_served_it");
    assertThat(receive.getParentSpanId()).isEqualTo(main(ALDER));
    assertThat(receive.getEvents()).extracting(EventData::getName).containsExactly("exhausted");
  }

  @Test
  void repeatedSubmissionIsBelowTheFirst() {
    submitted();
    step(new Input.Submitted(BODY, CALLER));
    step(
        new Input.Accepted(TX, 1, false),
        new Effect.Tell(CALLER, new Report.Accepted(TX, 1, true)));

    assertThat(spans.named("submit")).hasSize(2);
    SpanData again = spans.named("submit").getLast();
    assertThat(again.getParentSpanId()).isEqualTo(main(BIRCH));
    assertThat(again.getSpanId()).isNotEqualTo(main(BIRCH));
    assertThat(again.getAttributes().get(Part.ALREADY)).isTrue();
  }

  @Test
  void aRefusalIsAnError() {
    step(
        new Input.Submitted(BODY, CALLER),
        new Effect.Tell(
            CALLER, new Report.Refused(TX, Report.Refusal.QUEUE_FULL, "10000 wait already")));

    SpanData submit = spans.one("submit");
    assertThat(submit.getAttributes().get(Part.ERROR)).isEqualTo("queue_full");
    // A later submission may succeed and then have the node's main span.
    assertThat(submit.getSpanId()).isNotEqualTo(main(BIRCH));
  }

  @Test
  void aDeadLetterEndsCustodyWithAnError() {
    submitted();
    step(
        new Input.BatchEnded(),
        publish(
            new NodeEvent.DeadLettered(
                new DeadLetter(TX, 3, 1, now, 5, now, now, "2 peers refused", 0))));

    assertThat(spans.one("custody").getAttributes().get(Part.ERROR)).isEqualTo("dead_letter");
  }

  @Test
  void storageFailureIsAnError() {
    step(new Input.Submitted(BODY, CALLER), new Effect.Save(new Change.Accept(BODY)));
    step(
        new Input.SaveRefused(new Change.Accept(BODY), Report.Refusal.DISK_LOW, ""),
        new Effect.Tell(CALLER, new Report.Refused(TX, Report.Refusal.DISK_LOW, "")));
    watch.end();

    assertThat(spans.names()).containsExactly("store", "submit");
    assertThat(spans.all)
        .extracting(span -> span.getAttributes().get(Part.ERROR))
        .containsOnly("disk_low");
  }

  @Test
  void openPartsAreMarkedAsUnfinished() {
    submitted();
    step(
        new Input.BatchEnded(),
        publish(new NodeEvent.AttemptFailed(TX, 1, Duration.ofSeconds(1), "<b>text of a peer")));
    watch.end();

    SpanData custody = spans.one("custody");
    assertThat(custody.getAttributes().get(Part.UNFINISHED)).isTrue();
    assertThat(custody.getEvents())
        .extracting(EventData::getName)
        .containsExactly("attempt failed");
    assertThat(spans.all.toString()).doesNotContain("<b>");
  }

  @Test
  void applicationsTraceIsLinked() {
    watch.called(TX, "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
    submitted();

    assertThat(spans.one("submit").getLinks())
        .extracting(link -> link.getSpanContext().getTraceId())
        .containsExactly("0af7651916cd43dd8448eb211c80319c");
    assertThat(spans.one("submit").getParentSpanContext().isValid()).isFalse();
  }

  @Test
  void invalidTraceparentIsIgnored() {
    for (String text :
        List.of("00-zz", "<script>", "00-" + "0".repeat(32) + "-b7ad6b7169203331-01")) {
      watch.called(TX, text);
    }
    submitted();

    assertThat(spans.one("submit").getLinks()).isEmpty();
  }

  @Test
  void announcementAloneStartsNoTrace() {
    frame(TO_ALDER, new Frame.Announce(List.of(ANNOUNCED), false));
    watch.handedOver(TX, "");
    watch.end();

    assertThat(spans.all).isEmpty();
  }

  @Test
  void limitsSpansPerTransaction() {
    submitted();
    for (int i = 0; i < 100; i++) {
      step(new Input.BatchEnded(), send(TO_ALDER, new Frame.Announce(List.of(ANNOUNCED), true)));
      watch.handedOver(TX, "");
    }

    assertThat(spans.all).hasSize(ActiveTrace.MAX_SPANS);
  }

  @Test
  void furtherTransactionEndsTheOldest() {
    List<TxId> asked = new ArrayList<>();
    for (int i = 0; i <= ActiveTraces.MAX; i++) {
      asked.add(TxId.hash(ByteBuffer.allocate(4).putInt(i).array()));
      step(new Input.BatchEnded(), send(TO_ALDER, new Frame.Get(List.of(asked.getLast()))));
    }

    SpanData get = spans.one("get");
    assertThat(get.getAttributes().get(Part.TRANSACTION)).isEqualTo(asked.getFirst().hex());
    assertThat(get.getAttributes().get(Part.UNFINISHED)).isTrue();
  }

  @Test
  void unsampledTransactionHasNoSpans() {
    Spans none = new Spans();
    TransactionWatch blind = none.watch(BIRCH, Sampler.alwaysOff(), () -> now);
    TxSteps unseen = new TxSteps(() -> now, List.of(blind));
    blind.called(TX, "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
    unseen.stepped(
        new Input.Submitted(BODY, CALLER), List.of(new Effect.Save(new Change.Accept(BODY))));
    unseen.stepped(
        new Input.Accepted(TX, 1, true),
        List.of(new Effect.Tell(CALLER, new Report.Accepted(TX, 1, false))));
    blind.end();

    assertThat(none.all).isEmpty();
  }
}
