package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications submit more at a time than the heap of a node holds. Each gets an answer, and the
 * node goes on.
 */
@Tag("system")
final class ManyBodiesIT {

  private static final int CALLERS = 200;
  private static final int BODY = 900_000;

  /** The bodies take 180 MB. */
  private static final NodeProcess.Program SMALL =
      NodeProcess.Program.PLAIN.with("-Xmx128m", "-XX:+ExitOnOutOfMemoryError");

  @TempDir Path folder;

  private static <T> List<T> atOnce(Callable<T> call) throws Exception {
    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<T>> answers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        answers.add(callers.submit(call));
      }
      List<T> all = new ArrayList<>();
      for (Future<T> answer : answers) {
        all.add(answer.get());
      }
      return all;
    }
  }

  /** Each request has a connection of its own. */
  private static String submitOverHttp(NodeProcess node) throws IOException {
    URI at = URI.create(node.api());
    String head =
        "POST /api/v1/transactions HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n"
                .formatted(at.getAuthority(), node.token())
            + "Content-Length: "
            + BODY
            + "\r\n\r\n";
    try (Socket socket = new Socket(at.getHost(), at.getPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(Nodes.transaction(BODY, System.nanoTime()).bytes());
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void requestsOverHttpWaitForTheirTurn() throws Exception {
    try (NodeProcess node = NodeProcess.run(SMALL, folder.resolve("node"))) {
      assertThat(atOnce(() -> submitOverHttp(node))).containsOnly("HTTP/1.1 202");
    }
  }

  @Test
  void callsOverGrpcSucceedOrAreToBeRepeated() throws Exception {
    try (NodeProcess node = NodeProcess.run(SMALL, folder.resolve("node"))) {
      ManagedChannel channel = NettyChannelBuilder.forTarget(node.grpcApi()).usePlaintext().build();
      try {
        NodeServiceGrpc.NodeServiceBlockingStub calls =
            NodeServiceGrpc.newBlockingStub(channel).withInterceptors(Bearer.of(node.token()));
        List<Status.Code> answers =
            atOnce(() -> {
              byte[] body = Nodes.transaction(BODY, System.nanoTime()).bytes();
              try {
                calls.submit(SubmitRequest.newBuilder().setData(ByteString.copyFrom(body)).build());
                return Status.Code.OK;
              } catch (StatusRuntimeException refused) {
                assertThat(refused).hasMessageContaining("BUSY");
                return refused.getStatus().getCode();
              }
            });
        assertThat(answers).contains(Status.Code.OK);
        assertThat(node.submit(new byte[] {1})).isEqualTo(202);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
