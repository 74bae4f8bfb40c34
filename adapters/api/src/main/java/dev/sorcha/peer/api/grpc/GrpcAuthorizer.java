package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.SubmissionSource;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks every call: the authority that it names, the token, the application's share of
 * connections, and its right to make this call.
 */
final class GrpcAuthorizer implements ServerInterceptor {

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> TRACEPARENT =
      Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<String> CALLERS_TRACE = Context.key("traceparent");

  private static final Context.Key<Grant> GRANT = Context.key("grant");

  private final Supplier<ListenerNames> names;
  private final Tokens tokens;
  private final GrpcConnections connections;

  /**
   * @param names available after the port is bound
   */
  GrpcAuthorizer(Supplier<ListenerNames> names, Tokens tokens, GrpcConnections connections) {
    this.names = names;
    this.tokens = tokens;
    this.connections = connections;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String authority = call.getAuthority();
    if (authority == null || !names.get().isHere(authority)) {
      return refuse(
          call, ErrorCode.WRONG_HOST, "authority (expected: " + names.get().expected() + ")");
    }
    String shown = headers.get(AUTHORIZATION);
    Optional<Grant> grant = shown == null ? Optional.empty() : tokens.authenticate(shown);
    if (grant.isEmpty()) {
      return refuse(
          call, ErrorCode.UNAUTHORIZED, "authorization (expected: " + Tokens.EXPECTED + ")");
    }
    if (!connections.claim(call.getAttributes(), grant.get().shareOwner())) {
      ServerCall.Listener<Q> refused =
          refuse(call, ErrorCode.BUSY, "too many connections use this token; share a channel");
      connections.disconnect(call.getAttributes());
      return refused;
    }
    MethodDescriptor<Q, A> method = call.getMethodDescriptor();
    // Health and reflection need a token, but no right.
    if (NodeServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
      try {
        String name = Objects.requireNonNullElse(method.getBareMethodName(), "");
        if (CallRights.topicRightOf(name).filter(grant.get()::hasForSomeTopics).isEmpty()) {
          grant.get().require(CallRights.ofCall(name));
        }
      } catch (ApiException refused) {
        return refuse(call, refused.code(), refused.detail());
      }
    }
    CallMemory.chargeTo(grant.get().name());
    String traceparent = headers.get(TRACEPARENT);
    Context context = Context.current().withValue(GRANT, grant.get());
    return new Parsing<>(
        call,
        Contexts.interceptCall(
            traceparent == null ? context : context.withValue(CALLERS_TRACE, traceparent),
            call,
            headers,
            next));
  }

  /** Ends a call whose message cannot be parsed, and drops its further messages. */
  private static final class Parsing<Q> extends SimpleForwardingServerCallListener<Q> {

    private final ServerCall<Q, ?> call;
    private boolean over;

    Parsing(ServerCall<Q, ?> call, ServerCall.Listener<Q> listener) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (over) {
        return;
      }
      try {
        super.onMessage(message);
      } catch (StatusRuntimeException unreadable) {
        over = true;
        Status status =
            GrpcErrors.status(ErrorCode.BAD_REQUEST, "the message does not match node_api.proto");
        // Only a refusal tells the handler of a stream to release its thread and its place.
        if (!(call instanceof RefusableCall<Q, ?> refusable && refusable.refuse(status))) {
          call.close(status, new Metadata());
        }
      }
    }

    @Override
    public void onHalfClose() {
      if (!over) {
        super.onHalfClose();
      }
    }
  }

  /** Returns the grant of the current thread's call. */
  static Grant grant() {
    return GRANT.get();
  }

  /** Returns the source of the submissions in the current thread's call. */
  static SubmissionSource source() {
    return new SubmissionSource(grant().name(), Optional.ofNullable(CALLERS_TRACE.get()));
  }

  private static <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, ErrorCode code, String detail) {
    call.close(GrpcErrors.status(code, detail), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
