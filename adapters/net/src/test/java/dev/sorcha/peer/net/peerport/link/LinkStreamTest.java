package dev.sorcha.peer.net.peerport.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.peerport.codec.LinkCodec;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.LinkFrame;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LinkStreamTest {

  private static final PeerId PEER = new PeerId("a".repeat(64));

  private final List<String> calls = new ArrayList<>();

  /** A peer's invalid message ends the link while the loop writes to it. */
  @Test
  void linkIsClosedAfterTheMessageThatIsBeingWritten() {
    Stream stream = new Stream();
    LinkStream link = linkOn(stream);
    stream.meanwhile = () -> link.abort("invalid");

    link.send(Dialect.OURS, new Frame.Ping(1));
    link.send(Dialect.OURS, new Frame.Ping(2));

    assertThat(calls).containsExactly("message", "close");
  }

  @Test
  void callEndsIfTheCallerFinishesWhileAMessageIsBeingWritten() {
    Stream stream = new Stream();
    LinkStream link = linkOn(stream);
    stream.meanwhile = link::onCallerFinished;

    link.send(Dialect.OURS, new Frame.Ping(1));

    assertThat(calls).containsExactly("message", "complete");
  }

  @Test
  void callEndsIfTheCallerFinishesWhileMessagesWaitForTheLine() {
    Stream stream = new Stream();
    stream.isDeaf = true;
    LinkStream link = linkOn(stream);
    link.send(Dialect.OURS, new Frame.Ping(1));
    link.send(Dialect.OURS, new Frame.Ping(2));

    link.onCallerFinished();

    assertThat(calls).containsExactly("message", "complete");
  }

  @Test
  void callThatBothEndsFinishEndsOnce() {
    LinkStream link = linkOn(new Stream());

    link.finish();
    link.onCallerFinished();

    assertThat(calls).containsExactly("complete");
  }

  @ParameterizedTest
  @CsvSource({
    "true, willing, true",
    "false, asking, true",
    "false, willing, false",
    "true, released, false"
  })
  void priorityOvertakesIfBothEndsCanPaceAndEitherAsks(boolean asks, String peer, boolean isPaced) {
    Stream stream = new Stream();
    NoCore core = new NoCore();
    LinkStream link = linkOn(stream, core);
    if (asks) {
      link.askForPacing();
    }
    PeerInfo self = new PeerInfo(PEER, "", 0, List.of(), new Capabilities(true, true, 0));
    link.send(Dialect.OURS, new Frame.Hello(self, "test"));
    LinkFrame.Builder hello = FragmentFrames.peek(stream.written.getFirst()).toBuilder();
    assertThat(hello.getHello().getWantsPacing()).isEqualTo(asks);
    hello.getHelloBuilder().setWantsPacing(peer.equals("asking"));
    if (peer.equals("released")) {
      hello.getHelloBuilder().clearWantsPacing();
    }
    link.onMessage(FragmentFrames.message(hello.build().toByteString()));
    List<TxId> ids = IntStream.range(0, 100).mapToObj(i -> new TxId(i, 1, 2, 3)).toList();
    IntStream.range(0, 50).forEach(_ -> link.send(Dialect.OURS, new Frame.NotFound(ids)));

    link.sendWithPriority(new Frame.AskPeers(1));
    IntStream.range(0, 100).forEach(_ -> link.onMessage(FragmentFrames.receipt(1, 0)));

    NoCore receiver = new NoCore();
    stream.written.forEach(linkOn(new Stream(), receiver)::onMessage);
    assertThat(receiver.frames).hasSize(52);
    assertThat(((Input.FrameArrived) receiver.frames.getLast()).frame())
        .isInstanceOf(isPaced ? Frame.NotFound.class : Frame.AskPeers.class);
    assertThat(core.reports.contains(new Input.SendQueueAdvanced(PEER))).isEqualTo(isPaced);
  }

  @Test
  void frameWaitsUntilTheStatementsBeforeItAreVerified() {
    NoCore core = new NoCore();
    LinkCodec codec = codec();
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    LinkStream link =
        new LinkStream(
            new LinkId(1), PEER, core, codec, new Stream(), new WireBytes(), memory, _ -> {});
    List<Frame> frames =
        List.of(new Frame.Members.Statements(StatementPage.EMPTY), new Frame.AskPeers(1));
    CompletableFuture<Void> slowDisk = new CompletableFuture<>();
    codec.verifier().execute(0, slowDisk::join);

    frames.forEach(frame -> link.onMessage(codec.encode(Dialect.OURS, frame).getFirst()));
    slowDisk.complete(null);
    codec.verifier().close();

    assertThat(core.frames).map(it -> ((Input.FrameArrived) it).frame()).isEqualTo(frames);
  }

  private static LinkCodec codec() {
    return new LinkCodec(
        new OriginalMessages(PEER, InstantSource.fixed(Instant.EPOCH)),
        TrustRules.open(""),
        (_, _) -> {});
  }

  private LinkStream linkOn(Stream stream) {
    return linkOn(stream, new NoCore());
  }

  private LinkStream linkOn(Stream stream, NoCore core) {
    return new LinkStream(
        new LinkId(1),
        PEER,
        core,
        codec(),
        stream,
        new WireBytes(),
        new PeerMemory(1 << 20, () -> 0, System::nanoTime),
        reason -> calls.add("close"));
  }

  @Test
  void linkThatOpensAfterARenewalGetsTheCertificateAfterItsHello() {
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    PeerMessage certificate = LinkCodec.certificate(List.of());
    Stream stream = new Stream();
    LinkTable links = new LinkTable(false);
    LinkId id = links.nextId();
    links.showCertificate(certificate);
    links.add(
        new LinkStream(id, PEER, new NoCore(), codec(), stream, new WireBytes(), memory, _ -> {}));

    PeerInfo self = new PeerInfo(PEER, "", 0, List.of(), new Capabilities(true, true, 0));
    links.send(id, Dialect.OURS, new Frame.Hello(self, "test"));
    links.send(id, Dialect.OURS, new Frame.Ping(1));

    assertThat(stream.written)
        .hasSize(3)
        .containsOnlyOnce(certificate)
        .element(1)
        .isEqualTo(certificate);
  }

  @ParameterizedTest
  @CsvSource({"leaf, false", "full, true"})
  void fastClockOfAPeerMovesTheTimeUnlessItIsALeaf(String role, boolean moves, @TempDir Path folder)
      throws IOException {
    Instant now = Instant.now();
    Certificate[] chain = {
      Authority.create("acme", folder.resolve("key"), folder.resolve("root"), new char[0], now)
          .issue(TestKeys.pair("shop").getPublic(), PEER, "shop", role, Duration.ofDays(1), now)
    };
    LinkStream link = linkOn(new Stream());
    link.onSecured(
        (SSLSession)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (_, method, _) -> method.getName().equals("getPeerCertificates") ? chain : null));
    LinkTable links = new LinkTable(false);
    links.add(link);

    PeerMessage ping = codec().encode(Dialect.OURS, new Frame.Ping(1)).getFirst();
    link.onMessage(ping.toBuilder().setTimestamp(now.plusSeconds(3_600).toEpochMilli()).build());

    assertThat(links.clockOffset().latest(now).isAfter(now)).isEqualTo(moves);
  }

  @Test
  void peersGetTheTimeOnceAfterTheClockIsSet() {
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    Stream stream = new Stream();
    AtomicLong step = new AtomicLong();
    LinkTable links = new LinkTable(false, () -> Instant.now().plusSeconds(step.get()));
    LinkId id = links.nextId();
    links.add(
        new LinkStream(id, PEER, new NoCore(), codec(), stream, new WireBytes(), memory, _ -> {}));
    PeerInfo self = new PeerInfo(PEER, "", 0, List.of(), new Capabilities(true, true, 0));
    links.send(id, Dialect.OURS, new Frame.Hello(self, "test"));
    links.flush();
    assertThat(stream.written).hasSize(1);

    step.set(-3_600);
    links.flush();
    links.flush();

    assertThat(stream.written)
        .hasSize(2)
        .endsWith(codec().encode(Dialect.OURS, new Frame.Pong(0)).getFirst());
  }

  @Test
  void waitingAnnouncementsCountWithTheirObjects() {
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    LinkStream link =
        new LinkStream(
            new LinkId(1),
            PEER,
            new NoCore(),
            codec(),
            new Stream(),
            new WireBytes(),
            memory,
            _ -> {});
    List<Announcement> entries =
        IntStream.range(0, 1_000).mapToObj(i -> new Announcement(new TxId(i, 1, 2, 3), 9)).toList();
    PeerMessage message =
        codec().encode(Dialect.OURS, new Frame.Announce(entries, false)).getFirst();

    link.onMessage(message);

    assertThat(memory.held())
        .isEqualTo(message.getSerializedSize() + 1_000L * LinkStream.ANNOUNCEMENT_BYTES);
  }

  @Test
  void linkThatGivesWayLeavesNoMessageForTheCore() {
    NoCore core = new NoCore();
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    LinkStream link =
        new LinkStream(
            new LinkId(1), PEER, core, codec(), new Stream(), new WireBytes(), memory, _ -> {});
    Transaction body = Transaction.of(new byte[900_000]);
    PeerMessage message = codec().encode(Dialect.OURS, new Frame.Body(body.id(), body)).getFirst();
    link.onMessage(message);
    assertThat(core.frames).hasSize(1);

    link.onMessage(message);

    assertThat(core.frames).isEmpty();
    assertThat(memory.held()).isZero();
  }

  @Test
  void smallUnreadMessagesCountWithTheirObjects() {
    Stream stream = new Stream();
    stream.isDeaf = true;

    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    LinkStream link =
        new LinkStream(
            new LinkId(1), PEER, new NoCore(), codec(), stream, new WireBytes(), memory, _ -> {});

    IntStream.rangeClosed(0, 1_000).forEach(i -> link.send(Dialect.OURS, new Frame.Pong(i)));

    assertThat(memory.held()).isGreaterThan(1_000L * OutboundQueue.MESSAGE_BYTES);
  }

  /** Ends a served link whose peer has not read a large message. */
  private LinkStream endedUnread(PeerMemory memory) {
    Stream stream = new Stream();
    stream.isDeaf = true;

    LinkStream link =
        new LinkStream(
            new LinkId(1), PEER, new NoCore(), codec(), stream, new WireBytes(), memory, _ -> {});
    link.onCallServed(() -> calls.add("disconnect"));
    Transaction body = Transaction.of(new byte[900_000]);
    link.send(Dialect.OURS, new Frame.Body(body.id(), body));
    link.abort("invalid");
    return link;
  }

  @Test
  void unreadMessageCountsUntilItsCallEnds() {
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, System::nanoTime);
    LinkStream link = endedUnread(memory);
    assertThat(memory.held()).isGreaterThan(900_000);

    link.onCallEnded();

    assertThat(memory.held()).isZero();
    assertThat(calls).containsExactly("message");
  }

  @Test
  void unreadMessageGivesWayWithItsConnection() {
    PeerMemory memory = new PeerMemory(1 << 20, () -> 0, () -> 0);
    var _ = endedUnread(memory);

    memory.holder(() -> 200_000, () -> {}).update();

    assertThat(memory.held()).isEqualTo(200_000);
    assertThat(calls).containsExactly("message", "disconnect");
  }

  /** A core that handles nothing. */
  private static final class NoCore implements CoreInbox {

    private final List<Input> frames = new ArrayList<>();
    private final List<Input> reports = new ArrayList<>();

    @Override
    public void withdraw(LinkId link) {
      frames.clear();
    }

    @Override
    public void put(Input input) {
      reports.add(input);
    }

    @Override
    public void put(Input input, Runnable stepped) {
      frames.add(input);
    }

    @Override
    public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
      return new CompletableFuture<>();
    }
  }

  /** Runs an action between the decision to write a message and the write. */
  private final class Stream extends ServerCallStreamObserver<PeerMessage> {

    private final List<PeerMessage> written = new ArrayList<>();
    private Runnable meanwhile = () -> {};

    /** Whether the transport takes only one message. */
    private boolean isDeaf;

    @Override
    public void setMessageCompression(boolean enable) {
      meanwhile.run();
    }

    @Override
    public void onNext(PeerMessage message) {
      calls.add("message");
      written.add(message);
    }

    @Override
    public boolean isReady() {
      return !isDeaf || calls.isEmpty();
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void request(int count) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {
      calls.add("complete");
    }
  }
}
