package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.client.internal.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Decides which certificates of an API over TLS a command accepts. */
public final class ApiTrust {

  /** CAs of the system: Debian and Alpine, Fedora, openSUSE. */
  private static final List<Path> SYSTEM =
      List.of(
          Path.of("/etc/ssl/certs/ca-certificates.crt"),
          Path.of("/etc/pki/tls/certs/ca-bundle.crt"),
          Path.of("/etc/ssl/ca-bundle.pem"));

  private ApiTrust() {}

  /**
   * Accepts only the first certificate in this file, whatever its names and dates: the node itself
   * has put the file there.
   */
  static SSLSocketFactory only(Path certificate) throws CommandFailed {
    try {
      return Trust.only(certificate).getSocketFactory();
    } catch (IOException e) {
      throw unreadable(certificate, e);
    }
  }

  /**
   * Accepts certificates for the name in the URL that these CAs have signed, or that are in the
   * file themselves.
   *
   * @param file PEM certificates; empty for the system's CAs
   */
  public static SSLSocketFactory authorities(Optional<Path> file) throws CommandFailed {
    Optional<Path> from = file.or(() -> SYSTEM.stream().filter(Files::isReadable).findFirst());
    if (from.isEmpty()) {
      return HttpsURLConnection.getDefaultSSLSocketFactory();
    }
    try {
      return Trust.authorities(from.get()).getSocketFactory();
    } catch (IOException e) {
      throw unreadable(from.get(), e);
    }
  }

  private static CommandFailed unreadable(Path file, IOException cause) {
    if (cause.getCause() instanceof CertificateException content) {
      return new CommandFailed(ExitCode.USAGE, file + ": " + content.getMessage());
    }
    String reason =
        Formats.sanitize(Objects.requireNonNullElse(cause.getCause(), cause).toString(), 200);
    return new CommandFailed(
        ExitCode.USAGE, file + ": no certificate could be read (expected: PEM): " + reason);
  }
}
