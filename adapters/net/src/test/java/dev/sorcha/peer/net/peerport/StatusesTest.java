package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Failure.Kind;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

final class StatusesTest {

  @Test
  void refusedConnectionMeansNotListening() {
    assertThat(without(new ConnectException("Connection refused"))).isEqualTo(Kind.NOT_LISTENING);
    assertThat(without(new ConnectException("Connection refused: getsockopt")))
        .isEqualTo(Kind.NOT_LISTENING);
    // A system with German messages.
    assertThat(without(new ConnectException("Verbindungsaufbau abgelehnt")))
        .isEqualTo(Kind.NOT_LISTENING);
    // Netty wraps the JDK's exception in its own type.
    ConnectException annotated = new ConnectException("refused: /192.0.2.1:5001");
    annotated.initCause(new ConnectException("Connection refused"));
    assertThat(without(annotated)).isEqualTo(Kind.NOT_LISTENING);
  }

  @Test
  void slowConnectionMeansTimedOut() {
    assertThat(without(new ConnectTimeoutException("connection timed out after 5000 ms")))
        .isEqualTo(Kind.TIMED_OUT);
    assertThat(without(new ConnectException("Connection timed out"))).isEqualTo(Kind.TIMED_OUT);
    assertThat(without(new SslHandshakeTimeoutException("handshake timed out after 10000ms")))
        .isEqualTo(Kind.TIMED_OUT);
    assertThat(Statuses.failure(Status.DEADLINE_EXCEEDED.asException()).kind())
        .isEqualTo(Kind.TIMED_OUT);
  }

  @Test
  void abandonedDialMeansTimedOut() {
    Status cancelled =
        Status.CANCELLED.withCause(Status.DEADLINE_EXCEEDED.withDescription("10 s").asException());

    assertThat(Statuses.failure(cancelled.asRuntimeException()).kind()).isEqualTo(Kind.TIMED_OUT);
    assertThat(Statuses.failure(Status.CANCELLED.asRuntimeException()).kind())
        .isEqualTo(Kind.UNREACHABLE);
  }

  @Test
  void missingRouteAndResetMeanUnreachable() {
    assertThat(without(new NoRouteToHostException("No route to host"))).isEqualTo(Kind.UNREACHABLE);
    assertThat(without(new SocketException("Network is unreachable"))).isEqualTo(Kind.UNREACHABLE);
    assertThat(without(new IOException("Connection reset by peer"))).isEqualTo(Kind.UNREACHABLE);
    assertThat(without(new UnknownHostException("no.such.host"))).isEqualTo(Kind.UNREACHABLE);
    assertThat(Statuses.failure(Status.UNAVAILABLE.asException()).kind())
        .isEqualTo(Kind.UNREACHABLE);
  }

  @Test
  void rejectedCertificateMeansIdentity() {
    SSLHandshakeException handshake = new SSLHandshakeException("PKIX");
    handshake.initCause(new CertificateException("another key"));

    assertThat(without(handshake)).isEqualTo(Kind.IDENTITY);
  }

  @Test
  void omitsNettysHandlersFromTheReason() {
    Status lost =
        Status.UNAVAILABLE
            .withDescription(
                "io exception\nChannel Pipeline: [SslHandler#0, WriteBufferingAndEx#0]")
            .withCause(new SSLHandshakeException("handshake broken off"));
    assertThat(Statuses.failure(lost.asException()).detail())
        .isEqualTo("io exception : handshake broken off");
  }

  @Test
  void expiredCertificatePointsToTheClocks() {
    for (String alert :
        List.of(
            "Received fatal alert: certificate_expired",
            "error:10000415:SSL routines:OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_EXPIRED")) {
      Status refused = Status.UNAVAILABLE.withCause(new SSLHandshakeException(alert));
      assertThat(Statuses.failure(refused.asException()).kind()).isEqualTo(Kind.TLS);
      assertThat(Statuses.failure(refused.asException()).detail()).contains("compare the clocks");
      assertThat(Statuses.ofConnection(new SSLHandshakeException(alert)).detail())
          .contains("compare the clocks");
    }
  }

  @Test
  void serverErrorMeansBusy() {
    assertThat(Statuses.ofCall(Status.UNKNOWN.asException()).kind()).isEqualTo(Kind.BUSY);
    assertThat(Statuses.ofConnection(new RestStatusException(500, "")).kind()).isEqualTo(Kind.BUSY);
  }

  private static Kind without(Throwable cause) {
    return Statuses.failure(
            Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(cause)
                .asRuntimeException())
        .kind();
  }

  @Test
  void detailOmitsTheNameOfTheNativeCall() {
    for (String call :
        new String[] {"finishConnect(..) failed", "finishConnect(..) failed with error(-111)"}) {
      Status status =
          Status.UNAVAILABLE
              .withDescription("io exception")
              .withCause(new ConnectException(call + ": Connection refused"));

      assertThat(Statuses.failure(status.asException()).detail())
          .isEqualTo("io exception: Connection refused");
    }
  }
}
