package dev.sorcha.peer.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The memory for messages of gRPC calls, in parts of nearly 1 MiB. */
final class CallMemoryTest {

  private static final int PART = (1 << 20) - 1_000;

  private final BodyMemory bodies = new BodyMemory(1 << 20);
  private final int room = (int) (bodies.limit() >> 20);
  private long now;
  private final CallMemory memory = new CallMemory(bodies, () -> now);

  /** A call of {@code Submit}, whose request arrives in parts. */
  private final class Call extends ServerCall<SubmitRequest, SubmitResponse> {

    private final ServerStreamTracer tracer =
        memory.newServerStreamTracer("submit", new Metadata());
    private final ServerCall.Listener<SubmitRequest> listener;
    private final List<SubmitRequest> handled = new ArrayList<>();
    private Optional<Status> end = Optional.empty();

    Call() {
      this("scanner");
    }

    Call(String application) {
      Context own = tracer.filterContext(Context.ROOT);
      Context before = own.attach();
      try {
        listener = memory.interceptCall(this, new Metadata(), (call, headers) -> handler());
        CallMemory.chargeTo(application);
      } finally {
        own.detach(before);
      }
    }

    private ServerCall.Listener<SubmitRequest> handler() {
      return new ServerCall.Listener<>() {
        @Override
        public void onMessage(SubmitRequest message) {
          handled.add(message);
        }
      };
    }

    Call receives(int bytes) {
      now++;
      tracer.inboundWireSize(bytes);
      return this;
    }

    void completes() {
      tracer.inboundMessageRead(0, PART, PART);
      listener.onMessage(SubmitRequest.getDefaultInstance());
    }

    boolean isRefused() {
      return end.filter(status -> status.getCode() == Status.Code.UNAVAILABLE).isPresent();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end = Optional.of(status);
    }

    @Override
    public MethodDescriptor<SubmitRequest, SubmitResponse> getMethodDescriptor() {
      return NodeServiceGrpc.getSubmitMethod();
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(SubmitResponse message) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }

  private List<Call> filled() {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < room; i++) {
      calls.add(new Call().receives(PART));
    }
    return calls;
  }

  @Test
  void fullMemoryRefusesTheLatestCallAndItsRequestIsNotHandled() {
    List<Call> calls = filled();

    Call latest = new Call().receives(PART);
    latest.completes();

    assertThat(latest.isRefused()).isTrue();
    assertThat(latest.handled).isEmpty();
    calls.forEach(Call::completes);
    assertThat(calls).allMatch(call -> !call.isRefused() && call.handled.size() == 1);
  }

  @Test
  void stalledCallMakesRoomForAnother() {
    List<Call> calls = filled();
    Call stalled = calls.removeFirst();
    now += Duration.ofSeconds(CallMemory.STALLED_SECONDS).toNanos();
    calls.forEach(call -> call.receives(1));

    Call latest = new Call().receives(PART);

    assertThat(stalled.isRefused()).isTrue();
    assertThat(latest.isRefused()).isFalse();
  }

  @Test
  void smallCallsSucceedWhileOthersFillTheMemory() {
    filled();

    Call small = new Call().receives(1_000);
    small.completes();

    assertThat(small.handled).hasSize(1);
  }

  @Test
  void smallCallsAreRefusedWhenTheirReserveIsUsed() {
    filled().forEach(Call::completes);
    Call latest = new Call();
    for (int i = 0; i < 4_000 && !latest.isRefused(); i++) {
      latest = new Call().receives(10_000);
    }

    assertThat(latest.isRefused()).isTrue();
  }

  @Test
  void smallCallsBeyondTheirReserveTakeSharedMemory() {
    for (int i = 0; i < 2_000; i++) {
      assertThat(new Call().receives(10_000).isRefused()).isFalse();
    }

    assertThat(bodies.used()).isGreaterThanOrEqualTo(memory.held() - CallMemory.RESERVE);
    assertThat(filled()).anyMatch(Call::isRefused);
    assertThat(memory.held()).isLessThanOrEqualTo(memory.limit());
  }

  @Test
  void completeRequestIsNotRefused() {
    List<Call> calls = filled();
    calls.forEach(Call::completes);

    Call latest = new Call().receives(PART);

    assertThat(latest.isRefused()).isTrue();
    assertThat(calls).noneMatch(Call::isRefused);
  }

  @Test
  void endedCallsReturnTheirMemory() {
    filled().forEach(call -> call.tracer.streamClosed(Status.OK));

    assertThat(memory.held()).isZero();
    assertThat(bodies.used()).isZero();
  }

  @Test
  void waitingCallsAreLimitedHoweverSmallTheirMessagesAre() {
    List<Call> waiting = new ArrayList<>();

    assertThatThrownBy(
            () -> {
              while (waiting.size() <= memory.limit() / CallMemory.WAITING_CALL_BYTES) {
                waiting.add(new Call());
                waiting
                    .getLast()
                    .tracer
                    .filterContext(Context.ROOT)
                    .run(CallMemory::reserveForWaiting);
              }
            })
        .hasMessageContaining("too many calls");

    assertThat(waiting).hasSizeGreaterThan(5_000);
    waiting.forEach(call -> call.tracer.streamClosed(Status.OK));
    assertThat(memory.held()).isZero();
  }

  @Test
  void applicationAboveItsShareLosesOnlyItsOwnCalls() {
    List<Call> calls = filled();
    Call other = new Call("billing").receives(10 * PART);
    calls.getFirst().receives(PART);
    assertThat(other.isRefused()).isFalse();
    assertThat(calls.getLast().isRefused()).isTrue();
  }
}
