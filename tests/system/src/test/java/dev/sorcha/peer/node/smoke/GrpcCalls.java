package dev.sorcha.peer.node.smoke;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.node.released.Protos;
import dev.sorcha.peer.support.ApiClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthProto;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Calls gRPC methods, one after the other. A call is a line of the form {@code STATUS
 * SERVICE/METHOD [JSON]}. A stream counts as OK with its first message, and stays open.
 */
final class GrpcCalls implements AutoCloseable {

  private final Map<String, Descriptors.MethodDescriptor> methods = new TreeMap<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Observations seen;

  GrpcCalls(Observations seen) throws Exception {
    this.seen = seen;
    List<FileDescriptor> files = new ArrayList<>(Protos.files());
    files.addAll(List.of(HealthProto.getDescriptor(), ServerReflectionProto.getDescriptor()));
    files.stream()
        .flatMap(file -> file.getServices().stream())
        .flatMap(service -> service.getMethods().stream())
        .forEach(
            method -> methods.put(method.getService().getName() + "/" + method.getName(), method));
  }

  List<String> required() {
    return methods.keySet().stream().map("method "::concat).toList();
  }

  /** Calls the local API. */
  void call(Program.Node node, String calls) throws Exception {
    channels.add(
        NettyChannelBuilder.forTarget(node.fact("apiGrpc"))
            .usePlaintext()
            .intercept(Bearer.of(ApiClient.token(node.dataDir())))
            .build());
    call(channels.getLast(), calls);
  }

  void call(Channel channel, String calls) throws Exception {
    for (String call : seen.calls(calls)) {
      String[] parts = call.split(" +", 3);
      var method = Objects.requireNonNull(methods.get(parts[1]), () -> "no such method: " + call);
      DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
      JsonFormat.parser().merge(parts.length > 2 ? parts[2] : "{}", request);
      Status status = send(channel, method, request.build());
      seen.called.add("method " + parts[1]);
      seen.expect(call, parts[0], status.getCode(), status);
    }
  }

  private static Status send(
      Channel channel, Descriptors.MethodDescriptor method, DynamicMessage request)
      throws Exception {
    ClientCall<DynamicMessage, DynamicMessage> call =
        channel.newCall(
            MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(request),
                    ProtoUtils.marshaller(
                        DynamicMessage.getDefaultInstance(method.getOutputType())))
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(method.getService().getFullName() + "/" + method.getName())
                .build(),
            CallOptions.DEFAULT);
    CompletableFuture<Status> outcome = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(DynamicMessage message) {
            if (method.isServerStreaming()) {
              outcome.complete(Status.OK);
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    call.halfClose();
    return outcome.get(Program.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
