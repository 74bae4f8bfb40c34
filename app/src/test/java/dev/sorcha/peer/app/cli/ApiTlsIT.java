package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.support.TestTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which servers get the token of an API over TLS. */
@Timeout(60)
@Tag("system")
final class ApiTlsIT {

  @TempDir private Path folder = Path.of("");
  private final AtomicInteger asked = new AtomicInteger();
  private HttpServer server;

  @BeforeEach
  void start() throws Exception {
    server = tlsServer(certificate("127.0.0.1"), folder.resolve("api.crt"));
    Files.writeString(folder.resolve("api.token"), "s3cret\n");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private record Own(KeyPair key, X509Certificate certificate) {}

  /** A certificate for one address. */
  private static Own certificate(String address) throws Exception {
    KeyPair key = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Principal name = new X500Principal("CN=node");
    Instant now = Instant.now();
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.ONE,
            Date.from(now.minusSeconds(60)),
            Date.from(now.plusSeconds(600)),
            name,
            key.getPublic());
    builder.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(new GeneralName(GeneralName.iPAddress, address)));
    return new Own(
        key,
        new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(
                    new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate()))));
  }

  private HttpServer tlsServer(Own own, Path pem) throws Exception {
    Files.writeString(
        pem,
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(own.certificate().getEncoded())
            + "\n-----END CERTIFICATE-----\n");
    SSLContext context = TestTls.presenting(own.key().getPrivate(), own.certificate());
    HttpsServer https =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    https.setHttpsConfigurator(new HttpsConfigurator(context));
    https.createContext(
        "/",
        exchange -> {
          try (exchange) {
            asked.incrementAndGet();
            FakeNode.json(exchange, 200, "{\"name\":\"alder\"}");
          }
        });
    https.start();
    return https;
  }

  private String at(String scheme) {
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  private CommandRun status(String... options) {
    String[] all = new String[options.length + 5];
    all[0] = "status";
    all[1] = "--output";
    all[2] = "json";
    all[3] = "--data-dir";
    all[4] = folder.toString();
    System.arraycopy(options, 0, all, 5, options.length);
    return CommandRun.of(all);
  }

  private void nodeFile(String certificate) throws IOException {
    Files.writeString(
        folder.resolve("node.json"),
        "{\"api\":\"%s\",\"apiCertificate\":\"%s\",\"telemetry\":\"%s\"}"
            .formatted(at("https"), folder.resolve(certificate), at("https")));
  }

  private void assertRefused(CommandRun run, String... message) {
    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.out()).isEmpty();
    assertThat(asked).hasValue(0);
  }

  @Test
  void folderOfANodeNamesItsCertificate() throws Exception {
    server.stop(0);
    // The node may listen at an address that its certificate does not have.
    server = tlsServer(certificate("192.0.2.1"), folder.resolve("own.pem"));
    nodeFile("own.pem");

    assertThat(status().out()).isEqualTo("{\"name\":\"alder\"}\n");
    assertThat(CommandRun.of("health", "--probe", "--data-dir", folder.toString()).out())
        .isEqualTo("healthy\n");
  }

  @Test
  void otherCertificateThanTheNodesIsRefused() throws Exception {
    tlsServer(certificate("127.0.0.1"), folder.resolve("other.pem")).stop(0);
    nodeFile("other.pem");

    assertRefused(
        status(), "is not the node of this folder", folder.resolve("other.pem").toString());
  }

  @Test
  void missingCertificateIsNamed() throws Exception {
    nodeFile("none.pem");

    assertThat(status().err()).contains(folder.resolve("none.pem") + ": no certificate");
  }

  @Test
  void urlTrustsTheGivenAuthority() {
    String file = folder.resolve("api.crt").toString();

    assertThat(status("--api", at("https"), "--api-ca", file).exitCode()).isZero();
    assertThat(
            CommandRun.with(
                    "",
                    Map.of("SORCHA_PEER_API_CA", file),
                    "status",
                    "--api",
                    at("https"),
                    "--token-file",
                    folder.resolve("api.token").toString())
                .exitCode())
        .isZero();
  }

  @Test
  void certificateOfAnUnknownAuthorityIsRefused() {
    assertRefused(status("--api", at("https")), "no trusted CA has signed", "--api-ca");
  }

  @Test
  void certificateForAnotherAddressIsRefused() throws Exception {
    server.stop(0);
    server = tlsServer(certificate("192.0.2.1"), folder.resolve("api.crt"));

    assertRefused(
        status("--api", at("https"), "--api-ca", folder.resolve("api.crt").toString()),
        "is not valid for this address",
        "127.0.0.1");
  }

  @Test
  void plainServerAtAnHttpsUrlIsExplained() throws IOException {
    try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> answerPlainly(plain));

      assertRefused(
          status("--api", "https://127.0.0.1:" + plain.getLocalPort()),
          "no TLS connection",
          "http://");
    }
  }

  private static void answerPlainly(ServerSocket server) {
    try (Socket socket = server.accept()) {
      assertThat(socket.getInputStream().read(new byte[8_192])).isPositive();
      socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  @Test
  void tlsServerAtAnHttpUrlIsExplained() {
    assertRefused(status("--api", at("http")), "https://");
  }
}
