package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.discovery.PeerInfo;
import dev.sorcha.peer.wire.discovery.PeerListResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Differences between the messages of legacy peers and of nodes of this program. */
final class NamedPeersTest {

  private static final PeerId PEER = new PeerId("0123456789abcdef".repeat(4));
  private static final PeerId OTHER = new PeerId("f".repeat(64));
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final OriginalMessages messages = new OriginalMessages(PEER, InstantSource.fixed(NOW));

  @ParameterizedTest
  @ValueSource(strings = {"", "node-7", "n1.example", "0123", "Knoten ä", "ffffffff-ffff-ffff"})
  void acceptsADisplayNameAsSender(String name) {
    assertThatCode(() -> OriginalMessages.requireSender(name, PEER)).doesNotThrowAnyException();
  }

  @Test
  void acceptsOnlyTheConnectionsIdAsSender() throws Exception {
    OriginalMessages.requireSender(PEER.hex(), PEER);
    OriginalMessages.requireSender(PEER.hex().toUpperCase(Locale.ROOT), PEER);
    for (String other : List.of(OTHER.hex(), "F".repeat(64))) {
      assertThatThrownBy(() -> OriginalMessages.requireSender(other, PEER))
          .isInstanceOfSatisfying(
              MalformedMessageException.class,
              bad -> assertThat(bad.offence()).contains(Offence.FALSE_SENDER));
    }
  }

  @Test
  void registrationUnderANameGetsTheConnectionsId() throws Exception {
    PeerInfo named = PeerInfo.newBuilder().setPeerId("node-7").setPort(5001).build();
    assertThat(OriginalMessages.claim(named, PEER).id()).isEqualTo(PEER);
  }

  @Test
  void listEntriesUnderNamesBecomeAddressesToDial() {
    PeerListResponse list =
        PeerListResponse.newBuilder()
            .addPeers(entry(OTHER.hex(), "192.0.2.1", 5001))
            .addPeers(entry("node-7", "192.0.2.7", 5007))
            .addPeers(entry("node-8", "not an address", 5008))
            .addPeers(entry("node-9", "192.0.2.9", 0))
            .setTotalPeers(4)
            .build();
    Response.Peers read = OriginalMessages.peers(new Request.ListPeers(100), list);
    assertThat(read.peers()).extracting(peer -> peer.id()).containsExactly(OTHER);
    assertThat(read.unidentified()).containsExactly(new PeerAddress("192.0.2.7", 5007));
  }

  private static PeerInfo entry(String id, String host, int port) {
    return PeerInfo.newBuilder().setPeerId(id).setAddress(host).setPort(port).build();
  }

  @Test
  void notificationCarriesSeconds() {
    var what = new Announcement(TxId.hash(new byte[] {1}), 1);
    assertThat(messages.notification(what).getTimestamp()).isEqualTo(NOW.getEpochSecond());
  }

  @Test
  void helloNamesItsSender() {
    Frame hello =
        new Frame.Hello(
            new dev.sorcha.peer.core.model.PeerInfo(
                PEER, "", 5001, List.of(), new Capabilities(true, true, 1)),
            "test");
    assertThat(
            new LinkCodec(messages, TrustRules.open(""), (_, _) -> {})
                .encode(Dialect.OURS, hello)
                .getFirst()
                .getSenderPeerId())
        .isEqualTo(PEER.hex());
  }

  @Test
  void ignoresAPayloadInJson() throws Exception {
    PeerMessage message =
        PeerMessage.newBuilder()
            .setSenderPeerId("node-7")
            .setMessageType(MessageType.TRANSACTION_NOTIFICATION)
            .setPayload(ByteString.copyFromUtf8("{\"TransactionHash\":\"x\"}"))
            .build();
    assertThat(LinkCodec.decode(message, PEER)).isEmpty();
  }
}
