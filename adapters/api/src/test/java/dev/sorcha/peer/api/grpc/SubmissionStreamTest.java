package dev.sorcha.peer.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.SubmissionSource;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SubmissionStreamTest {

  private static final SubmitRequest REQUEST =
      SubmitRequest.newBuilder().setData(ByteString.copyFromUtf8("t")).build();

  private static final SubmitRequest LARGE =
      SubmitRequest.newBuilder().setData(ByteString.copyFrom(new byte[1 << 20])).build();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final Uploads uploads = new Uploads(node.services().submitter(), new BodyMemory(1 << 20));

  /** The submissions that have reached the core, which answers when the test says so. */
  private final List<Input.Submitted> inCore = Collections.synchronizedList(new ArrayList<>());

  private final List<Thread> writers = new ArrayList<>();
  private final StreamWindow.Totals all = new StreamWindow.Totals();

  @AfterEach
  void endWriters() {
    writers.forEach(Thread::interrupt);
  }

  @Test
  void streamsShareTheRoomInTheCore() throws InterruptedException {
    node.core.withhold(Input.Submitted.class, inCore::add);
    Client first = new Client();
    Client second = new Client();
    assertThat(first.sendAll(REQUEST)).isEqualTo(4_096);
    assertThat(second.sendAll(REQUEST)).isEqualTo(16);

    await().until(() -> inCore.size() == 4_096 + 16);
    List.copyOf(inCore.subList(4_096, 4_096 + 16)).forEach(this::refuse);

    assertThat(second.sendAll(REQUEST)).isEqualTo(16);
    assertThat(first.sendAll(REQUEST)).isZero();
  }

  @Test
  void streamReadsOneMessageBeforeItKnowsTheirSize() throws InterruptedException {
    node.core.withhold(Input.Submitted.class, inCore::add);

    assertThat(new Client().sendAll(LARGE)).isEqualTo(8);
  }

  @Test
  void smallMessageDoesNotLetMoreLargeOnesIn() throws InterruptedException {
    node.core.withhold(Input.Submitted.class, inCore::add);
    Client client = new Client();
    client.requested.acquire();
    client.stream.onRead(REQUEST.getSerializedSize());
    client.stream.onNext(REQUEST);

    assertThat(client.sendAll(LARGE)).isEqualTo(8);
  }

  @Test
  void largestPermittedTransactionFitsIntoAnIdleStream() {
    assertThat(new StreamWindow(all, "test", 1, _ -> {}).fits(64 << 20)).isTrue();
  }

  @Test
  void cancelledStreamsHoldTheirMemoryUntilTheCoreAnswers() throws InterruptedException {
    node.core.withhold(Input.Submitted.class, inCore::add);
    StreamWindow probe = new StreamWindow(all, "test", 1, _ -> {});
    int sent = 0;
    for (int i = 0; i < 18; i++) {
      sent += new Client().sendAll(LARGE);
      writers.getLast().interrupt();
      writers.getLast().join();
    }
    assertThat(sent).isEqualTo(32);
    assertThat(probe.fits(1 << 20)).isFalse();

    await().until(() -> inCore.size() == 32);
    inCore.forEach(this::refuse);

    await().until(() -> probe.fits(32 << 20));
  }

  @Test
  void smallMessagesOfCancelledStreamsAreLimitedToo() {
    for (int i = 0; i < 1_024; i++) {
      StreamWindow window = new StreamWindow(all, "test", 1, _ -> {});
      assertThat(window.fits(64 << 10)).isTrue();
      window.onEnteredCore(1, 64 << 10);
      window.onArrived(1, 64 << 10);
      window.close();
    }

    assertThat(new StreamWindow(all, "test", 1, _ -> {}).fits(1 << 10)).isFalse();
  }

  @Test
  void applicationThatFillsTheMemoryLeavesRoomForAnother() {
    StreamWindow greedy = new StreamWindow(all, "scanner", 1, _ -> {});
    greedy.onArrived(32, 32 << 20);

    assertThat(greedy.fits(1 << 20)).isFalse();
    assertThat(new StreamWindow(all, "billing", 1, _ -> {}).fits(10 << 20)).isTrue();
  }

  private void refuse(Input.Submitted asked) {
    node.core.reply(
        asked, new Report.Refused(asked.transaction().id(), Report.Refusal.QUEUE_FULL, "full"));
  }

  /** An application that sends as much as the node requests, and reads nothing. */
  private final class Client extends ServerCallStreamObserver<SubmitStreamResponse> {

    private final Semaphore requested = new Semaphore(0);
    private final SubmissionStream<SubmitRequest, SubmitStreamResponse> stream;

    Client() throws InterruptedException {
      stream =
          new SubmissionStream<>(
              SubmissionStream.SINGLE,
              node.services().submitter(),
              uploads,
              all,
              new SubmissionSource("test", Optional.empty()),
              this);
      writers.add(Thread.ofVirtual().start(this::answer));
      requested.acquire();
      requested.release();
    }

    private void answer() {
      try {
        stream.answer();
      } catch (InterruptedException | RuntimeException over) {
        return;
      }
    }

    int sendAll(SubmitRequest request) {
      int sent = 0;
      for (; requested.tryAcquire(); sent++) {
        stream.onRead(request.getSerializedSize());
        stream.onNext(request);
      }
      return sent;
    }

    @Override
    public void request(int count) {
      requested.release(count);
    }

    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void onNext(SubmitStreamResponse answer) {}

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }
}
