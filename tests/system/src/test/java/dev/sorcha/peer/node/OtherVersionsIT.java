package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.support.Blamed;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.discovery.PeerInfo;
import dev.sorcha.peer.wire.link.Announce;
import dev.sorcha.peer.wire.link.AskDialBack;
import dev.sorcha.peer.wire.link.Get;
import dev.sorcha.peer.wire.link.Hello;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Peers;
import dev.sorcha.peer.wire.link.Ping;
import dev.sorcha.peer.wire.link.Push;
import dev.sorcha.peer.wire.link.PushedBody;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sorcha.peer.discovery.OriginalPeerDiscovery;

/**
 * Honest peers of other versions, whose messages this version does not accept. They keep their link
 * and their score. {@link RestRoutesIT} tests clients of HTTP/1.1.
 */
@Timeout(120)
@Tag("system")
final class OtherVersionsIT {

  @TempDir Path root;

  /** More often than the violations that lead to a ban. */
  private static final int TIMES = 4;

  @Test
  void newerPeerKeepsLinkAndScore() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode node = nodes.start("alder");
      try (Newer peer = new Newer(node)) {
        for (int i = 0; i < TIMES; i++) {
          peer.send(unknownFrame());
          peer.send(announcement(1_500));
          peer.send(LinkFrame.newBuilder().setGet(Get.newBuilder().setHashes(hashes(500))));
          peer.send(LinkFrame.newBuilder().setPeers(peers(150)));
          peer.send(LinkFrame.newBuilder().setPush(push(300)));
          peer.send(
              LinkFrame.newBuilder().setAskDialBack(AskDialBack.newBuilder().setPort(70_000)));
          peer.sendMessage(PeerMessage.newBuilder().setMessageTypeValue(150));
          peer.sayHello();
        }
        assertThat(peer.isAnswered(7)).isTrue();
        assertThat(viewOf(peer, node).score()).isZero();
      }
    }
  }

  /** Control: a frame that no version can read ends the link, and the third one bans the peer. */
  @Test
  void unreadableFramesBanPeer() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode node = nodes.start("alder");
      for (int i = 1; i <= 3; i++) {
        try (Newer peer = new Newer(node)) {
          assertThat(peer.isAnswered(i)).isTrue();
          peer.sendMessage(
              PeerMessage.newBuilder()
                  .setMessageType(MessageType.LINK_FRAME)
                  .setPayload(ByteString.fromHex("520508")));
          await().atMost(Nodes.SOON).until(peer::isClosed);
        }
      }
      try (Newer peer = new Newer(node)) {
        await().atMost(Nodes.SOON).until(peer::isClosed);
      }
      node.close();
      try (Newer peer = new Newer(nodes.start("alder"))) {
        await("survives a restart").atMost(Nodes.SOON).until(peer::isClosed);
        assertThat(Blamed.contains(peer.identity.id())).as("control of HonestPeers").isTrue();
      }
    }
  }

  @Test
  void originalServiceWithOtherValuesIsNotBanned() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode node = nodes.start("alder");
      try (LegacyPeer peer = new LegacyPeer(root.resolve("legacy"), node.peerAddress())) {
        for (int i = 0; i < TIMES; i++) {
          assertThatThrownBy(
                  () -> peer.transactions.notifyTransaction(peer.notification("no hash", 1)))
              .isInstanceOf(StatusRuntimeException.class);
          assertThatThrownBy(
                  () -> peer.transactions.notifyTransaction(peer.notification("", Long.MIN_VALUE)))
              .isInstanceOf(StatusRuntimeException.class);
        }
        assertThat(
                peer.discovery
                    .registerPeer(
                        OriginalPeerDiscovery.RegisterPeerRequest.newBuilder()
                            .setPeerInfo(
                                OriginalPeerDiscovery.PeerInfo.newBuilder()
                                    .setPeerId(peer.id())
                                    .setPort(peer.port()))
                            .build())
                    .getSuccess())
            .isTrue();
      }
    }
  }

  private static PeerView viewOf(Newer peer, PeerNode node) {
    return Nodes.status(node).peers().stream()
        .filter(view -> view.info().id().equals(peer.identity.id()))
        .findFirst()
        .orElseThrow();
  }

  private static LinkFrame.Builder unknownFrame() {
    UnknownFieldSet.Field text =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.fromHex("0801")).build();
    return LinkFrame.newBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(999, text).build());
  }

  private static ByteString hashes(int count) {
    return ByteString.copyFrom(new byte[32 * count]);
  }

  private static LinkFrame.Builder announcement(int count) {
    return LinkFrame.newBuilder()
        .setAnnounce(
            Announce.newBuilder()
                .setHashes(hashes(count))
                .addAllSizes(Collections.nCopies(count, 1L)));
  }

  private static Peers peers(int count) {
    PeerInfo one = PeerInfo.newBuilder().setPeerId("a".repeat(64)).setPort(5001).build();
    return Peers.newBuilder().addAllPeers(Collections.nCopies(count, one)).build();
  }

  private static Push push(int count) {
    PushedBody one = PushedBody.newBuilder().setHash(hashes(1)).setHops(9).build();
    return Push.newBuilder().addAllBodies(Collections.nCopies(count, one)).build();
  }

  /** A peer of a later version, made of the generated messages alone. */
  private final class Newer implements AutoCloseable, StreamObserver<PeerMessage> {

    final NodeIdentity identity;
    private final ManagedChannel channel;
    private final StreamObserver<PeerMessage> out;
    private final Set<Long> answered = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    Newer(PeerNode node) throws Exception {
      identity = NodeIdentity.loadOrCreate(Files.createDirectories(root.resolve("newer")));
      channel =
          NettyChannelBuilder.forAddress("127.0.0.1", node.peerAddress().port())
              .sslContext(
                  new PeerTls(identity, TrustRules.open("")).dial(Optional.empty()).context())
              .overrideAuthority("sorcha-peer")
              .build();
      out = PeerCommunicationGrpc.newStub(channel).stream(this);
      sayHello();
    }

    void sayHello() {
      PeerInfo self = PeerInfo.newBuilder().setPeerId(identity.id().hex()).setPort(1).build();
      send(
          LinkFrame.newBuilder()
              .setHello(Hello.newBuilder().setSelf(self).setAgent("sorcha-peer/99")));
    }

    void send(LinkFrame.Builder frame) {
      sendMessage(
          PeerMessage.newBuilder()
              .setMessageType(MessageType.LINK_FRAME)
              .setPayload(frame.build().toByteString()));
    }

    void sendMessage(PeerMessage.Builder message) {
      out.onNext(message.build());
    }

    boolean isAnswered(long ping) {
      send(LinkFrame.newBuilder().setPing(Ping.newBuilder().setNumber(ping)));
      await().atMost(Nodes.SOON).until(() -> closed || answered.contains(ping));
      return answered.contains(ping);
    }

    boolean isClosed() {
      return closed;
    }

    @Override
    public void onNext(PeerMessage message) {
      try {
        LinkFrame frame = LinkFrame.parseFrom(message.getPayload());
        if (frame.hasPong()) {
          answered.add(frame.getPong().getNumber());
        }
      } catch (InvalidProtocolBufferException unreadable) {
        throw new IllegalStateException(unreadable);
      }
    }

    @Override
    public void onError(Throwable lost) {
      closed = true;
    }

    @Override
    public void onCompleted() {
      closed = true;
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }
}
