package dev.sorcha.peer.node.topics.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.topics.envelope.EnvelopeHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Envelopes are written as "epoch:number", and have one message each. */
final class MessageOrderTest {

  private static final PeerId MILL = new PeerId("a".repeat(64));
  private static final PeerId NEW_KEY = new PeerId("b".repeat(64));
  private static final Origin MEMBER = new Origin(MILL, "mill", Origin.Standing.MEMBER, true);
  private static final long NODE_STARTED = 50;

  private final Map<PeerId, Origin> members = new HashMap<>(Map.of(MILL, MEMBER));
  private final List<String> delivered = new ArrayList<>();
  private final StreamTable streams = new StreamTable(Map.of());
  private final MessageOrder order =
      new MessageOrder(
          streams,
          key -> members.getOrDefault(key, Origin.of(key, Optional.empty(), true)),
          NODE_STARTED,
          this::note);
  private long sequence;

  private void note(MessageOrder.Released released) {
    EnvelopeHeader header = released.envelope().header();
    StringBuilder text = new StringBuilder(header.epoch() + ":" + header.firstNumber());
    if (released.placement().kind() != Placement.Kind.NEXT) {
      text.append(' ').append(released.placement().kind().word());
    }
    for (NumberRange range : released.placement().missing()) {
      text.append(" lacking %d:%d-%d".formatted(range.epoch(), range.first(), range.last()));
    }
    delivered.add(text + (released.origin().isTrusted() ? "" : " stranger"));
  }

  /** Epoch n is published at the times from 100 n, and follows the second message of epoch n-1. */
  private void arrive(String... envelopes) {
    for (String text : envelopes) {
      String[] parts = text.split(":", -1);
      long epoch = Long.parseLong(parts[0]);
      var _ = offer(MILL, header(epoch, Long.parseLong(parts[1]), epoch - 1, epoch == 1 ? 0 : 2));
    }
  }

  private static EnvelopeHeader header(
      long epoch, long number, long followsEpoch, long followsNumber) {
    long previous = number > 1 ? 100 * epoch + number - 1 : 100 * followsEpoch + followsNumber;
    return new EnvelopeHeader(
        "stock", epoch, number, followsEpoch, followsNumber, 100 * epoch + number, previous);
  }

  private boolean offer(PeerId key, EnvelopeHeader header) {
    TxId id = new TxId(++sequence, 0, 0, 0);
    return order.offer(
        new VerifiedEnvelope(sequence, id, 100, 0, id, key, header, 1, false, List.of()));
  }

  private void pass(Duration time) {
    assertThat(order.onTick(time, true)).isEmpty();
  }

  @Test
  void envelopesThatArriveBackwardsAreDeliveredInOrder() {
    arrive("3:1", "2:2", "2:1", "1:2", "1:1");

    assertThat(delivered).containsExactly("1:1", "1:2", "2:1", "2:2", "3:1");
    assertThat(order.waiting()).isZero();
  }

  @Test
  void messageFromBeforeAnEpochThatFollowsNothingIsLate() {
    var _ = offer(MILL, header(2, 1, 0, 0));
    arrive("1:1");

    assertThat(delivered).containsExactly("2:1", "1:1 late");
  }

  @Test
  void waitsEndSideBySideAndWhatWasMissingIsLate() {
    arrive("1:1", "1:4", "1:6");
    pass(MessageOrder.GAP_TIMEOUT.minusSeconds(1));
    assertThat(delivered).containsExactly("1:1");

    pass(Duration.ofSeconds(1));
    arrive("1:3", "1:7", "1:3");

    assertThat(delivered)
        .containsExactly(
            "1:1", "1:4 lacking 1:2-3", "1:6 lacking 1:5-5", "1:3 late", "1:7", "1:3 reused");
  }

  @Test
  void nodeThatIsCutOffOrCatchingUpWaitsForADay() {
    arrive("1:1", "1:3");

    assertThat(order.onTick(MessageOrder.MAX_WAIT.minusSeconds(1), false)).isEmpty();
    assertThat(delivered).hasSize(1);
    assertThat(order.onTick(Duration.ofSeconds(1), false)).isEmpty();
    assertThat(delivered).endsWith("1:3 lacking 1:2-2");
  }

  @Test
  void backlogThatKeepsArrivingExtendsTheWait() {
    arrive("1:1", "1:5");
    for (String next : List.of("1:2", "1:3", "1:4")) {
      pass(Duration.ofSeconds(20));
      arrive(next);
    }

    assertThat(delivered).containsExactly("1:1", "1:2", "1:3", "1:4", "1:5");
  }

  @Test
  void lostEndOfAnEpochIsNamedAndThenLate() {
    arrive("1:1", "2:1");
    pass(MessageOrder.GAP_TIMEOUT);
    arrive("1:2");

    assertThat(delivered).containsExactly("1:1", "2:1 lacking 1:2-2", "1:2 late");
  }

  @Test
  void epochsBehindAWhollyLostOneAreLate() {
    arrive("1:1", "4:1");
    pass(MessageOrder.GAP_TIMEOUT);
    arrive("1:2", "2:1", "3:2", "4:2");

    assertThat(delivered)
        .containsExactly("1:1", "4:1 lacking 3:1-2", "1:2 late", "2:1 late", "3:2 late", "4:2");
  }

  @Test
  void whatPredatesTheNodeIsNoGap() {
    assertThat(offer(MILL, new EnvelopeHeader("stock", 1, 500, 0, 0, 60, NODE_STARTED - 1)))
        .isTrue();

    pass(MessageOrder.PREDATING_TIMEOUT);

    assertThat(delivered).containsExactly("1:500");
  }

  @Test
  void restoredOriginIsNotHeldUpEvenIfItFollowsAForgottenEpoch() {
    for (int epoch = 1; epoch <= 20; epoch++) {
      arrive(epoch + ":1", epoch + ":2");
    }
    delivered.clear();

    assertThat(offer(MILL, header(30, 1, 19, 1))).isTrue();
    assertThat(offer(MILL, header(31, 1, 2, 1))).isTrue();

    assertThat(delivered).containsExactly("30:1", "31:1");
  }

  @Test
  void replayIsNeverTheNextMessage() {
    for (int epoch = 1; epoch <= 20; epoch++) {
      arrive(epoch + ":1", epoch + ":2");
    }
    delivered.clear();

    for (int epoch = 1; epoch <= 20; epoch++) {
      arrive(epoch + ":1", epoch + ":2");
    }
    arrive("20:3");

    assertThat(delivered.removeLast()).isEqualTo("20:3");
    assertThat(delivered).hasSize(40).allMatch(it -> it.endsWith("late") || it.endsWith("reused"));
  }

  @Test
  void newKeyWaitsForTheMemberListAndContinuesItsMember() {
    arrive("1:1");
    assertThat(offer(NEW_KEY, header(2, 1, 1, 2))).isTrue();
    members.put(NEW_KEY, MEMBER);
    pass(Duration.ofSeconds(1));
    arrive("1:2");

    assertThat(delivered).containsExactly("1:1", "1:2", "2:1");
  }

  @Test
  void strangerCannotMoveAMembersNumbers() {
    arrive("1:1");
    assertThat(offer(NEW_KEY, header(2, 1, 1, 1_000))).isTrue();
    pass(MessageOrder.GAP_TIMEOUT);
    pass(MessageOrder.GAP_TIMEOUT);
    arrive("1:2");

    assertThat(delivered).containsExactly("1:1", "2:1 lacking 1:1-1000 stranger", "1:2");
  }

  @Test
  void fullTableRefusesOnlyEnvelopesThatWouldWait() {
    for (int number = 3; number < 3 + MessageOrder.MAX_WAITING; number++) {
      assertThat(offer(MILL, header(1, number, 0, 0))).isTrue();
    }

    assertThat(offer(MILL, header(1, 1_000_000, 0, 0))).isFalse();
    arrive("1:1", "1:2");
    assertThat(delivered).hasSize(MessageOrder.MAX_WAITING + 2);
  }

  @Test
  void savedStreamKeepsItsHoles() throws IOException {
    arrive("1:1", "1:4");
    pass(MessageOrder.GAP_TIMEOUT);
    StreamKey key = new StreamKey(MILL, "stock", true);
    var bytes = new ByteArrayOutputStream();
    streams.get(key).writeTo(new DataOutputStream(bytes));
    var saved =
        OriginStream.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    var restarted =
        new MessageOrder(new StreamTable(Map.of(key, saved)), _ -> MEMBER, 0, this::note);

    for (long number : List.of(2L, 4L, 5L)) {
      TxId id = new TxId(0, number, 0, 0);
      assertThat(
              restarted.offer(
                  new VerifiedEnvelope(
                      10 + number,
                      id,
                      1,
                      0,
                      id,
                      MILL,
                      header(1, number, 0, 0),
                      1,
                      false,
                      List.of())))
          .isTrue();
    }

    assertThat(delivered).endsWith("1:2 late", "1:4 reused", "1:5");
  }
}
