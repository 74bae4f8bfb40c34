package dev.sorcha.peer.node;

import dev.sorcha.peer.api.auth.ApiToken;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.net.keys.ServerCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tokens and the certificate of the node's APIs. Secrets of clusters are renewed in place, so
 * the node looks for changes of their files every two seconds.
 *
 * @param certificate empty if no listener uses TLS
 * @param isOwn whether the node made the certificate
 * @param apiTls whether the APIs use TLS
 */
record ApiFiles(
    Tokens tokens, Optional<ServerCertificate> certificate, boolean isOwn, boolean apiTls) {

  private static final Logger LOG = LoggerFactory.getLogger(ApiFiles.class);

  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** Most addresses of this machine in a certificate; container hosts have hundreds. */
  private static final int MAX_ADDRESSES = 32;

  /**
   * Reads the files. The node makes a certificate if an API is beyond loopback and none is
   * configured.
   *
   * @throws StartException if a configured file has a mistake
   */
  static ApiFiles load(ListenerSettings settings, Path dataDir, ApiToken token)
      throws StartException {
    try {
      check(settings, dataDir);
      Tokens tokens = Tokens.load(dataDir, token, settings.tokens());
      if (settings.certificate().isPresent()) {
        return new ApiFiles(
            tokens,
            Optional.of(
                ServerCertificate.load(
                    dataDir,
                    settings.certificate().get(),
                    settings.key(),
                    settings.certificatePassword())),
            false,
            true);
      }
      boolean apiTls =
          !Hosts.isLoopback(settings.apiAddress()) || !Hosts.isLoopback(settings.apiGrpcAddress());
      return new ApiFiles(
          tokens,
          apiTls || settings.telemetryTls()
              ? Optional.of(
                  ServerCertificate.loadOrMake(dataDir, names(settings), optionalNames(settings)))
              : Optional.empty(),
          true,
          apiTls);
    } catch (IOException wrong) {
      throw new StartException("api", 78, Errors.messageOf(wrong), wrong);
    }
  }

  /** Refuses configured files that are unusable, and writes nothing. */
  static void check(ListenerSettings settings, Path dataDir) throws IOException {
    Tokens.check(dataDir, settings.tokens());
    if (settings.certificate().isPresent()) {
      ServerCertificate.check(
          settings.certificate().get(), settings.key(), settings.certificatePassword());
    } else if (settings.key().isPresent()) {
      throw new IOException("Api.KeyPath is set without Api.CertificatePath (set both)");
    }
  }

  /** The names that clients use according to the configuration. */
  private static List<String> names(ListenerSettings settings) {
    Stream<String> bound =
        Stream.of(settings.apiAddress(), settings.apiGrpcAddress(), settings.telemetryAddress())
            .filter(address -> !InetAddress.ofLiteral(address).isAnyLocalAddress())
            .map(Hosts::canonical);
    return Stream.of(
            Stream.of("localhost", "127.0.0.1", "::1"), settings.hostNames().stream(), bound)
        .flatMap(names -> names)
        .distinct()
        .toList();
  }

  /** The names that a new certificate gets, but for which an existing one is not replaced. */
  private static List<String> optionalNames(ListenerSettings settings) {
    return Stream.concat(settings.optionalHostNames().stream(), addresses().stream()).toList();
  }

  /** The name and the addresses of this machine, for listeners on all of them. */
  private static List<String> addresses() {
    List<String> found = new ArrayList<>();
    try {
      Path file = Path.of("/etc/hostname");
      if (Files.isReadable(file)) {
        found.add(Files.readString(file).strip().toLowerCase(Locale.ROOT));
      }
      NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
          .limit(MAX_ADDRESSES)
          .forEach(address ->
              found.add(Hosts.canonical(address.getHostAddress().replaceFirst("%.*", ""))));
    } catch (SocketException unreadable) {
      LOG.debug("no addresses for the certificate", unreadable);
    } catch (IOException unreadable) {
      LOG.debug("no host name for the certificate", unreadable);
    }
    return found;
  }

  /** One line for each file that could not be read again. */
  List<String> problems() {
    return Stream.concat(
            tokens.problems().stream(), certificate.flatMap(ServerCertificate::problem).stream())
        .toList();
  }

  /** TLS of all listeners that use it. */
  Optional<SSLContext> tls() throws IOException {
    return certificate.isPresent() ? Optional.of(certificate.get().context()) : Optional.empty();
  }

  /** How a client trusts the certificate, for the start; empty without TLS. */
  Optional<String> trust() {
    return certificate.map(shown ->
        isOwn
            ? "TLS with the node's own certificate; clients need "
                + shown.file()
                + " (curl --cacert, sorcha-peer --api-ca)"
            : "TLS with the configured certificate");
  }

  /**
   * Looks for changes until it is closed.
   *
   * @param endRevoked ends what was opened with tokens that are not accepted
   */
  AutoCloseable watch(Runnable endRevoked) {
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("api-files")
            .start(() -> {
              try {
                while (true) {
                  Thread.sleep(PAUSE);
                  look(endRevoked);
                }
              } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
              }
            });
    return thread::interrupt;
  }

  private void look(Runnable endRevoked) {
    tokens.refresh();
    // Also without a change: a stream may have begun while the last one was read.
    endRevoked.run();
    if (certificate.isPresent()) {
      try {
        certificate.get().refresh();
      } catch (IOException unwritable) {
        LOG.warn("certificate-unwritable reason=\"{}\"", unwritable.getMessage());
      }
    }
  }
}
