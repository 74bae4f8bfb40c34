package dev.sorcha.peer.net.peerport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.LeafCalls;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.codec.LinkMessages;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.unary.WholeBodies;
import dev.sorcha.peer.net.tls.NoRules;
import dev.sorcha.peer.support.FuzzTarget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * Requests over HTTP/1.1, from their first byte. Each complete one gets an answer with an expected
 * status, and the core sees only values within the limits.
 */
public final class HttpRequests implements FuzzTarget {

  private static final PeerId PEER = new PeerId("a".repeat(64));
  private static final Transaction BODY = Transaction.of(new byte[] {1, 2, 3});

  private static final Pattern STATUS = Pattern.compile("^HTTP/1\\.1 (\\d{3}) ");

  private static final Set<String> EXPECTED =
      Set.of(
          "100", "200", "206", "400", "403", "404", "405", "413", "414", "415", "417", "429", "431",
          "503");

  private static final SSLSession SESSION =
      (SSLSession)
          Proxy.newProxyInstance(
              HttpRequests.class.getClassLoader(),
              new Class<?>[] {SSLSession.class},
              (self, method, values) ->
                  method.getName().equals("getPeerCertificates") ? new Certificate[0] : null);

  /** Answers like a core that has everything it is asked for. */
  private static final CoreInbox CORE =
      new CoreInbox() {
        @Override
        public void put(Input input) {
          if (input instanceof Input.Offended(var peer, var offence, var detail)) {
            assertThat(detail).hasSizeLessThan(LinkMessages.MAX_DETAIL);
          }
        }

        @Override
        public void put(Input input, Runnable stepped) {
          put(input);
          stepped.run();
        }

        @Override
        public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
          Input.Received input = (Input.Received) received.apply(new ReplyTo<>(0));
          return CompletableFuture.completedFuture(answer(input.request()));
        }
      };

  private static Response answer(Request request) {
    return switch (request) {
      case Request.Register register -> new Response.Registered(register, true, "");
      case Request.ListPeers list -> new Response.Peers(list, List.of(), 0);
      case Request.Ping ping -> new Response.Pong(ping, NetworkState.ONLINE);
      case Request.Notify notify -> {
        assertThat(notify.announcement().sizeBytes()).isNotNegative();
        yield new Response.Ack(notify, false, true);
      }
      case Request.Get get -> new Response.Found(get, BODY);
      case Request.GetPart part -> {
        assertThat(part.chunkIndex()).isBetween(0, Frame.Large.MAX_BODY_CHUNKS - 1);
        yield new Response.Part(part, part.chunkIndex(), 70_000, Chunk.of(new byte[100]));
      }
      case Request.Statements call -> Response.Statements.none(call);
      case Request.Stream stream -> new Response.NoPart(stream);
    };
  }

  private final PortLimits limits = PortLimits.forBodies(1 << 20);
  private final PeerAuthorizer authorizer =
      new PeerAuthorizer(
          new NoRules(), new LeafCalls(false), CORE, certificate -> PEER, InstantSource.system());
  private final RestRoutes routes =
      new RestRoutes(
          CORE,
          new OriginalMessages(PEER, InstantSource.fixed(Instant.EPOCH)),
          new WholeBodies(
              CORE,
              (id, place, found) -> found.accept(Optional.empty()),
              new PeerMemory(limits.heldBytes(), () -> 0, () -> 0)),
          rulesWithoutThread());

  /** A closed verifier works in the caller's thread, so the response is there at once. */
  private static NoRules rulesWithoutThread() {
    NoRules rules = new NoRules();
    rules.verifier().close();
    return rules;
  }

  @Override
  public List<byte[]> examples() {
    String id = BODY.id().hex();
    return Stream.of(
            get(RestRoutes.LIST + "?maxPeers=7&requestingPeerId=" + PEER.hex()),
            get(RestRoutes.PING + "?peerId=node-7"),
            post(RestRoutes.STATEMENTS, "", "{\"after\":\"root\",\"signed\":[\"a.b\"]}"),
            get(RestRoutes.TRANSACTIONS + id),
            "GET "
                + RestRoutes.TRANSACTIONS
                + "a%2Fb HTTP/1.1\r\n"
                + "range: bytes=65536-65599\r\n"
                + "accept: application/octet-stream\r\n\r\n",
            post(
                RestRoutes.REGISTER, "", "{\"peerInfo\":{\"address\":\"192.0.2.7\",\"port\":1e3}}"),
            post(
                RestRoutes.NOTIFY,
                "",
                "{\"transactionHash\":\"" + id + "\",\"transactionSize\":\"3\"}"),
            post(RestRoutes.TRANSACTIONS + id, "", "abc"),
            post(RestRoutes.NOTIFY, "transfer-encoding: chunked\r\n", "0\r\n\r\n"))
        .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }

  private static String get(String uri) {
    return "GET " + uri + " HTTP/1.1\r\nhost: a\r\naccept-encoding: gzip\r\n\r\n";
  }

  private static String post(String uri, String headers, String content) {
    String length =
        headers.startsWith("transfer") ? "" : "content-length: " + content.length() + "\r\n";
    return "POST " + uri + " HTTP/1.1\r\n" + headers + length + "\r\n" + content;
  }

  @Override
  public void check(byte[] input) {
    EmbeddedChannel channel = new EmbeddedChannel();
    RestHandler.install(
        channel.pipeline(),
        SESSION,
        new Caller(PEER, "127.0.0.1"),
        authorizer,
        routes,
        limits,
        new ByteBudget(1 << 20),
        new PeerMemory(1 << 20, () -> 0, System::nanoTime),
        new Traffic(),
        true);
    Requests requests = new Requests();
    var _ = channel.pipeline().addBefore(channel.pipeline().lastContext().name(), "spy", requests);
    channel.writeInbound(Unpooled.wrappedBuffer(input));
    channel.runPendingTasks();
    String answer = "";
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      answer += part.toString(StandardCharsets.ISO_8859_1);
      part.release();
    }
    int complete = requests.complete;
    channel.finishAndReleaseAll();
    Matcher status = STATUS.matcher(answer);
    if (complete > 0) {
      assertThat(answer).as("answer to a complete request").isNotEmpty();
    }
    if (!answer.isEmpty()) {
      assertThat(status.find()).isTrue();
      assertThat(EXPECTED).contains(status.group(1));
    }
  }

  private static final class Requests extends ChannelInboundHandlerAdapter {
    private int complete;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      complete += message instanceof FullHttpRequest ? 1 : 0;
      context.fireChannelRead(message);
    }
  }
}
