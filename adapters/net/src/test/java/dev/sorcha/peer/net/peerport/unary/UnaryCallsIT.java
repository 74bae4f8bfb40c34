package dev.sorcha.peer.net.peerport.unary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.TwoPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcome of calls between two peer ports, also if their channel is closed. */
@Tag("system")
final class UnaryCallsIT {

  private static final Request.Ping PING = new Request.Ping();
  private static final Response.Pong PONG = new Response.Pong(PING, NetworkState.ONLINE);

  @TempDir Path folder;
  @AutoClose private TwoPorts ports;

  @BeforeEach
  void open() throws IOException {
    ports = new TwoPorts(folder);
  }

  @Test
  void callInProgressIsAnsweredAfterHangUp() throws Exception {
    ports.caller.call(ports.calledId, ports.address(), Transport.GRPC, PING);
    TwoPorts.Asked asked = next(ports.asked);
    ports.caller.hangUp(ports.calledId, ports.address());

    asked.answer().complete(PONG);

    assertThat(next(ports.outcomes)).isEqualTo(new Input.Answered(ports.calledId, PONG));
  }

  /** The channel had not even connected. */
  @Test
  void callJustBeforeHangUpIsAnswered() throws Exception {
    ports.caller.call(ports.calledId, ports.address(), Transport.GRPC, PING);
    ports.caller.hangUp(ports.calledId, ports.address());

    next(ports.asked).answer().complete(PONG);

    assertThat(next(ports.outcomes)).isEqualTo(new Input.Answered(ports.calledId, PONG));
  }

  @Test
  void callAfterHangUpConnectsAgain() throws Exception {
    for (int i = 0; i < 3; i++) {
      ports.caller.call(ports.calledId, ports.address(), Transport.GRPC, PING);
      next(ports.asked).answer().complete(PONG);
      assertThat(next(ports.outcomes)).isEqualTo(new Input.Answered(ports.calledId, PONG));
      ports.caller.hangUp(ports.calledId, ports.address());
    }
  }

  @Test
  void hangUpWithoutAChannelChangesNothing() throws Exception {
    ports.caller.hangUp(ports.calledId, ports.address());
    ports.caller.call(ports.calledId, ports.address(), Transport.GRPC, PING);

    next(ports.asked).answer().complete(PONG);

    assertThat(next(ports.outcomes)).isEqualTo(new Input.Answered(ports.calledId, PONG));
  }

  /** The limit is one channel, and calls to four other peers begin while a call waits. */
  @Test
  void callInProgressIsAnsweredAfterItsChannelIsReplaced() throws Exception {
    try (ExecutorService owner = Executors.newSingleThreadExecutor();
        ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      UnaryCalls calls = ports.calls(owner, 1);
      calls.call(ports.calledId, ports.address(), PING);
      TwoPorts.Asked asked = next(ports.asked);
      PeerAddress at = new PeerAddress("127.0.0.1", silent.getLocalPort());
      for (int i = 0; i < 4; i++) {
        calls.call(outsider(i), at, new Request.ListPeers(10));
      }
      // When this call arrives, the owner has handled the others.
      calls.call(ports.calledId, ports.address(), PING);
      TwoPorts.Asked later = next(ports.asked);

      asked.answer().complete(PONG);
      assertThat(next(ports.outcomes)).isEqualTo(new Input.Answered(ports.calledId, PONG));
      later.answer().complete(PONG);
      assertThat(next(ports.outcomes)).isEqualTo(new Input.Answered(ports.calledId, PONG));
      calls.close();
    }
  }

  private static PeerId outsider(int number) {
    return new PeerId(String.format(Locale.ROOT, "%064x", number));
  }

  /** During gRPC's own backoff, a call would fail at once. */
  @Test
  void nextCallReachesARestartedPeer() throws Exception {
    PeerAddress at = ports.address();
    ports.closeCalled();
    for (int i = 0; i < 5; i++) {
      ports.caller.call(ports.calledId, at, Transport.GRPC, PING);
      assertThat(failed(next(ports.outcomes)).kind()).isEqualTo(Failure.Kind.NOT_LISTENING);
    }
    try (ServerSocket back = new ServerSocket(at.port(), 1, InetAddress.getLoopbackAddress())) {
      back.setSoTimeout(20_000);
      ports.caller.call(ports.calledId, at, Transport.GRPC, PING);

      assertThat(back.accept().isConnected()).isTrue();
      assertThat(ports.outcomes).isEmpty();
    }
  }

  @Test
  void unexpectedKeyMeansIdentity() throws Exception {
    ports.caller.call(outsider(1), ports.address(), Transport.GRPC, PING);

    assertThat(failed(next(ports.outcomes)).kind()).isEqualTo(Failure.Kind.IDENTITY);
  }

  @Test
  void readsAHundredPeersOfALongerList() throws Exception {
    Request.ListPeers list = new Request.ListPeers(100);
    ports.caller.call(ports.calledId, ports.address(), Transport.GRPC, list);
    List<PeerInfo> infos =
        IntStream.range(0, 150)
            .mapToObj(i ->
                new PeerInfo(
                    outsider(i), "192.0.2.1", 5001, List.of(), new Capabilities(true, true, 1)))
            .toList();

    next(ports.asked).answer().complete(new Response.Peers(list, infos, 150));

    assertThat(next(ports.outcomes))
        .isEqualTo(
            new Input.Answered(
                ports.calledId, new Response.Peers(list, infos.subList(0, 100), 150)));
  }

  /** Legacy peers dial the host of a registration. */
  @ParameterizedTest
  @EnumSource(
      value = Transport.class,
      names = {"GRPC", "REST"})
  void registrationWithoutAHostNamesTheLocalAddress(Transport transport) throws Exception {
    PeerInfo claim =
        new PeerInfo(ports.callerId, "", 5001, List.of(), new Capabilities(true, true, 1));

    ports.caller.call(ports.calledId, ports.address(), transport, new Request.Register(claim));

    assertThat(next(ports.asked).call().request())
        .isEqualTo(new Request.Register(claim.withHost("127.0.0.1")));
  }

  /** With the usual 10 s, the failure would come after that of the call that began first. */
  @ParameterizedTest
  @EnumSource(
      value = Transport.class,
      names = {"GRPC", "REST"})
  void notificationHasItsOwnTimeout(Transport transport) throws Exception {
    CallTimeouts timeouts = new CallTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(30));
    try (TwoPorts impatient = new TwoPorts(folder.resolve("impatient"), timeouts)) {
      Request notify = new Request.Notify(new Announcement(TxId.parse("1".repeat(64)), 1));
      impatient.caller.call(impatient.calledId, impatient.address(), transport, PING);
      next(impatient.asked);
      impatient.caller.call(impatient.calledId, impatient.address(), transport, notify);

      assertThat(next(impatient.outcomes))
          .isInstanceOfSatisfying(
              Input.CallFailed.class,
              call -> {
                assertThat(call.request()).isEqualTo(notify);
                assertThat(call.failure().kind()).isEqualTo(Failure.Kind.TIMED_OUT);
              });
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Transport.class,
      names = {"GRPC", "REST"})
  void countsTheBytesThatCompressionSaves(Transport transport) throws Exception {
    Transaction zeros = Transaction.of(new byte[50_000]);
    Request.Get get = new Request.Get(zeros.id());
    ports.caller.call(ports.calledId, ports.address(), transport, get);
    next(ports.asked).answer().complete(new Response.Found(get, zeros));

    assertThat(next(ports.outcomes)).isInstanceOf(Input.Answered.class);
    await()
        .untilAsserted(
            () -> assertThat(ports.called.traffic().savedBytes()).isBetween(49_000L, 50_100L));
    assertThat(ports.caller.traffic().savedBytes()).isZero();
  }

  @Test
  void resumedStreamCarriesOnlyTheMissingChunks() throws Exception {
    Chunk last = Chunk.of(new byte[] {1, 2, 3});
    ports.chunks.put(2, last);

    Request.Stream stream = streamOfThreeChunks(last, 2);

    assertThat(List.of(next(ports.outcomes), next(ports.outcomes)))
        .containsExactlyInAnyOrder(
            new Input.Served(ports.callerId, last.digest()),
            new Input.Answered(
                ports.calledId, new Response.Part(stream, 2, stream.sizeBytes(), last)));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, -1})
  void streamCannotBeginOutsideTheBody(int skipChunks) throws Exception {
    streamOfThreeChunks(Chunk.of(new byte[1]), skipChunks);

    assertThat(failed(next(ports.outcomes)).detail()).contains("skip_chunks", "expected: 0..2");
  }

  private Request.Stream streamOfThreeChunks(Chunk last, int skipChunks) throws Exception {
    TxId id = last.digest();
    Request.Stream stream = new Request.Stream(id, 2 * Chunk.SIZE + last.size(), skipChunks);
    ports.caller.call(ports.calledId, ports.address(), Transport.GRPC, stream);
    Manifest manifest = new Manifest(stream.sizeBytes(), List.of(id, id, id));
    next(ports.asked).answer().complete(new Response.Contents(stream, manifest));
    return stream;
  }

  private static Failure failed(Input input) {
    assertThat(input).isInstanceOf(Input.CallFailed.class);
    return ((Input.CallFailed) input).failure();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(20, TimeUnit.SECONDS);
    assertThat(next).as("something within 20 s").isNotNull();
    return next;
  }
}
