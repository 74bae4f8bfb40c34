package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.FuzzTarget;
import dev.sorcha.peer.wire.discovery.PeerListResponse;
import dev.sorcha.peer.wire.discovery.RegisterPeerRequest;
import dev.sorcha.peer.wire.transaction.TransactionNotification;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * Messages of the original services. The first byte selects the type of the others. Accepted values
 * are within their limits, and read again unchanged.
 */
public final class OriginalCalls implements FuzzTarget {

  private static final PeerId PEER = new PeerId("a".repeat(64));

  private static final PeerInfo INFO =
      new PeerInfo(
          PEER,
          "192.0.2.7",
          5001,
          List.of(Transport.GRPC_STREAM, Transport.GRPC),
          new Capabilities(true, false, 1 << 20));

  private final OriginalMessages messages =
      new OriginalMessages(PEER, InstantSource.fixed(Instant.EPOCH));

  @Override
  public List<byte[]> examples() {
    TxId id = TxId.hash(new byte[3]);
    return List.of(
        example(0, RegisterPeerRequest.newBuilder().setPeerInfo(messages.info(INFO)).build()),
        example(
            1,
            PeerListResponse.newBuilder()
                .addPeers(messages.info(INFO))
                .addPeers(messages.info(INFO).toBuilder().setPeerId("node-7"))
                .setTotalPeers(9)
                .build()),
        example(2, messages.notification(new Announcement(id, 3))),
        example(3, messages.request(id)));
  }

  private static byte[] example(int type, Message message) {
    byte[] bytes = new byte[message.getSerializedSize() + 1];
    bytes[0] = (byte) type;
    message.toByteString().copyTo(bytes, 1);
    return bytes;
  }

  @Override
  public void check(byte[] input) throws Exception {
    if (input.length == 0) {
      return;
    }
    try {
      switch (input[0] & 3) {
        case 0 -> registration(read(input, RegisterPeerRequest.getDefaultInstance()));
        case 1 -> peers(read(input, PeerListResponse.getDefaultInstance()));
        case 2 -> notification(read(input, TransactionNotification.getDefaultInstance()));
        default -> request(read(input, TransactionRequest.getDefaultInstance()));
      }
    } catch (MalformedMessageException refused) {
      assertThat(refused.detail()).hasSizeLessThan(LinkMessages.MAX_DETAIL);
    } catch (InvalidProtocolBufferException unreadable) {
      // gRPC refuses such a call itself.
    }
  }

  @SuppressWarnings("unchecked")
  private static <M extends Message> M read(byte[] input, M type)
      throws InvalidProtocolBufferException {
    return (M) type.getParserForType().parseFrom(input, 1, input.length - 1);
  }

  private void registration(RegisterPeerRequest message) throws MalformedMessageException {
    PeerInfo claim = OriginalMessages.claim(message.getPeerInfo(), PEER);
    assertThat(claim.id()).isEqualTo(PEER);
    assertThat(OriginalMessages.claim(messages.info(claim), PEER)).isEqualTo(claim);
    var _ = claim.address();
  }

  private static void peers(PeerListResponse message) {
    Response.Peers read = OriginalMessages.peers(new Request.ListPeers(5), message);
    assertThat(read.peers().size() + read.unidentified().size())
        .isLessThanOrEqualTo(Frame.MAX_PEERS);
    read.peers().forEach(PeerInfo::address);
  }

  private void notification(TransactionNotification message) throws MalformedMessageException {
    Announcement read = OriginalMessages.announcement(message);
    assertThat(read.sizeBytes()).isNotNegative();
    assertThat(OriginalMessages.announcement(messages.notification(read))).isEqualTo(read);
  }

  private void request(TransactionRequest message) throws MalformedMessageException {
    TxId read = OriginalMessages.hash(message.getTransactionHash());
    assertThat(OriginalMessages.hash(messages.request(read).getTransactionHash())).isEqualTo(read);
    assertThat(OriginalMessages.hash(read.hex())).isEqualTo(read);
  }
}
