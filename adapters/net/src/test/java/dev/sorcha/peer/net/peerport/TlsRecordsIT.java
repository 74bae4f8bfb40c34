package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The size of the TLS records between two real ports. */
@Tag("system")
@Timeout(60)
final class TlsRecordsIT {

  private static final int LENGTH_OFFSET = 3;

  private final AtomicInteger longest = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void onlyAPacedLinkStartsWithShortRecords(boolean isPaced, boolean isUpload, @TempDir Path folder)
      throws Exception {
    Wire wire =
        pipeline ->
            pipeline.addLast(
                new LengthFieldBasedFrameDecoder(1 << 16, LENGTH_OFFSET, 2), new Meter());
    try (var ports = new TwoPorts(folder, CallTimeouts.DEFAULT, FrontEnds.NONE, wire, isPaced)) {
      ports.caller.dial(new Effect.Dial(ports.address(), Optional.empty(), Transport.GRPC_STREAM));
      Capabilities all = new Capabilities(true, true, 0);
      LinkId accepted = ports.next(Input.LinkUp.class).link();
      ports.called.send(
          accepted,
          Dialect.OURS,
          new Frame.Hello(new PeerInfo(ports.calledId, "", 0, List.of(), all), "test"));
      LinkId dialled = ports.next(Input.LinkUp.class).link();
      ports.caller.send(
          dialled,
          Dialect.OURS,
          new Frame.Hello(new PeerInfo(ports.callerId, "", 0, List.of(), all), "test"));
      ports.next(Input.FrameArrived.class);
      ports.next(Input.FrameArrived.class);
      longest.set(0);
      Frame frame =
          new Frame.NotFound(IntStream.range(0, 150).mapToObj(i -> new TxId(i, 1, 2, 3)).toList());

      (isUpload ? ports.caller : ports.called)
          .send(isUpload ? dialled : accepted, Dialect.OURS, frame);

      assertThat(ports.next(Input.FrameArrived.class).frame()).isEqualTo(frame);
      assertThat(longest.get()).isBetween(isPaced ? 2_000 : 4_800, isPaced ? 2_100 : 5_000);
    }
  }

  private final class Meter extends ChannelDuplexHandler {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      measure(message);
      context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      measure(message);
      var _ = context.write(message, promise);
    }

    private void measure(Object message) {
      if (message instanceof ByteBuf bytes && bytes.isReadable()) {
        longest.accumulateAndGet(
            bytes.getUnsignedShort(bytes.readerIndex() + LENGTH_OFFSET), Math::max);
      }
    }
  }
}
