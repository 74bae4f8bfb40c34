package dev.sorcha.peer.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.discovery.PingRequest;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;

/**
 * A peer with one key that uses both protocols of a peer port and keeps no rules. It has no
 * listener.
 */
public final class Outsider implements AutoCloseable {

  private static final Metadata.Key<String> PUSHBACK =
      Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

  private static final ByteString FILLING = ByteString.copyFrom(new byte[1_000_000]);

  private final NodeIdentity identity;
  private final PeerAddress node;
  private ManagedChannel channel;
  private HttpClient http;

  /** Hashes that the node asked for on the link, and the bodies that answer them. */
  final Queue<String> asked = new ConcurrentLinkedQueue<>();

  private final Map<String, Transaction> bodies = new ConcurrentHashMap<>();

  public Outsider(Path folder, PeerAddress node) throws Exception {
    this.identity = NodeIdentity.loadOrCreate(Files.createDirectories(folder));
    this.node = node;
    this.channel = channel();
    this.http = http();
  }

  PeerId id() {
    return identity.id();
  }

  private ManagedChannel channel() throws Exception {
    return NettyChannelBuilder.forAddress(node.host(), node.port())
        .overrideAuthority("any")
        .sslContext(
            GrpcSslContexts.forClient()
                .keyManager(identity.key(), identity.certificate())
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .build())
        .build();
  }

  private HttpClient http() throws Exception {
    SSLContext context = LegacyRestPeer.tls(identity);
    return HttpClient.newBuilder().sslContext(context).version(HttpClient.Version.HTTP_1_1).build();
  }

  /** Returns the current connection for gRPC calls. */
  public ManagedChannel grpc() {
    return channel;
  }

  /** Continues with new connections. */
  void reconnect() throws Exception {
    close();
    channel = channel();
    http = http();
  }

  /** Makes a call over gRPC. Returns the time that the node asks to wait; empty for an answer. */
  Optional<Duration> pingOverGrpc() {
    try {
      var _ =
          PeerDiscoveryGrpc.newBlockingStub(channel)
              .withWaitForReady()
              .ping(PingRequest.getDefaultInstance());
      return Optional.empty();
    } catch (StatusRuntimeException refused) {
      Metadata trailers = refused.getTrailers();
      if (refused.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || trailers == null) {
        throw refused;
      }
      return Optional.of(
          Duration.ofMillis(Long.parseLong(Objects.requireNonNull(trailers.get(PUSHBACK)))));
    }
  }

  /** Makes a call over REST. Returns the time that the node asks to wait; empty for an answer. */
  Optional<Duration> pingOverRest() throws Exception {
    return pause(send(to("/api/v1/peers/ping")));
  }

  static Optional<Duration> pause(HttpResponse<String> answer) {
    return answer.statusCode() == 429
        ? answer.headers().firstValue("retry-after").map(Long::valueOf).map(Duration::ofSeconds)
        : Optional.empty();
  }

  /** Sends a megabyte over gRPC in a message that nodes ignore. Returns its bytes. */
  long fillOverGrpc() {
    var _ =
        PeerCommunicationGrpc.newBlockingStub(channel)
            .withWaitForReady()
            .sendMessage(PeerMessage.newBuilder().setPayload(FILLING).build());
    return FILLING.size();
  }

  /** Sends a megabyte over REST to a path that does not exist. Returns its bytes. */
  long fillOverRest() throws Exception {
    var _ = send(to("/").POST(HttpRequest.BodyPublishers.ofByteArray(FILLING.toByteArray())));
    return FILLING.size();
  }

  public HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("https://" + node + path));
  }

  public HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Opens a link as a legacy peer. {@link #asked} gets the node's requests. */
  StreamObserver<PeerMessage> link() {
    return PeerCommunicationGrpc.newStub(channel).withWaitForReady().stream(
        new StreamObserver<>() {
          @Override
          public void onNext(PeerMessage message) {
            if (message.getMessageType() == MessageType.TRANSACTION_REQUEST) {
              try {
                asked.add(TransactionRequest.parseFrom(message.getPayload()).getTransactionHash());
              } catch (InvalidProtocolBufferException unreadable) {
                throw new IllegalStateException(unreadable);
              }
            }
          }

          @Override
          public void onError(Throwable lost) {}

          @Override
          public void onCompleted() {}
        });
  }

  /** The message with a body, asked for or not. */
  PeerMessage body(Transaction body) {
    bodies.put(body.id().base64(), body);
    return PeerMessage.newBuilder()
        .setMessageType(MessageType.TRANSACTION_RESPONSE)
        .setPayload(
            TransactionResponse.newBuilder()
                .setTransactionHash(body.id().base64())
                .setFound(true)
                .setTransactionData(ByteString.copyFrom(body.bytes()))
                .build()
                .toByteString())
        .build();
  }

  /** Answers all requests on the link. */
  void serve(StreamObserver<PeerMessage> link) {
    for (String hash = asked.poll(); hash != null; hash = asked.poll()) {
      link.onNext(body(Objects.requireNonNull(bodies.get(hash))));
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    http.shutdownNow();
  }
}
