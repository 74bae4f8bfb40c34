package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.wiring.LimitedPort;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.support.LoggedErrors;
import io.grpc.StatusRuntimeException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a handler of the peer port throws is logged, and the peer gets an answer. */
@Timeout(60)
@Tag("system")
final class PeerPortErrorsIT {

  private static final String STATUS = "UNKNOWN: internal error; the node's log has the details";

  @TempDir Path root;

  @Test
  void errorInAHandlerIsLoggedAndAnsweredOverGrpcAndRest() throws Exception {
    try (LoggedErrors log = new LoggedErrors();
        PeerPort port =
            LimitedPort.answering(
                root.resolve("node"),
                _ -> {
                  throw new NoClassDefFoundError("a/Library");
                });
        Outsider peer = new Outsider(root.resolve("peer"), LimitedPort.at(port))) {
      assertThatExceptionOfType(StatusRuntimeException.class)
          .isThrownBy(peer::pingOverGrpc)
          .withMessage(STATUS);
      HttpResponse<String> response = peer.send(peer.to("/api/v1/peers/ping"));

      assertThat(response.statusCode()).isEqualTo(500);
      assertThat(response.body()).contains("internal error").doesNotContain("Library");
      assertThat(log.causes()).hasSize(2).containsOnly(NoClassDefFoundError.class.getName());
    }
  }

  /** The handler fails in the callback of a future, because the response is not that of a ping. */
  @Test
  void failureAfterTheCoreRespondedIsLoggedAndAnswered() throws Exception {
    Response wrong = new Response.NotFound(new Request.Get(TxId.hash(new byte[1])));
    try (LoggedErrors log = new LoggedErrors();
        PeerPort port = LimitedPort.answering(root.resolve("node"), _ -> Optional.of(wrong));
        Outsider peer = new Outsider(root.resolve("peer"), LimitedPort.at(port))) {
      assertThatExceptionOfType(StatusRuntimeException.class)
          .isThrownBy(peer::pingOverGrpc)
          .withMessage(STATUS);

      assertThat(log.causes()).containsExactly(ClassCastException.class.getName());
    }
  }
}
