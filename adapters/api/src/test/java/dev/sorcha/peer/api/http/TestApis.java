package dev.sorcha.peer.api.http;

import static dev.sorcha.peer.api.ApiTestNode.loopback;

import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.ApiToken;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.support.ApiClient;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Opens a test node's APIs and connections to them, and closes all in reverse order. */
public final class TestApis implements Closeable {

  private static final int USUAL_MAX_BYTES = 1 << 20;

  private final Services services;
  private final Path folder;
  private final Deque<Closeable> opened = new ConcurrentLinkedDeque<>();
  private @Nullable Tokens tokens;

  public TestApis(Services services, Path folder) {
    this.services = services;
    this.folder = folder;
  }

  /** Returns the operator's token. */
  public String token() {
    return unchecked(() -> ApiToken.loadOrCreate(folder).text());
  }

  Path tokenFile() {
    return folder.resolve(TokenFile.NAME);
  }

  /** Returns the tokens of all APIs. The first call reads them. */
  public Tokens tokens() throws IOException {
    if (tokens == null) {
      tokens = Tokens.load(folder, ApiToken.loadOrCreate(folder), Optional.empty());
    }
    return tokens;
  }

  public HttpApi http() {
    return http(new BodyMemory(USUAL_MAX_BYTES));
  }

  HttpApi http(BodyMemory memory) {
    return http(loopback(0), memory);
  }

  HttpApi http(Binding binding, BodyMemory memory) {
    HttpApi api = unchecked(() -> HttpApi.open(services, tokens(), binding, memory));
    opened.push(api::close);
    return api;
  }

  HttpApi http(Binding binding, Duration heartbeat) {
    BodyMemory memory = new BodyMemory(USUAL_MAX_BYTES);
    HttpApi api = unchecked(() -> new HttpApi(services, tokens(), binding, memory, heartbeat));
    opened.push(api::close);
    return api;
  }

  public GrpcApi grpc() {
    return grpc(new BodyMemory(USUAL_MAX_BYTES));
  }

  GrpcApi grpc(BodyMemory memory) {
    return grpc(loopback(0), memory, () -> true);
  }

  public GrpcApi grpc(Binding binding, BodyMemory memory, BooleanSupplier ready) {
    GrpcApi api = unchecked(() -> GrpcApi.open(services, tokens(), binding, memory, ready));
    opened.push(api::close);
    return api;
  }

  /** Returns a client with the operator's token, whose paths begin at the root. */
  ApiClient client(HttpApi api) {
    return ApiClient.at(api.uri()).withToken(token());
  }

  RawHttp connect(int port) throws IOException {
    RawHttp connection = new RawHttp(port);
    opened.push(connection::close);
    return connection;
  }

  /** Sends a request line, the host, a token and further headers on a new connection. */
  RawHttp begin(HttpApi api, String token, String line, String... headers) throws IOException {
    StringBuilder head = new StringBuilder(line + "\r\nHost: 127.0.0.1:" + api.port() + "\r\n");
    head.append("Authorization: Bearer ").append(token).append("\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    RawHttp connection = connect(api.port());
    connection.send(head + "\r\n");
    return connection;
  }

  /** Returns a new channel without a token. */
  public ManagedChannel channel(GrpcApi api) {
    return channel(NettyChannelBuilder.forAddress("127.0.0.1", api.port()));
  }

  public ManagedChannel channel(NettyChannelBuilder builder) {
    ManagedChannel channel = builder.usePlaintext().build();
    opened.push(channel::shutdownNow);
    return channel;
  }

  /** Returns a new channel with the operator's token. */
  ManagedChannel operatorChannel(GrpcApi api) {
    return channel(
        NettyChannelBuilder.forAddress("127.0.0.1", api.port()).intercept(Bearer.of(token())));
  }

  private interface Opening<T> {
    T open() throws IOException;
  }

  /** Lets a test open an API in the initialiser of a field. */
  private static <T> T unchecked(Opening<T> opening) {
    try {
      return opening.open();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() throws IOException {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}
