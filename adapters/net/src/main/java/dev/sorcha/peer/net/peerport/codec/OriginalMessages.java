package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.discovery.PeerCapabilities;
import dev.sorcha.peer.wire.discovery.PeerListResponse;
import dev.sorcha.peer.wire.discovery.PeerStatus;
import dev.sorcha.peer.wire.discovery.PingResponse;
import dev.sorcha.peer.wire.transaction.NotificationAck;
import dev.sorcha.peer.wire.transaction.TransactionNotification;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the original services' messages to and from the types of the core. Values are validated
 * once, here.
 *
 * <p>Outgoing hashes are standard Base64; incoming ones may have any of their three forms. A peer
 * ID as the sender must be the connection's; any other is a protocol violation.
 */
public final class OriginalMessages {

  private static final int MAX_PROTOCOLS = 8;
  private static final int MAX_TEXT = 255;

  /** Shared by all calls of this node. */
  private final OwnHost ownHost = new OwnHost();

  private final PeerId self;
  private final InstantSource clock;

  public OriginalMessages(PeerId self, InstantSource clock) {
    this.self = self;
    this.clock = clock;
  }

  /** Unix milliseconds, for messages between nodes of this program. */
  long nowMillis() {
    return clock.millis();
  }

  /** Unix seconds, for the messages of the original services, which fail on milliseconds. */
  public long nowSeconds() {
    return clock.instant().getEpochSecond();
  }

  public String self() {
    return self.hex();
  }

  /**
   * Refuses a message whose sender is another peer's ID. Any other text is a display name and
   * identifies no peer.
   */
  public static void requireSender(String claimed, PeerId connection)
      throws MalformedMessageException {
    Optional<PeerId> named = PeerId.named(claimed);
    if (named.isPresent() && !named.get().equals(connection)) {
      throw new MalformedMessageException(
          Offence.FALSE_SENDER,
          "peer id: '" + claimed + "' (expected: the connection's, " + connection + ")");
    }
  }

  /** Parses the ID of the peer that a message concerns. */
  static PeerId peerId(String text) throws MalformedMessageException {
    try {
      return new PeerId(text);
    } catch (IllegalArgumentException notOne) {
      throw new MalformedMessageException(String.valueOf(notOne.getMessage()));
    }
  }

  public static TxId hash(String text) throws MalformedMessageException {
    try {
      return TxId.parse(text);
    } catch (IllegalArgumentException notOne) {
      throw new MalformedMessageException("transaction_" + notOne.getMessage());
    }
  }

  public static Announcement announcement(TransactionNotification message)
      throws MalformedMessageException {
    if (message.getTransactionSize() < 0) {
      throw new MalformedMessageException(
          "transaction_size: " + message.getTransactionSize() + " (expected: >= 0)");
    }
    return new Announcement(hash(message.getTransactionHash()), message.getTransactionSize());
  }

  public TransactionNotification notification(Announcement announcement) {
    return TransactionNotification.newBuilder()
        .setTransactionHash(announcement.id().base64())
        .setSenderPeerId(self.hex())
        .setTimestamp(nowSeconds())
        .setTransactionSize(announcement.sizeBytes())
        .build();
  }

  public static NotificationAck ack(Response.Ack ack) {
    NotificationAck.Builder message =
        NotificationAck.newBuilder()
            .setAlreadyKnown(ack.alreadyKnown())
            .setWillRequest(ack.willRequest());
    ack.durable().ifPresent(message::setDurable);
    return message.build();
  }

  public static Response.Ack ack(Request.Notify notify, NotificationAck message) {
    return new Response.Ack(
        notify,
        message.getAlreadyKnown(),
        message.getWillRequest(),
        message.hasDurable() ? Optional.of(message.getDurable()) : Optional.empty());
  }

  public TransactionRequest request(TxId id) {
    return TransactionRequest.newBuilder()
        .setTransactionHash(id.base64())
        .setRequestingPeerId(self.hex())
        .build();
  }

  public static TransactionResponse response(TxId id, Optional<Transaction> body) {
    TransactionResponse.Builder message =
        TransactionResponse.newBuilder().setTransactionHash(id.base64()).setFound(body.isPresent());
    body.ifPresent(found -> message.setTransactionData(bytes(found)));
    return message.build();
  }

  /** A response with a body that was assembled from chunks. */
  public static TransactionResponse response(TxId id, ByteString bytes) {
    return TransactionResponse.newBuilder()
        .setTransactionHash(id.base64())
        .setFound(true)
        .setTransactionData(bytes)
        .build();
  }

  /** The bytes of a transaction, without a copy because they never change. */
  public static ByteString bytes(Transaction transaction) {
    return UnsafeByteOperations.unsafeWrap(transaction.bytes());
  }

  /** A node is offline if it knows peers and reaches none. */
  public PingResponse pong(Response.Pong pong) {
    PeerStatus status =
        switch (pong.state()) {
          case ONLINE, DEGRADED, STANDALONE -> pong.busy() ? PeerStatus.BUSY : PeerStatus.ONLINE;
          case OFFLINE -> PeerStatus.OFFLINE;
        };
    return PingResponse.newBuilder()
        .setPeerId(self())
        .setTimestamp(nowSeconds())
        .setStatus(status)
        .build();
  }

  public PeerListResponse peerList(Response.Peers list) {
    PeerListResponse.Builder message = PeerListResponse.newBuilder().setTotalPeers(list.total());
    for (PeerInfo peer : list.peers()) {
      Instant seen = list.lastSeen().get(peer.id());
      message.addPeers(info(peer, seen == null ? 0 : NodeClock.shown(seen).getEpochSecond()));
    }
    return message.build();
  }

  /** Describes this node. */
  public dev.sorcha.peer.wire.discovery.PeerInfo info(PeerInfo self) {
    return info(self, nowSeconds());
  }

  /**
   * Describes a peer.
   *
   * @param lastSeenSeconds Unix time of the last contact, or 0 to leave it out
   */
  static dev.sorcha.peer.wire.discovery.PeerInfo info(PeerInfo info, long lastSeenSeconds) {
    var message =
        dev.sorcha.peer.wire.discovery.PeerInfo.newBuilder()
            .setPeerId(info.id().hex())
            .setAddress(info.host())
            .setPort(info.port())
            .setLastSeen(lastSeenSeconds)
            .setCapabilities(
                PeerCapabilities.newBuilder()
                    .setSupportsStreaming(info.capabilities().streaming())
                    .setSupportsTransactionDistribution(info.capabilities().distribution())
                    .setMaxTransactionSize(info.capabilities().maxTransactionBytes()));
    // A node that does not know URLs must not dial the web server as if it were the peer.
    info.address()
        .filter(PeerAddress::isWebSocket)
        .ifPresent(url -> message.clearAddress().clearPort().setWebsocketUrl(url.toString()));
    info.transports().forEach(transport -> message.addSupportedProtocols(transport.wireName()));
    return message.build();
  }

  /** Reads a peer's information about itself; a foreign peer ID is a protocol violation. */
  public static PeerInfo claim(dev.sorcha.peer.wire.discovery.PeerInfo message, PeerId connection)
      throws MalformedMessageException {
    requireSender(message.getPeerId(), connection);
    return info(message, connection);
  }

  /**
   * Reads information about other peers. Invalid entries are skipped, because they may come from a
   * newer version.
   */
  static List<PeerInfo> hearsay(List<dev.sorcha.peer.wire.discovery.PeerInfo> messages) {
    return messages.stream().flatMap(message -> readable(message).stream()).toList();
  }

  private static Optional<PeerInfo> readable(dev.sorcha.peer.wire.discovery.PeerInfo message) {
    Optional<PeerId> id = PeerId.named(message.getPeerId());
    if (id.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(info(message, id.get()));
    } catch (MalformedMessageException unreadable) {
      return Optional.empty();
    }
  }

  /** Reads a list of peers, at most its first {@value Frame#MAX_PEERS} entries. */
  public static Response.Peers peers(Request.ListPeers list, PeerListResponse response) {
    List<dev.sorcha.peer.wire.discovery.PeerInfo> all = response.getPeersList();
    // Legacy peers may send more entries than requested.
    var first = all.subList(0, Math.min(all.size(), Frame.MAX_PEERS));
    return new Response.Peers(
        list, hearsay(first), response.getTotalPeers(), withoutKeys(first), Map.of());
  }

  /** Addresses of listed peers that have a name instead of a peer ID. */
  private static List<PeerAddress> withoutKeys(
      List<dev.sorcha.peer.wire.discovery.PeerInfo> messages) {
    return messages.stream()
        .filter(message -> PeerId.named(message.getPeerId()).isEmpty())
        .filter(message -> message.getPort() >= 1 && message.getPort() <= 65_535)
        .filter(message -> Hosts.isIpLiteral(message.getAddress()))
        .map(message -> new PeerAddress(message.getAddress(), message.getPort()))
        .toList();
  }

  private static PeerInfo info(dev.sorcha.peer.wire.discovery.PeerInfo message, PeerId id)
      throws MalformedMessageException {
    FieldRange.within("port", message.getPort(), 0, 65_535);
    if (message.getAddress().length() > MAX_TEXT) {
      throw new MalformedMessageException(
          "address: " + message.getAddress().length() + " characters (expected: <= 255)");
    }
    List<Transport> transports =
        message.getSupportedProtocolsList().stream()
            .limit(MAX_PROTOCOLS)
            .flatMap(name -> Transport.ofWireName(name).stream())
            .toList();
    PeerCapabilities can = message.getCapabilities();
    PeerInfo info =
        new PeerInfo(
            id,
            message.getAddress(),
            message.getPort(),
            transports,
            new Capabilities(
                can.getSupportsStreaming(),
                // A peer without this field distributes transactions, as the original services
                // expect.
                !message.hasCapabilities() || can.getSupportsTransactionDistribution(),
                can.getMaxTransactionSize()));
    return message.hasWebsocketUrl() ? info.at(url(message.getWebsocketUrl())) : info;
  }

  private static PeerAddress url(String text) throws MalformedMessageException {
    try {
      return PeerAddress.parse(text);
    } catch (IllegalArgumentException invalid) {
      throw new MalformedMessageException(
          "websocket_url: invalid (expected: wss://host[:port]/path)");
    }
  }

  /** Returns what this node has learned about its own host from peers. */
  public OwnHost ownHost() {
    return ownHost;
  }
}
