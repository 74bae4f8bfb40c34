package dev.sorcha.peer.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.support.OpenSsl;
import dev.sorcha.peer.support.TcpRelay;
import dev.sorcha.peer.support.TestTls;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard over TLS, which ends at the node or at a proxy in front of it. */
@Timeout(300)
@Tag("system")
@Tag("browser")
final class TlsIT {

  private static Chromium chromium;
  private static OpenSsl.Identity identity;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    assumeTrue(OpenSsl.isThere(), "openssl is not installed");
    identity = OpenSsl.identity(folder);
    // Playwright's own option covers pages, but not the connections of their shared worker.
    chromium = Chromium.start("--ignore-certificate-errors");
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
    }
  }

  /** Ends TLS, and passes the requests on unchanged. */
  private static final class Proxy extends TcpRelay {
    private final int target;

    Proxy(int target) throws IOException, GeneralSecurityException {
      super(tls().getServerSocketFactory());
      this.target = target;
      start();
    }

    @Override
    protected void connect(Socket near, Socket far) throws IOException {
      far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
    }
  }

  private static SSLContext tls() throws IOException, GeneralSecurityException {
    String key = Files.readString(identity.key().toPath()).replaceAll("-----.*-----", "");
    try (InputStream certificate = Files.newInputStream(identity.certificate().toPath())) {
      return TestTls.presenting(
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key))),
          CertificateFactory.getInstance("X.509").generateCertificate(certificate));
    }
  }

  @Test
  void nodeServesItsDashboardOverTls() {
    try (TestNetwork network =
        TestNetwork.of(1)
            .withApi()
            .set("Api.CertificatePath", identity.certificate().toString())
            .set("Api.KeyPath", identity.key().toString())
            .start()) {
      signInActAndSignOut(linkOf(network).toString());
    }
  }

  @Test
  void proxyServesItBelowAPath() throws Exception {
    try (TestNetwork network =
            TestNetwork.of(1)
                .withApi()
                .set("Api.HostNames", "localhost")
                .set("Api.PathPrefix", "/node-1")
                .start();
        Proxy proxy = new Proxy(linkOf(network).getPort())) {
      signInActAndSignOut(
          "https://localhost:%d/node-1/admin/peers#%s"
              .formatted(proxy.port(), linkOf(network).getFragment()));
    }
  }

  private static URI linkOf(TestNetwork network) {
    return BrowserNodes.running(network.node(0)).signInLink().orElseThrow();
  }

  private static void signInActAndSignOut(String link) {
    try (BrowserContext context = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT))) {
      Page page = context.newPage();
      page.navigate(link);
      Chromium.awaitLive(page);
      assertThat(page.url()).startsWith("https://");
      assertThat(context.cookies())
          .singleElement()
          .matches(cookie -> Boolean.TRUE.equals(cookie.secure));

      page.getByText("Ping all").click();
      assertThat(page.locator(".toast.ok")).containsText("Checking");

      page.locator("button[aria-label='Sign out']").click();
      assertThat(page.locator(".note")).containsText("signed out");
      assertThat(context.cookies()).isEmpty();
    }
  }
}
