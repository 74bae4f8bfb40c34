package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.codec.MessageMarshaller;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.CallOptions;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class GzipStreamsTest {

  @Test
  void peerWithoutGzipRefusesOnlyTheFirstStream() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .decompressorRegistry(
                DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
            .addService(
                new PeerCommunicationGrpc.PeerCommunicationImplBase() {
                  @Override
                  public StreamObserver<PeerMessage> stream(StreamObserver<PeerMessage> out) {
                    out.onCompleted();
                    return endOf(new CompletableFuture<>());
                  }
                })
            .build()
            .start();
    GzipStreams gzip = new GzipStreams(true);
    PeerAddress address = new PeerAddress("127.0.0.1", server.getPort());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(loopback, server.getPort()))
            .usePlaintext()
            .intercept(gzip.at(address))
            .build();
    try {
      assertThat(gzip.onFailed(address, Status.UNIMPLEMENTED.asException())).isFalse();
      Status first = stream(channel);

      assertThat(gzip.onFailed(address, first.asException())).isTrue();
      assertThat(stream(channel).isOk()).isTrue();
      assertThat(gzip.onFailed(address, first.asException())).as("no further dial").isFalse();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static Status stream(ManagedChannel channel) throws Exception {
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCalls.asyncBidiStreamingCall(
        channel.newCall(MessageMarshaller.STREAM, CallOptions.DEFAULT), endOf(end));
    return end.get(1, TimeUnit.MINUTES);
  }

  private static StreamObserver<PeerMessage> endOf(CompletableFuture<Status> end) {
    return new StreamObserver<>() {
      @Override
      public void onNext(PeerMessage message) {}

      @Override
      public void onError(Throwable error) {
        end.complete(Status.fromThrowable(error));
      }

      @Override
      public void onCompleted() {
        end.complete(Status.OK);
      }
    };
  }
}
