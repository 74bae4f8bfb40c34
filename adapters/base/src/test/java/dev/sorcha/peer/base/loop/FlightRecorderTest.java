package dev.sorcha.peer.base.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Transaction;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class FlightRecorderTest {

  private final FlightRecorder recorder = new FlightRecorder();

  private static Input.Submitted submitted(int bytes) {
    return new Input.Submitted(Transaction.of(new byte[bytes]), new ReplyTo<>(1));
  }

  @Test
  void keepsTheNewest() {
    for (int bytes = 1; bytes <= 60; bytes++) {
      recorder.record(submitted(bytes));
    }
    assertThat(recorder.last()).hasSize(50).first().isEqualTo(submitted(11));
    assertThat(recorder.last()).last().isEqualTo(submitted(60));
  }

  @Test
  void keepsNoLargeBody() {
    Input large = submitted(1 << 20);
    recorder.record(large);
    assertThat(recorder.last()).containsExactly(large.toString());
  }

  @Test
  void keepsTheEndsOfALongPush() {
    List<Pushed> bodies =
        IntStream.range(1_000, 1_040)
            .mapToObj(bytes -> Transaction.of(new byte[bytes]))
            .map(body -> new Pushed(body.id(), body, 1, 0))
            .toList();
    recorder.record(new Input.FrameArrived(new LinkId(7), new Frame.Push(bodies, true), true));
    assertThat(recorder.last())
        .singleElement()
        .asString()
        .contains("40 bodies", "1000 bytes", "1039 bytes");
  }

  /** An idle node would keep up to a million IDs for long. */
  @Test
  void keepsNoStoredState() {
    Input started = new Input.Started(StoredState.EMPTY, List.of());
    recorder.record(started);
    assertThat(recorder.last()).containsExactly(started.toString());
  }
}
