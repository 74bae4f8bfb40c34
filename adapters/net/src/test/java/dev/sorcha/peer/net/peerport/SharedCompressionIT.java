package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the bytes between two real ports reveal about a secret that recurs in several bodies. */
@Tag("system")
@Timeout(60)
final class SharedCompressionIT {

  private static final int BODIES = 8;
  private static final int SECRET_BYTES = 300;

  /** The frames that carry several bodies. */
  enum Carrier {
    PUSH,
    REQUESTED,
    HISTORY
  }

  @TempDir Path folder;
  private final AtomicInteger onLine = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({
    "PUSH, false, true",
    "PUSH, true, false",
    "REQUESTED, false, false",
    "REQUESTED, true, true",
    "HISTORY, false, true",
    "HISTORY, false, false"
  })
  void onlyBodiesOfOnePublisherShareACompressor(Carrier carrier, boolean isPaced, boolean isUpload)
      throws Exception {
    int secrets = BODIES * SECRET_BYTES;

    assertThat(bytesOnLine(carrier, isPaced, isUpload, body -> Optional.of("" + body.id())))
        .as("different publishers")
        .isBetween(secrets, 2 * secrets);
    assertThat(bytesOnLine(carrier, isPaced, isUpload, _ -> Optional.empty()))
        .as("unknown publishers")
        .isBetween(secrets, 2 * secrets);
    assertThat(bytesOnLine(carrier, isPaced, isUpload, _ -> Optional.of("till")))
        .as("one publisher")
        .isLessThan(secrets);
  }

  /** Each body has the same random secret, and twice as many bytes that compress well. */
  private static Transaction body(int number) {
    byte[] secret = new byte[SECRET_BYTES];
    new Random(1).nextBytes(secret);
    byte[] bytes = new byte[3 * SECRET_BYTES];
    System.arraycopy(secret, 0, bytes, 1, SECRET_BYTES);
    bytes[0] = (byte) number;
    return Transaction.owning(bytes);
  }

  private static List<Frame> frames(Carrier carrier) {
    List<Transaction> bodies = IntStream.range(0, BODIES).mapToObj(i -> body(i)).toList();
    return switch (carrier) {
      case PUSH ->
          List.of(
              new Frame.Push(
                  bodies.stream().map(it -> new Pushed(it.id(), it, 1, 0)).toList(), true));
      case REQUESTED -> bodies.stream().<Frame>map(it -> new Frame.Body(it.id(), it)).toList();
      case HISTORY -> List.of(new Frame.History.Bodies(bodies));
    };
  }

  private int bytesOnLine(
      Carrier carrier,
      boolean isPaced,
      boolean isUpload,
      Function<Transaction, Optional<String>> publishers)
      throws Exception {
    Wire wire = pipeline -> pipeline.addLast(new Meter());
    try (var ports = new TwoPorts(folder, CallTimeouts.DEFAULT, FrontEnds.NONE, wire, isPaced)) {
      ports.caller.dial(new Effect.Dial(ports.address(), Optional.empty(), Transport.GRPC_STREAM));
      LinkId accepted = ports.next(Input.LinkUp.class).link();
      ports.called.send(accepted, Dialect.OURS, hello(ports.calledId));
      LinkId dialled = ports.next(Input.LinkUp.class).link();
      ports.caller.send(dialled, Dialect.OURS, hello(ports.callerId));
      ports.next(Input.FrameArrived.class);
      ports.next(Input.FrameArrived.class);
      PeerPort sender = isUpload ? ports.caller : ports.called;
      sender.findPublishersWith(publishers);
      onLine.set(0);

      frames(carrier).forEach(it -> sender.send(isUpload ? dialled : accepted, Dialect.OURS, it));
      sender.flush();

      for (Frame frame : frames(carrier)) {
        assertThat(ports.next(Input.FrameArrived.class).frame()).isEqualTo(frame);
      }
      return onLine.get();
    }
  }

  private static Frame hello(PeerId id) {
    Capabilities all = new Capabilities(true, true, 0);
    return new Frame.Hello(new PeerInfo(id, "", 0, List.of(), all), "test");
  }

  private final class Meter extends ChannelDuplexHandler {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      count(message);
      context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      count(message);
      var _ = context.write(message, promise);
    }

    private void count(Object message) {
      if (message instanceof ByteBuf bytes) {
        onLine.addAndGet(bytes.readableBytes());
      }
    }
  }
}
