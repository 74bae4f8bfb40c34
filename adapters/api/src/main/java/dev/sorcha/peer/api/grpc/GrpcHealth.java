package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** gRPC's standard health service. It says the same as {@code /readyz}. */
final class GrpcHealth extends HealthGrpc.HealthImplBase {

  /** The server as a whole, and its only service. */
  private static final List<String> SERVICES = List.of("", NodeServiceGrpc.SERVICE_NAME);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final BooleanSupplier ready;
  private final OpenStreams streams;

  GrpcHealth(BooleanSupplier ready, OpenStreams streams) {
    this.ready = ready;
    this.streams = streams;
  }

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> caller) {
    if (!SERVICES.contains(request.getService())) {
      caller.onError(Status.NOT_FOUND.withDescription("unknown service").asException());
      return;
    }
    caller.onNext(response(status(request)));
    caller.onCompleted();
  }

  private ServingStatus status(HealthCheckRequest request) {
    if (!SERVICES.contains(request.getService())) {
      return ServingStatus.SERVICE_UNKNOWN;
    }
    return ready.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  /** Sends the status, then each change of it. */
  @Override
  public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
    var caller = (ServerCallStreamObserver<HealthCheckResponse>) observer;
    GrpcStream.open(
        streams,
        caller,
        () -> {
          ServingStatus last = ServingStatus.UNKNOWN;
          while (true) {
            ServingStatus current = status(request);
            if (current != last) {
              GrpcStream.awaitReady(caller);
              caller.onNext(response(current));
              last = current;
            }
            Thread.sleep(INTERVAL);
          }
        });
  }
}
