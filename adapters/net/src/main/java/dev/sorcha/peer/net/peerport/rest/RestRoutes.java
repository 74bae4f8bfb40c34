package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.codec.ByteRange;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.MembersCodec;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.codec.RestJson;
import dev.sorcha.peer.net.peerport.unary.WholeBodies;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.discovery.PeerInfo;
import dev.sorcha.peer.wire.discovery.RegisterPeerRequest;
import dev.sorcha.peer.wire.discovery.RegisterPeerResponse;
import dev.sorcha.peer.wire.membership.SyncRequest;
import dev.sorcha.peer.wire.transaction.TransactionNotification;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Serves the original services' routes over HTTP/1.1: converts requests for the core, and its
 * responses back. The rules are those of the gRPC calls.
 */
public final class RestRoutes {

  static final String REGISTER = "/api/v1/peers/register";
  static final String LIST = "/api/v1/peers/list";
  static final String PING = "/api/v1/peers/ping";
  static final String NOTIFY = "/api/v1/transactions/notify";
  public static final String TRANSACTIONS = "/api/v1/transactions/";

  /** Statements about the members of a private network. */
  static final String STATEMENTS = "/api/v1/peers/statements";

  private final CoreInbox inbox;
  private final TrustRules rules;
  private final OriginalMessages messages;
  private final WholeBodies large;

  public RestRoutes(
      CoreInbox inbox, OriginalMessages messages, WholeBodies large, TrustRules rules) {
    this.rules = rules;
    this.large = large;
    this.inbox = inbox;
    this.messages = messages;
  }

  /** Serves a request. The answer completes later and never fails. */
  CompletableFuture<RestAnswer> serve(Caller caller, RestRequest http) {
    if (!http.path().equals(STATEMENTS)) {
      return route(caller, http);
    }
    Executor verifier = task -> rules.verifier().execute(http.content().size(), task);
    return CompletableFuture.completedFuture(http)
        .thenComposeAsync(request -> route(caller, request), verifier)
        .exceptionally(_ -> RestAnswer.internalError());
  }

  private CompletableFuture<RestAnswer> route(Caller caller, RestRequest http) {
    Request request;
    try {
      List<String> methods = methodsOf(http.path());
      if (methods.isEmpty()) {
        return refuse(caller, RestAnswer.problem(404, "Not Found", http.path() + ": no such path"));
      }
      if (!methods.contains(http.method())
          && !(http.method().equals("HEAD") && methods.contains("GET"))) {
        String allowed = String.join(", ", methods);
        String detail = http.method() + " (expected: " + allowed + ")";
        return refuse(
            caller, RestAnswer.problem(405, "Method Not Allowed", detail).with("allow", allowed));
      }
      request = read(caller, http);
    } catch (MalformedMessageException bad) {
      bad.report(caller.id(), inbox);
      return done(
          bad.offence().isPresent()
              ? RestAnswer.problem(403, "Forbidden", bad.detail())
              : RestAnswer.problem(400, "Bad Request", bad.detail()));
    }
    CompletableFuture<RestAnswer> answer = new CompletableFuture<>();
    Runnable failed = () -> answer.complete(RestAnswer.internalError());
    FailedAnswers.whenComplete(
        inbox.call(replyTo -> new Input.Received(caller, request, replyTo)),
        (response, problem) -> {
          if (problem != null) {
            answer.complete(busy(String.valueOf(problem.getMessage())));
          } else if (response instanceof Response.NotFound(var get)) {
            FailedAnswers.whenComplete(
                large.read(caller, get.id()),
                (found, _) -> answer.complete(whole(http, get, found)),
                failed);
          } else {
            answer.complete(answer(http, response));
          }
        },
        failed);
    return answer;
  }

  /** Refuses a request, which counts like any other call. */
  private CompletableFuture<RestAnswer> refuse(Caller caller, RestAnswer refusal) {
    return inbox
        .call(replyTo -> new Input.Received(caller, new Request.Ping(), replyTo))
        .handle((response, problem) ->
            response instanceof Response.Later(_, var pause) ? atLimit(pause) : refusal);
  }

  private static RestAnswer atLimit(Duration pause) {
    return RestAnswer.problem(429, "Too Many Requests", Postponed.atLimit(pause))
        .with("retry-after", Postponed.seconds(pause));
  }

  private static RestAnswer busy(String detail) {
    return RestAnswer.problem(429, "Too Many Requests", detail + "; try again")
        .with("retry-after", "1");
  }

  /** Answers a request for a whole body above 1 MiB. */
  private static RestAnswer whole(RestRequest http, Request.Get get, WholeBodies.Found found) {
    return switch (found) {
      case WholeBodies.Found.Whole(var bytes, var over) ->
          (http.wantsOctets()
                  ? RestAnswer.octets(bytes)
                  : RestAnswer.large(OriginalMessages.response(get.id(), bytes)))
              .then(over);
      case WholeBodies.Found.Absent() -> absent(get);
      case WholeBodies.Found.Busy(var detail) -> busy(detail);
    };
  }

  private static RestAnswer absent(Request.Get get) {
    return RestAnswer.problem(404, "Not Found", get.id() + ": this node does not have it");
  }

  private static CompletableFuture<RestAnswer> done(RestAnswer answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private static List<String> methodsOf(String path) {
    return switch (path) {
      case REGISTER, NOTIFY, STATEMENTS -> List.of("POST");
      case LIST, PING -> List.of("GET");
      default ->
          path.startsWith(TRANSACTIONS) && path.length() > TRANSACTIONS.length()
              ? List.of("GET")
              : List.of();
    };
  }

  private Request read(Caller caller, RestRequest http) throws MalformedMessageException {
    return switch (http.path()) {
      case REGISTER -> {
        var info = registered(http.content());
        // A legacy peer sends its name in place of an ID.
        rules.claimedNames().onClaim(caller.id(), info.getPeerId());
        yield new Request.Register(OriginalMessages.claim(info, caller.id()));
      }
      case LIST -> {
        OriginalMessages.requireSender(http.parameter("requestingPeerId").orElse(""), caller.id());
        yield new Request.ListPeers(number(http, "maxPeers"));
      }
      case PING -> {
        OriginalMessages.requireSender(http.parameter("peerId").orElse(""), caller.id());
        yield new Request.Ping();
      }
      case NOTIFY -> {
        TransactionNotification message =
            RestJson.read(http.content(), TransactionNotification.newBuilder()).build();
        OriginalMessages.requireSender(message.getSenderPeerId(), caller.id());
        yield new Request.Notify(OriginalMessages.announcement(message));
      }
      case STATEMENTS ->
          MembersCodec.decode(
              RestJson.read(http.content(), SyncRequest.newBuilder()).build(), rules);
      default -> {
        OriginalMessages.requireSender(http.parameter("requestingPeerId").orElse(""), caller.id());
        TxId id = OriginalMessages.hash(http.path().substring(TRANSACTIONS.length()));
        yield asked(id, http);
      }
    };
  }

  /** The specification gives this route no body, so a bare {@code PeerInfo} is accepted too. */
  private static PeerInfo registered(ByteString json) throws MalformedMessageException {
    var request = RestJson.read(json, RegisterPeerRequest.newBuilder());
    return request.hasPeerInfo()
        ? request.getPeerInfo()
        : RestJson.read(json, PeerInfo.newBuilder()).build();
  }

  /** Ignores a range that names no chunk, as HTTP allows: the answer is the whole body. */
  private static Request asked(TxId id, RestRequest http) {
    return ByteRange.ofRange(http.range())
        .<Request>map(range -> new Request.GetPart(id, range.place(), 0))
        .orElseGet(() -> new Request.Get(id));
  }

  private static int number(RestRequest http, String name) throws MalformedMessageException {
    String text = http.parameter(name).orElse("0");
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException notOne) {
      throw new MalformedMessageException(name + ": '" + text + "' (expected: a number)");
    }
  }

  private RestAnswer answer(RestRequest http, Response response) {
    return switch (response) {
      case Response.Ack ack -> json(OriginalMessages.ack(ack));
      case Response.Found(var get, var transaction) ->
          http.wantsOctets()
              ? RestAnswer.octets(OriginalMessages.bytes(transaction))
              : json(OriginalMessages.response(get.id(), Optional.of(transaction)));
      case Response.NotFound(var get) -> absent(get);
      case Response.Peers list -> json(messages.peerList(list));
      case Response.Registered(var register, var success, var message) ->
          json(RegisterPeerResponse.newBuilder().setSuccess(success).setMessage(message).build());
      case Response.Part(var request, var place, var size, var chunk) -> {
        // The requested range may end within the chunk.
        int max = ByteRange.ofRange(http.range()).map(ByteRange::length).orElse(Chunk.SIZE);
        ByteString bytes = UnsafeByteOperations.unsafeWrap(chunk.buffer());
        ByteString part = bytes.substring(0, Math.min(max, bytes.size()));
        yield RestAnswer.part(part, ByteRange.contentRange(place, part.size(), size));
      }
      case Response.NoPart no ->
          RestAnswer.problem(404, "Not Found", "this node cannot serve this chunk");
      case Response.Contents contents ->
          RestAnswer.problem(404, "Not Found", "ask for a range of bytes");
      case Response.Statements answer -> json(MembersCodec.encode(answer));
      case Response.Later(_, var pause) -> atLimit(pause);
      case Response.Pong pong -> json(messages.pong(pong));
    };
  }

  private static RestAnswer json(Message message) {
    return RestAnswer.of(message);
  }
}
