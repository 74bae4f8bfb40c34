package dev.sorcha.peer.telemetry.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DerivedIdsTest {

  private static final PeerId BIRCH = new PeerId("b".repeat(64));
  private static final PeerId CEDAR = new PeerId("c".repeat(64));

  private static TxId transaction(int number) {
    return TxId.hash(ByteBuffer.allocate(4).putInt(number).array());
  }

  @Test
  void theTraceIsTheFirstHalfOfTheHash() {
    TxId id = transaction(1);

    assertThat(DerivedIds.trace(id)).isEqualTo(id.hex().substring(0, 32));
    assertThat(TraceId.isValid(DerivedIds.trace(id))).isTrue();
  }

  @Test
  void hashWithLeadingZerosHasAValidTrace() {
    assertThat(TraceId.isValid(DerivedIds.trace(new TxId(0, 0, 1, 2)))).isTrue();
  }

  /** Fixed value: nodes of all versions must derive the same ID, or traces break apart. */
  @Test
  void mainSpanDependsOnTransactionAndNode() {
    assertThat(DerivedIds.mainSpan(transaction(1), BIRCH)).isEqualTo("de813177f95c97cb");
  }

  @Test
  void everyNodeHasItsOwnMainSpan() {
    Set<String> spans = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      spans.add(DerivedIds.mainSpan(transaction(i), BIRCH));
      spans.add(DerivedIds.mainSpan(transaction(i), CEDAR));
    }

    assertThat(spans).hasSize(2_000).allMatch(SpanId::isValid);
  }

  @Test
  void derivedIdIsUsedOnce() {
    DerivedIds ids = new DerivedIds();
    ids.next(DerivedIds.trace(transaction(1)), Optional.of("00000000000000aa"));

    assertThat(ids.generateTraceId()).isEqualTo(DerivedIds.trace(transaction(1)));
    assertThat(ids.generateSpanId()).isEqualTo("00000000000000aa");
    assertThat(ids.generateSpanId()).isNotEqualTo("00000000000000aa");
  }

  private static ActiveTraces ways(double ratio) {
    return new ActiveTraces(Sampler.traceIdRatioBased(ratio), Spans.writerToNowhere());
  }

  @Test
  void hashDecidesTheSampling() {
    ActiveTraces here = ways(0.01);
    ActiveTraces there = ways(0.01);
    ActiveTraces more = ways(0.1);
    int followed = 0;
    int ofMore = 0;
    for (int i = 0; i < 20_000; i++) {
      TxId id = transaction(i);
      assertThat(here.isFollowed(id)).isEqualTo(there.isFollowed(id));
      followed += here.isFollowed(id) ? 1 : 0;
      ofMore += more.isFollowed(id) ? 1 : 0;
      // A node with a higher ratio traces all transactions of a node with a lower one.
      assertThat(!here.isFollowed(id) || more.isFollowed(id)).isTrue();
    }

    // Expected 200 and 2,000, with four standard deviations to either side.
    assertThat(followed).isBetween(144, 256);
    assertThat(ofMore).isBetween(1_830, 2_170);
  }
}
