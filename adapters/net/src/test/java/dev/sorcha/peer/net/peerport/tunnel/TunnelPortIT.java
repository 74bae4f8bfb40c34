package dev.sorcha.peer.net.peerport.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.IpRange;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.Sockets;
import dev.sorcha.peer.net.peerport.TwoPorts;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import dev.sorcha.peer.net.peerport.membership.MembershipHandler;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a caller can do in a tunnel, and a guest at a relay. The test stands in for the core. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
final class TunnelPortIT {

  private static final String SECRET = "the secret of an invitation";
  private static final PeerId AUTHORITY = new PeerId("ab".repeat(32));

  private final List<CharSequence> relayed = new CopyOnWriteArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  @AutoClose private TwoPorts ports;
  private PeerTls outsider;
  private X509Certificate certificate;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    ports = new TwoPorts(folder);
    NodeIdentity identity = NodeIdentity.loadOrCreate(folder);
    outsider = new PeerTls(identity, TrustRules.open(""));
    certificate = identity.certificate();
    ports.called.serveMemberships(new LargeResponses());
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  /** Admits anybody, with a response of many windows. */
  private final class LargeResponses implements MembershipHandler {
    @Override
    public Membership join(PublicKey key, String secret, String requestId) {
      List<String> removals = Collections.nCopies(10_000, secret);
      return new Membership(
          "acme", false, certificate, certificate, removals, List.of(), Duration.ofDays(1));
    }

    @Override
    public Membership renew(X509Certificate shown, PublicKey next, String admission)
        throws RefusedException {
      throw new RefusedException("unknown key");
    }

    @Override
    public Optional<PeerId> authority() {
      return Optional.of(AUTHORITY);
    }
  }

  /** Opens a tunnel to the called port, and records what a relay would see. */
  private TunnelEnd tunnel(Consumer<Tunnel> receiver) {
    long id = ids.incrementAndGet();
    Thread.ofVirtual()
        .start(() -> {
          for (Tunnel frame = fromPort(); ; frame = fromPort()) {
            receiver.accept(recorded(frame));
            if (frame instanceof Tunnel.Close) {
              return;
            }
          }
        });
    TunnelEnd end = new TunnelEnd(id, frame -> toPort(recorded(frame)));
    toPort(new Tunnel.Open(id, ports.calledId, Tunnel.Purpose.GUEST));
    return new TunnelEnd(
        id,
        frame -> {
          end.out().accept(frame);
          if (frame instanceof Tunnel.Close) {
            ports.outcomes.add(new Input.FromTunnel(frame));
          }
        });
  }

  private Tunnel recorded(Tunnel frame) {
    if (frame instanceof Tunnel.Data data) {
      relayed.add(StandardCharsets.ISO_8859_1.decode(data.bytes()));
    }
    return frame;
  }

  private void toPort(Tunnel frame) {
    ports.called.relay(new Effect.ToTunnel(frame));
  }

  private Tunnel fromPort() {
    try {
      return ((Input.FromTunnel) ports.outcomes.take()).frame();
    } catch (InterruptedException stopped) {
      throw new AssertionError(stopped);
    }
  }

  private MembershipClient client(PeerId issuer) {
    return new MembershipClient(outsider, ports.caller.connector(), issuer, this::tunnel);
  }

  private ManagedChannel direct() throws IOException {
    channels.add(
        NettyChannelBuilder.forAddress("127.0.0.1", ports.called.port())
            .sslContext(outsider.dialPinned(ports.calledId).context())
            .build());
    return channels.getLast();
  }

  @Test
  void relayCannotReadTheSecretOrTheResponse() throws Exception {
    assertThat(client(ports.calledId).join(SECRET, "").removals()).hasSize(10_000).contains(SECRET);

    String seen = String.join("", relayed);
    assertThat(seen.length()).isGreaterThan(10_000 * SECRET.length());
    assertThat(seen.indexOf(SECRET)).isNegative();
  }

  @Test
  void relayCannotAnswerInPlaceOfTheAuthority() {
    assertThatThrownBy(() -> client(AUTHORITY).join(SECRET, ""))
        .hasMessageContaining("another key answered");
  }

  @Test
  void tunnelServesNoLinksAndNoFurtherTunnels() throws Exception {
    channels.add(
        TunnelDials.open(
            this::tunnel, outsider.dialPinned(ports.calledId), 1 << 20, Sockets.threads(false)));
    ManagedChannel tunnel = channels.getLast();
    List<MethodDescriptor<?, ?>> others = new ArrayList<>();
    others.addAll(PeerCommunicationGrpc.getServiceDescriptor().getMethods());
    others.addAll(PeerDiscoveryGrpc.getServiceDescriptor().getMethods());
    others.add(PeerMembershipGrpc.getRelayToAuthorityMethod());
    others.add(PeerMembershipGrpc.getSyncStatementsMethod());
    others.add(PeerMembershipGrpc.getRefuseMethod());

    assertThat(others).allMatch(method -> statusOf(tunnel, method) == Status.Code.UNIMPLEMENTED);
    assertThat(statusOf(direct(), PeerMembershipGrpc.getRefuseMethod()))
        .as("on the peer port")
        .isNotEqualTo(Status.Code.UNIMPLEMENTED);
  }

  private static <Q, A> Status.Code statusOf(
      ManagedChannel channel, MethodDescriptor<Q, A> method) {
    CompletableFuture<Status> status = new CompletableFuture<>();
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status result, Metadata trailers) {
            status.complete(result);
          }
        },
        new Metadata());
    call.halfClose();
    return status.join().getCode();
  }

  @Test
  void guestGetsATunnelToTheAuthorityAndCannotNameAnotherTarget() throws Exception {
    BlockingQueue<Tunnel> received = new LinkedBlockingQueue<>();
    TunnelEnd guest = GuestStream.through(direct()).open(received::add);
    assertThat(fromPort()).isEqualTo(new Tunnel.Open(1, AUTHORITY, Tunnel.Purpose.GUEST));
    guest.out().accept(new Tunnel.More(77));
    assertThat(fromPort()).as("a frame stays in its tunnel").isEqualTo(new Tunnel.More(1));

    guest.out().accept(new Tunnel.Open(2, ports.callerId, Tunnel.Purpose.MEMBER));

    assertThat(fromPort()).isEqualTo(new Tunnel.Close(1, Tunnel.Reason.DONE));
    assertThat(received.take()).isEqualTo(new Tunnel.Close(0, Tunnel.Reason.VIOLATION));
  }

  /** In the control, the front end does not know its clients. */
  @ParameterizedTest
  @CsvSource({"TCP4 192.0.2.X 192.0.2.9 4000 443, true", "UNKNOWN, false"})
  void guestsBehindAFrontEndHaveTheirOwnShares(
      String header, boolean admitsOther, @TempDir Path folder) throws Exception {
    FrontEndSettings local =
        new FrontEndSettings(
            List.of(IpRange.parse("127.0.0.1").orElseThrow()),
            FrontEndSettings.Header.PROXY_PROTOCOL);
    ports.close();
    ports = new TwoPorts(folder, CallTimeouts.DEFAULT, new FrontEnds(local, false));
    ports.called.serveMemberships(new LargeResponses());
    TunnelEnd.Opener greedy = GuestStream.through(proxied(header.replace('X', '1')));
    for (int i = 0; i < 4; i++) {
      greedy.open(_ -> {});
      assertThat(fromPort()).isInstanceOf(Tunnel.Open.class);
    }

    GuestStream.through(proxied(header.replace('X', '2')))
        .open(frame -> ports.outcomes.add(new Input.FromTunnel(frame)));

    assertThat(fromPort())
        .isEqualTo(
            admitsOther
                ? new Tunnel.Open(5, AUTHORITY, Tunnel.Purpose.GUEST)
                : new Tunnel.Close(0, Tunnel.Reason.BUSY));
  }

  private ManagedChannel proxied(String header) throws IOException {
    ChannelHandler sender =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelActive(ChannelHandlerContext context) {
            var _ =
                context.writeAndFlush(
                    Unpooled.copiedBuffer("PROXY " + header + "\r\n", StandardCharsets.US_ASCII));
            context.fireChannelActive();
          }
        };
    channels.add(
        NettyChannelBuilder.forAddress("127.0.0.1", ports.called.port())
            .eventLoopGroup(Sockets.threads(false))
            .channelFactory(() -> Sockets.dialling().pipeline().addFirst(sender).channel())
            .sslContext(outsider.dialPinned(ports.calledId).context())
            .build());
    return channels.getLast();
  }

  @Test
  void oneAddressGetsFourGuestsAtATime() throws Exception {
    TunnelEnd.Opener guests = GuestStream.through(direct());
    BlockingQueue<Tunnel> received = new LinkedBlockingQueue<>();
    List<TunnelEnd> open = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      open.add(guests.open(received::add));
      assertThat(fromPort()).isInstanceOf(Tunnel.Open.class);
    }

    guests.open(received::add);
    assertThat(received.take()).isEqualTo(new Tunnel.Close(0, Tunnel.Reason.BUSY));

    open.getFirst().out().accept(new Tunnel.Close(0, Tunnel.Reason.DONE));
    assertThat(fromPort()).isInstanceOf(Tunnel.Close.class);
    guests.open(received::add);
    assertThat(fromPort()).isInstanceOf(Tunnel.Open.class);
  }
}
