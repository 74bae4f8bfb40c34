package dev.sorcha.peer.net.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A connection from node 0 to node 1, on a channel without a socket. */
final class CableTest {

  private static final int PORT = 5_001;

  private final FaultInjector faults = FaultInjector.immediate();
  private final EmbeddedChannel channel = new EmbeddedChannel();

  /** What the dialling node sees. */
  private final List<String> seen = new ArrayList<>();

  private ChannelFuture dial(FaultInjector network, int port) {
    network.register(0, PORT - 1);
    network.register(1, PORT);
    network.wireOf(0).dialled(channel.pipeline());
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object message) {
                seen.add(text((ByteBuf) message));
              }

              @Override
              public void channelInactive(ChannelHandlerContext context) {
                seen.add("end");
              }
            });
    return channel.connect(InetSocketAddress.createUnresolved("node", port));
  }

  private void connect(FaultInjector network) {
    network.started(1);
    assertThat(dial(network, PORT).isSuccess()).isTrue();
    channel.pipeline().fireChannelActive();
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
  }

  private static String text(ByteBuf bytes) {
    String text = bytes.toString(StandardCharsets.ISO_8859_1);
    bytes.release();
    return text;
  }

  private String sent() {
    channel.runPendingTasks();
    StringBuilder sent = new StringBuilder();
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      sent.append(text(next));
    }
    return sent.toString();
  }

  @Test
  void aPartitionHoldsBothDirectionsUntilItHeals() {
    connect(faults);
    faults.partition(Set.of(1));
    channel.writeOutbound(bytes("out"));
    channel.writeInbound(bytes("in"));
    assertThat(sent()).isEmpty();
    assertThat(seen).isEmpty();

    faults.heal();

    assertThat(sent()).isEqualTo("out");
    assertThat(seen).containsExactly("in");
  }

  @Test
  void aCloseDuringAPartitionReachesTheOtherNodeAfterTheData() {
    connect(faults);
    faults.partition(Set.of(1));
    channel.writeOutbound(bytes("goodbye"));
    assertThat(channel.pipeline().close().isSuccess()).isTrue();
    assertThat(sent()).isEmpty();
    assertThat(seen).containsExactly("end");
    assertThat(channel.isOpen()).isTrue();

    faults.heal();

    assertThat(sent()).isEqualTo("goodbye");
    assertThat(channel.isOpen()).isFalse();
    assertThat(seen).containsExactly("end");
  }

  @Test
  void aRealisticPartitionHidesThatTheOtherNodeClosed() {
    FaultInjector realistic = FaultInjector.realistic(TcpModel.PERFECT, 1);
    connect(realistic);
    realistic.partition(1);

    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    channel.runPendingTasks();

    assertThat(seen).isEmpty();
  }

  @Test
  void anImmediateNetworkShowsThatTheOtherNodeClosed() {
    connect(faults);
    faults.partition(1);

    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    channel.runPendingTasks();

    assertThat(seen).containsExactly("end");
  }

  @Test
  void aFullLineStopsTheWriterUntilItDrains() {
    connect(faults);
    faults.offline(0, true);
    channel.writeOutbound(bytes("x".repeat(DelayLine.FULL_BYTES)));
    assertThat(channel.isWritable()).isFalse();

    faults.offline(0, false);

    assertThat(sent()).hasSize(DelayLine.FULL_BYTES);
    assertThat(channel.isWritable()).isTrue();
  }

  @Test
  void theFirewallDropsAHandshakeThatOffersHttp2() {
    faults.blockGrpc(1, true);
    connect(faults);
    channel.writeOutbound(bytes("hello \u0002h2"));
    assertThat(sent()).isEmpty();
  }

  @Test
  void theFirewallPassesOtherHandshakes() {
    faults.blockGrpc(1, true);
    connect(faults);
    channel.writeOutbound(bytes("hello http/1.1"));
    assertThat(sent()).isEqualTo("hello http/1.1");
  }

  @Test
  void aKilledNodeRefusesDials() {
    faults.kill(1);
    assertThat(dial(faults, PORT).cause()).isInstanceOf(ConnectException.class);
  }

  @Test
  void aDialToAnotherPortIsLeftAlone() {
    faults.offline(0, true);
    assertThat(dial(faults, PORT + 1).isSuccess()).isTrue();
    assertThat(channel.pipeline().get(Cable.class)).isNull();
  }
}
