package dev.sorcha.peer.net.peerport.wiring;

import dev.sorcha.peer.core.model.Transport;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;

/** Refuses protocols that this node does not serve, like a server without those methods. */
final class ServedTransports implements ServerInterceptor {

  private final Set<Transport> served;

  ServedTransports(Set<Transport> served) {
    this.served = Set.copyOf(served);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Transport used =
        call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY
            ? Transport.GRPC
            : Transport.GRPC_STREAM;
    if (served.contains(used)) {
      return next.startCall(call, headers);
    }
    call.close(Status.UNIMPLEMENTED.withDescription(used + " is not served"), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
