package dev.sorcha.peer.net.peerport.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two HTTP/2 ends on a line without a rate limit, in virtual time. */
final class ReceiveWindowsTest {

  private static final int FIRST = 1 << 20;
  private static final int STREAM = 3;
  private static final Duration FAR = Duration.ofMillis(600);

  private long nanos;
  private final ReceiveWindows windows = new ReceiveWindows(() -> nanos);
  private final List<EmbeddedChannel> channels = new ArrayList<>();

  private final class Line {
    final Http2ConnectionHandler sending = handler(false);
    final Http2ConnectionHandler receiving = handler(true);
    final EmbeddedChannel sender = new EmbeddedChannel(sending);
    final EmbeddedChannel receiver = new EmbeddedChannel(receiving);

    Line() throws Http2Exception {
      channels.addAll(List.of(sender, receiver));
      windows.install(receiver.pipeline());
      // gRPC also gives the connection the window of a stream.
      receiving
          .decoder()
          .flowController()
          .incrementWindowSize(receiving.connection().connectionStream(), FIRST - 65_535);
      var _ =
          sending
              .encoder()
              .writeHeaders(
                  sender.pipeline().context(sending),
                  STREAM,
                  new DefaultHttp2Headers().method("POST").path("/").scheme("https"),
                  0,
                  false,
                  sender.newPromise());
      carry(sender, receiver);
      carry(receiver, sender);
    }

    /** Keeps the sender busy for some round trips, and returns the stream's window. */
    int windowAfterTransfer(Duration roundTrip) {
      for (int round = 0; round < 5; round++) {
        int room =
            sending.encoder().flowController().windowSize(sending.connection().stream(STREAM));
        ByteBuf data = Unpooled.wrappedBuffer(new byte[room]);
        var _ =
            sending
                .encoder()
                .writeData(
                    sender.pipeline().context(sending),
                    STREAM,
                    data,
                    0,
                    false,
                    sender.newPromise());
        carry(sender, receiver);
        nanos += roundTrip.toNanos();
        carry(receiver, sender);
      }
      return window();
    }

    int window() {
      return receiving
          .decoder()
          .flowController()
          .initialWindowSize(receiving.connection().stream(STREAM));
    }

    void staysIdle() {
      nanos += TimeUnit.SECONDS.toNanos(ReceiveWindows.IDLE_SECONDS);
      receiver.advanceTimeBy(ReceiveWindows.IDLE_SECONDS, TimeUnit.SECONDS);
      var _ = receiver.runScheduledPendingTasks();
    }
  }

  private static Http2ConnectionHandler handler(boolean isServer) {
    return new Http2ConnectionHandlerBuilder()
        .server(isServer)
        .initialSettings(new Http2Settings().initialWindowSize(FIRST))
        .gracefulShutdownTimeoutMillis(0)
        .frameListener(new Http2FrameAdapter())
        .build();
  }

  private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
    from.flush();
    for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  @AfterEach
  void close() {
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
  }

  @Test
  void windowGrowsOnlyOnALongLine() throws Exception {
    assertThat(new Line().windowAfterTransfer(Duration.ofMillis(5))).isEqualTo(FIRST);
    assertThat(new Line().windowAfterTransfer(FAR)).isEqualTo(ReceiveWindows.MAX_BYTES);
  }

  @Test
  void connectionsShareALimitAndAnIdleOneReturnsItsPart() throws Exception {
    Line idle = new Line();
    Line late = new Line();
    for (Line line : List.of(idle, new Line(), new Line())) {
      assertThat(line.windowAfterTransfer(FAR)).isEqualTo(ReceiveWindows.MAX_BYTES);
    }
    assertThat(late.windowAfterTransfer(FAR)).isEqualTo(FIRST);

    idle.staysIdle();

    assertThat(idle.window()).isEqualTo(FIRST);
    assertThat(late.windowAfterTransfer(FAR)).isEqualTo(ReceiveWindows.MAX_BYTES);
  }
}
