package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.client.internal.Trust;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains why no TLS connection to an API was made. */
final class TlsProblem {

  /** The first bytes of a TLS alert, as HttpCore quotes them in place of a status line. */
  private static final String TLS_ALERT = "[0x15][0x03]";

  private TlsProblem() {}

  /** Returns the reason with its remedy; empty if TLS is not the reason. */
  static Optional<String> of(URI api, IOException why) {
    if (why instanceof ProtocolException && String.valueOf(why.getMessage()).contains(TLS_ALERT)) {
      return Optional.of(api + " answers only with TLS: use https:// in --api");
    }
    if (!(why instanceof SSLException)) {
      return Optional.empty();
    }
    if (why.getCause() instanceof SocketTimeoutException) {
      return Optional.of(
          api
              + " accepts the connection but does not answer: the node may be frozen or"
              + " overloaded");
    }
    CertificateException refusal = find(why, CertificateException.class);
    if (refusal instanceof Trust.OtherCertificate) {
      return Optional.of(
          api
              + " is not the node of this folder, or has changed its certificate: "
              + refusal.getMessage()
              + "; restart the node, or name another folder with --data-dir");
    }
    if (find(why, CertPathBuilderException.class) != null) {
      return Optional.of(
          "no trusted CA has signed the certificate of "
              + api
              + ": name a file with the certificate of its CA, or its own one, with --api-ca");
    }
    if (refusal != null) {
      return Optional.of(
          "the certificate of "
              + api
              + " is not valid for this address: "
              + Formats.sanitize(String.valueOf(refusal.getMessage()), 300));
    }
    return Optional.of(
        "no TLS connection to "
            + api
            + ": "
            + Formats.sanitize(String.valueOf(why.getMessage()), 300)
            + "; an API without TLS needs http:// in --api");
  }

  /** Searches the chain of causes, which has a few links. */
  private static <T extends Throwable> @Nullable T find(Throwable from, Class<T> type) {
    for (Throwable cause = from; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return type.cast(cause);
      }
    }
    return null;
  }
}
