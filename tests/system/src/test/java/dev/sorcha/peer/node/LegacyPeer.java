package dev.sorcha.peer.node;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.support.OpenSsl;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerInfo;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerListRequest;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerListResponse;
import sorcha.peer.discovery.OriginalPeerDiscovery.PeerStatus;
import sorcha.peer.discovery.OriginalPeerDiscovery.PingRequest;
import sorcha.peer.discovery.OriginalPeerDiscovery.PingResponse;
import sorcha.peer.discovery.OriginalPeerDiscovery.RegisterPeerRequest;
import sorcha.peer.discovery.OriginalPeerDiscovery.RegisterPeerResponse;
import sorcha.peer.discovery.PeerDiscoveryGrpc;
import sorcha.peer.transaction.OriginalTransactionDistribution.NotificationAck;
import sorcha.peer.transaction.OriginalTransactionDistribution.TransactionChunk;
import sorcha.peer.transaction.OriginalTransactionDistribution.TransactionNotification;
import sorcha.peer.transaction.OriginalTransactionDistribution.TransactionRequest;
import sorcha.peer.transaction.OriginalTransactionDistribution.TransactionResponse;
import sorcha.peer.transaction.TransactionDistributionGrpc;

/**
 * A peer built only from the proto files of the two original services and a certificate made by
 * openssl. It shares no class with the node, has no streams, and keeps its transactions in a map.
 */
final class LegacyPeer implements AutoCloseable {

  /** Deadline of all calls in a test, counted from its start. */
  private static final int DEADLINE_SECONDS = 180;

  private static final int CHUNK = 1_500_000;

  private static final String NO_HASH = Base64.getEncoder().encodeToString(new byte[32]);

  final OpenSsl.Identity identity;
  final Map<String, byte[]> bodies = new ConcurrentHashMap<>();
  final Queue<TransactionNotification> notified = new ConcurrentLinkedQueue<>();
  final Queue<TransactionRequest> asked = new ConcurrentLinkedQueue<>();
  final PeerDiscoveryGrpc.PeerDiscoveryBlockingStub discovery;
  final TransactionDistributionGrpc.TransactionDistributionBlockingStub transactions;

  /** The peers that it lists, and the ports of those that have registered with it. */
  final Queue<PeerInfo> known = new ConcurrentLinkedQueue<>();

  final Queue<Integer> registeredPorts = new ConcurrentLinkedQueue<>();

  /** Whether the next request for a whole transaction fails with {@code UNAVAILABLE}. */
  final AtomicBoolean failsNext = new AtomicBoolean();

  private final Server server;
  private final ManagedChannel channel;

  /** A peer that serves only transactions. */
  LegacyPeer(Path folder, PeerAddress node) throws IOException, InterruptedException {
    this(folder, node, false);
  }

  LegacyPeer(Path folder, PeerAddress node, boolean servesDiscovery)
      throws IOException, InterruptedException {
    this.identity = OpenSsl.identity(folder);
    NettyServerBuilder services =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(
                GrpcSslContexts.forServer(identity.certificate(), identity.key())
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .clientAuth(ClientAuth.REQUIRE)
                    .build())
            .addService(new Transactions());
    if (servesDiscovery) {
      services.addService(new Discovery());
    }
    this.server = services.build().start();
    this.channel =
        NettyChannelBuilder.forAddress(node.host(), node.port())
            .sslContext(
                GrpcSslContexts.forClient()
                    .keyManager(identity.certificate(), identity.key())
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .build())
            .build();
    this.discovery =
        PeerDiscoveryGrpc.newBlockingStub(channel)
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    this.transactions =
        TransactionDistributionGrpc.newBlockingStub(channel)
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  String id() {
    return identity.id();
  }

  int port() {
    return server.getPort();
  }

  /** Stores these bytes and returns their hash. */
  String hold(byte[] bytes) {
    String hash = Transaction.of(bytes).id().base64();
    bodies.put(hash, bytes);
    return hash;
  }

  TransactionNotification notification(String hash, long size) {
    return TransactionNotification.newBuilder()
        .setTransactionHash(hash)
        .setSenderPeerId(id())
        .setTransactionSize(size)
        .build();
  }

  /** Describes this peer. As in the original services, its ID is a name. */
  PeerInfo info() {
    return PeerInfo.newBuilder()
        .setPeerId(name())
        .setAddress("127.0.0.1")
        .setPort(port())
        .addSupportedProtocols("GrpcStream")
        .addSupportedProtocols("Grpc")
        .build();
  }

  private String name() {
    return "node-" + port();
  }

  void register() {
    var _ = discovery.registerPeer(RegisterPeerRequest.newBuilder().setPeerInfo(info()).build());
  }

  /** Stores these bytes, and notifies the node. */
  void announce(byte[] bytes) {
    var _ = transactions.notifyTransaction(notification(hold(bytes), bytes.length));
  }

  boolean canFetch(String hash) {
    return transactions
        .getTransaction(TransactionRequest.newBuilder().setTransactionHash(hash).build())
        .getFound();
  }

  /** Fetches a transaction from the node with {@code StreamTransaction}. */
  byte[] stream(String hash) {
    List<ByteString> chunks = new ArrayList<>();
    transactions
        .streamTransaction(TransactionRequest.newBuilder().setTransactionHash(hash).build())
        .forEachRemaining(chunk -> chunks.add(chunk.getChunkData()));
    return ByteString.copyFrom(chunks).toByteArray();
  }

  private final class Discovery extends PeerDiscoveryGrpc.PeerDiscoveryImplBase {

    @Override
    public void getPeerList(PeerListRequest message, StreamObserver<PeerListResponse> answer) {
      answer.onNext(
          PeerListResponse.newBuilder().addAllPeers(known).setTotalPeers(known.size()).build());
      answer.onCompleted();
    }

    @Override
    public void registerPeer(
        RegisterPeerRequest message, StreamObserver<RegisterPeerResponse> answer) {
      registeredPorts.add(message.getPeerInfo().getPort());
      answer.onNext(RegisterPeerResponse.newBuilder().setSuccess(true).build());
      answer.onCompleted();
    }

    @Override
    public void ping(PingRequest message, StreamObserver<PingResponse> answer) {
      answer.onNext(
          PingResponse.newBuilder().setPeerId(name()).setStatus(PeerStatus.ONLINE).build());
      answer.onCompleted();
    }
  }

  private final class Transactions
      extends TransactionDistributionGrpc.TransactionDistributionImplBase {

    @Override
    public void notifyTransaction(
        TransactionNotification message, StreamObserver<NotificationAck> answer) {
      notified.add(message);
      answer.onNext(NotificationAck.newBuilder().build());
      answer.onCompleted();
    }

    @Override
    public void getTransaction(
        TransactionRequest message, StreamObserver<TransactionResponse> answer) {
      // A hash of zeros is a ping.
      if (!message.getTransactionHash().equals(NO_HASH)) {
        asked.add(message);
        if (failsNext.getAndSet(false)) {
          answer.onError(Status.UNAVAILABLE.asException());
          return;
        }
      }
      byte[] body = bodies.get(message.getTransactionHash());
      TransactionResponse.Builder response =
          TransactionResponse.newBuilder()
              .setTransactionHash(message.getTransactionHash())
              .setFound(body != null);
      if (body != null) {
        response.setTransactionData(ByteString.copyFrom(body));
      }
      answer.onNext(response.build());
      answer.onCompleted();
    }

    /** Sends chunks of 1.5 MB. */
    @Override
    public void streamTransaction(
        TransactionRequest message, StreamObserver<TransactionChunk> answer) {
      byte[] body = bodies.getOrDefault(message.getTransactionHash(), new byte[0]);
      for (int at = 0; at < body.length; at += CHUNK) {
        answer.onNext(
            TransactionChunk.newBuilder()
                .setTransactionHash(message.getTransactionHash())
                .setChunkData(ByteString.copyFrom(body, at, Math.min(CHUNK, body.length - at)))
                .build());
      }
      answer.onCompleted();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
