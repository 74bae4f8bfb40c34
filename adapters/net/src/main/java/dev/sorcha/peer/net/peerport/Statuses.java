package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.net.peerport.codec.ErrorText;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.proxy.ProxyConnectException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Converts failures of gRPC, TLS and HTTP to data for the core, and violations to gRPC statuses.
 */
public final class Statuses {

  /** gRPC's text for a peer that chose another protocol in the TLS handshake, or none. */
  private static final String NO_HTTP2 = "Failed ALPN negotiation";

  /**
   * Errors of a working proxy that does not reach the target, in the words of Netty's handlers for
   * HTTP and SOCKS.
   */
  private static final Pattern BEHIND_PROXY =
      Pattern.compile(
          "status: (50[0234]|(HOST|NETWORK)_UNREACHABLE|CONNECTION_REFUSED|TTL_EXPIRED"
              + "|REJECTED_OR_FAILED)");

  private static final String DATES =
      "the peer rejects the dates of this node's certificate: compare the clocks of both"
          + " machines; if they are right, restart this node";

  private Statuses() {}

  /** Classifies a failed call or dial. */
  public static Failure failure(Throwable thrown) {
    Optional<Refusals.Found> refusal = Refusals.in(thrown);
    if (refusal.isPresent()) {
      return new Failure(Failure.Kind.EXCLUDED, ErrorText.oneLine(refusal.get().detail()));
    }
    Status status = Status.fromThrowable(thrown);
    String detail = detail(status);
    if (detail.contains(NO_HTTP2)) {
      return new Failure(Failure.Kind.UNIMPLEMENTED, "no HTTP/2 there");
    }
    Failure.Kind kind =
        switch (status.getCode()) {
          case UNIMPLEMENTED -> Failure.Kind.UNIMPLEMENTED;
          case DEADLINE_EXCEEDED -> Failure.Kind.TIMED_OUT;
          case RESOURCE_EXHAUSTED -> Failure.Kind.BUSY;
          case UNAVAILABLE, CANCELLED -> noConnection(status.getCause());
          case PERMISSION_DENIED, UNAUTHENTICATED, NOT_FOUND, FAILED_PRECONDITION, ABORTED ->
              Failure.Kind.REFUSED;
          case OK, UNKNOWN, INVALID_ARGUMENT, ALREADY_EXISTS, OUT_OF_RANGE, INTERNAL, DATA_LOSS ->
              Failure.Kind.MALFORMED;
        };
    return new Failure(kind, proxy(status.getCause()).orElse(detail));
  }

  /**
   * Classifies a failed call on a working connection. Many servers answer UNKNOWN to any exception
   * of their own, so a retry may succeed.
   */
  public static Failure ofCall(Throwable thrown) {
    Failure failure = failure(thrown);
    return Status.fromThrowable(thrown).getCode() == Status.Code.UNKNOWN
        ? new Failure(Failure.Kind.BUSY, failure.detail())
        : failure;
  }

  /**
   * The stage at which a dial failed.
   *
   * @param http2Ready whether both ends had begun HTTP/2
   */
  public static DialStage stage(boolean http2Ready, Throwable thrown) {
    if (http2Ready) {
      return DialStage.TALK;
    }
    for (Throwable at = thrown; at != null; at = at.getCause()) {
      // No route, a closed port, a time-out, or an unknown name.
      if (at instanceof SocketException || at instanceof UnknownHostException) {
        return String.valueOf(at.getMessage()).contains("reset")
            ? DialStage.HANDSHAKE
            : DialStage.CONNECT;
      }
    }
    return DialStage.HANDSHAKE;
  }

  /** The message of a proxy, or the problem with it, if it is the cause. */
  private static Optional<String> proxy(@Nullable Throwable cause) {
    for (Throwable at = cause; at != null; at = at.getCause()) {
      if (at instanceof ProxyConnectException proxy) {
        return Optional.of(ErrorText.oneLine(proxy));
      }
    }
    return Optional.empty();
  }

  /** Classifies a missing connection by the first cause that explains it. */
  static Failure.Kind noConnection(@Nullable Throwable cause) {
    Optional<String> proxy = proxy(cause);
    if (proxy.isPresent()) {
      boolean aboutPeer = BEHIND_PROXY.matcher(proxy.get()).find();
      return aboutPeer ? Failure.Kind.UNREACHABLE : Failure.Kind.PROXY;
    }
    for (Throwable at = cause; at != null; at = at.getCause()) {
      if (at instanceof CertificateException) {
        return Failure.Kind.IDENTITY;
      }
    }
    for (Throwable at = cause; at != null; at = at.getCause()) {
      switch (at) {
        case ConnectTimeoutException slow -> {
          return Failure.Kind.TIMED_OUT;
        }
        case SslHandshakeTimeoutException slow -> {
          return Failure.Kind.TIMED_OUT;
        }
        case SSLException refused -> {
          return tls(refused);
        }
        case ConnectException refused -> {
          return isTimeout(refused) ? Failure.Kind.TIMED_OUT : Failure.Kind.NOT_LISTENING;
        }
        // Thrown when this node gives up a dial.
        case StatusException own
            when own.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED -> {
          return Failure.Kind.TIMED_OUT;
        }
        default -> {}
      }
    }
    return Failure.Kind.UNREACHABLE;
  }

  /**
   * Classifies a TLS failure. A connection cut during the handshake says nothing about TLS: a
   * device on the path may still permit another protocol. The texts are those of Netty and the two
   * TLS libraries.
   */
  private static Failure.Kind tls(SSLException refused) {
    String message = String.valueOf(refused.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains("no_application_protocol")
        || message.contains("no application protocol")) {
      return Failure.Kind.UNIMPLEMENTED;
    }
    return message.contains("closed") ? Failure.Kind.UNREACHABLE : Failure.Kind.TLS;
  }

  /**
   * The JDK throws this type both for a refusal and for a time-out of the system. The text may be
   * in any language, so the rarer case is matched: the system's time-out is longer than this node's
   * unless configured otherwise.
   */
  private static boolean isTimeout(ConnectException thrown) {
    return String.valueOf(thrown.getMessage()).contains("timed out");
  }

  /** The root cause as one line. */
  private static String detail(Status status) {
    Throwable root = status.getCause();
    while (root != null && root.getCause() != null) {
      root = root.getCause();
    }
    String message =
        status.getDescription() == null ? status.getCode().name() : status.getDescription();
    String text =
        root == null || root.getMessage() == null ? message : message + ": " + root.getMessage();
    return isAboutDates(text) ? DATES : ErrorText.oneLine(text);
  }

  /**
   * Whether a peer refused the certificate because its clock is outside the certificate's dates.
   */
  private static boolean isAboutDates(String text) {
    String message = text.toLowerCase(Locale.ROOT);
    return message.contains("certificate_expired") || message.contains("certificate expired");
  }

  /** Classifies a failed request or connection over HTTP/1.1. */
  public static Failure ofConnection(Throwable thrown) {
    Optional<Refusals.Found> refusal = Refusals.in(thrown);
    if (refusal.isPresent()) {
      return new Failure(Failure.Kind.EXCLUDED, ErrorText.oneLine(refusal.get().detail()));
    }
    String message =
        thrown.getMessage() == null ? thrown.getClass().getSimpleName() : ErrorText.oneLine(thrown);
    message = isAboutDates(message) ? DATES : proxy(thrown).orElse(message);
    Failure.Kind kind =
        switch (thrown) {
          case TimeoutException late -> Failure.Kind.TIMED_OUT;
          case MalformedMessageException bad -> Failure.Kind.MALFORMED;
          case RestStatusException no -> ofHttp(no.status());
          case Postponed later -> Failure.Kind.BUSY;
          default -> noConnection(thrown);
        };
    return new Failure(kind, message);
  }

  private static Failure.Kind ofHttp(int status) {
    return switch (status) {
      case 404, 405, 501 -> Failure.Kind.UNIMPLEMENTED;
      // The request was valid, and a retry may succeed.
      case 429, 500, 503 -> Failure.Kind.BUSY;
      // A gateway answers for a peer that it does not reach.
      case 502, 504 -> Failure.Kind.UNREACHABLE;
      case 400, 401, 403, 409, 413, 415 -> Failure.Kind.REFUSED;
      default -> Failure.Kind.MALFORMED;
    };
  }

  /** The error for a peer whose message was refused. */
  public static StatusException refusal(MalformedMessageException bad) {
    Status status =
        bad.offence().equals(Optional.of(Offence.FALSE_SENDER))
            ? Status.PERMISSION_DENIED
            : Status.INVALID_ARGUMENT;
    return status.withDescription(bad.detail()).asException();
  }
}
