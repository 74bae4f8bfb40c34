package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.IpRange;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.support.OpenSsl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A real proxy or web server on loopback, with the configuration that the manual shows. */
public final class FrontServer implements AutoCloseable {

  /** The address from which Squid connects. */
  static final String SQUID_ADDRESS = "127.0.0.2";

  private final Process process;
  private final Path log;

  private FrontServer(Path log, int port, List<String> command) throws IOException {
    // Another listener would pass for this server, which tries to bind for a while.
    assertThat(isListening(port)).as("port %d is taken", port).isFalse();
    this.log = log;
    this.process = Command.of(command).start(log);
    await().atMost(Nodes.SOON).until(() -> !process.isAlive() || isListening(port));
    assertThat(process.isAlive()).as(log()).isTrue();
  }

  /** Starts tinyproxy, which may connect only to the target port. */
  static FrontServer tinyproxy(Path folder, int port, int target) throws IOException {
    String text =
        fromManual(
            "tinyproxy",
            Map.of("Port 3128\n", "Port " + port + "\n", "Port 443\n", "Port " + target + "\n"));
    Path file = Files.writeString(folder.resolve("tinyproxy.conf"), text + "Listen 127.0.0.1\n");
    return new FrontServer(
        folder.resolve("tinyproxy.log"), port, List.of("tinyproxy", "-d", "-c", file.toString()));
  }

  /** Starts Squid, which decrypts every connection and may connect only to the target port. */
  static FrontServer inspectingSquid(Path folder, int port, int target)
      throws IOException, InterruptedException {
    OpenSsl.Identity identity = OpenSsl.identity(folder.resolve("squid"));
    String text =
        """
        http_port 127.0.0.1:%d ssl-bump generate-host-certificates=off tls-cert=%s tls-key=%s
        ssl_bump bump all
        sslproxy_cert_error allow all
        acl target port %d
        http_access allow target
        tcp_outgoing_address %s
        debug_options ALL,1 11,2
        shutdown_lifetime 0 seconds
        visible_hostname localhost
        pid_filename none
        access_log none
        cache_log /dev/null
        mime_table /dev/null
        icon_directory /
        error_directory /
        unlinkd_program /bin/true
        pinger_enable off
        sslproxy_session_cache_size 0
        """
            .formatted(port, identity.certificate(), identity.key(), target, SQUID_ADDRESS);
    Path file =
        Files.writeString(folder.resolve("squid.conf"), text + fromManual("squid", Map.of()));
    return new FrontServer(
        folder.resolve("squid.log"),
        port,
        List.of("squid", "-N", "-d", "2", "-n", "test" + port, "-f", file.toString()));
  }

  /** Starts nginx with a certificate that no node trusts. */
  public static FrontServer nginx(Path folder, int port, int peerPort)
      throws IOException, InterruptedException {
    return nginx(folder, port, peerPort, "all");
  }

  /** Starts nginx for clients at one address only. */
  static FrontServer nginx(Path folder, int port, int peerPort, String client)
      throws IOException, InterruptedException {
    OpenSsl.Identity identity = OpenSsl.identity(folder.resolve("nginx"));
    String server =
        fromManual(
            "nginx",
            Map.of(
                "listen 443",
                "listen 127.0.0.1:" + port,
                "127.0.0.1:5001;",
                "127.0.0.1:" + peerPort + ";",
                "/etc/ssl/hub.crt",
                identity.certificate().toString(),
                "/etc/ssl/hub.key",
                identity.key().toString()));
    String text =
        """
        daemon off; master_process off; pid nginx.pid; events {}
        http {
          access_log off;
          allow %s; deny all;
          client_body_temp_path nginx; proxy_temp_path nginx; fastcgi_temp_path nginx;
          uwsgi_temp_path nginx; scgi_temp_path nginx;
          %s
        }
        """
            .formatted(client, server);
    Path file = Files.writeString(folder.resolve("nginx.conf"), text);
    return new FrontServer(
        folder.resolve("nginx.log"),
        port,
        List.of("nginx", "-e", "stderr", "-p", folder.toString(), "-c", file.toString()));
  }

  /** Starts HAProxy, which passes on only connections for the name localhost. */
  static FrontServer haproxy(Path folder, int port, int peerPort, String proxyOption)
      throws IOException {
    String text =
        fromManual(
            "haproxy",
            Map.of(
                "bind :443", "bind 127.0.0.1:" + port,
                "127.0.0.1:5001 send-proxy-v2", "127.0.0.1:" + peerPort + " " + proxyOption,
                "hub.example.org", "localhost"));
    return startHaproxy(folder, port, text);
  }

  /** Starts HAProxy as a web server, which logs its health checks of the hub. */
  static FrontServer haproxyForHttp(Path folder, int port, int peerPort)
      throws IOException, InterruptedException {
    OpenSsl.Identity identity = OpenSsl.identity(folder.resolve("haproxy"));
    Path pem =
        Files.writeString(
            folder.resolve("haproxy.pem"),
            Files.readString(identity.certificate().toPath())
                + Files.readString(identity.key().toPath()));
    String text =
        """
        listen web
          mode http
          bind 127.0.0.1:%d ssl crt %s
          timeout connect 5s
          timeout client 1h
          timeout server 1h
          timeout check 1m
          option forwardfor
          option httpchk
          option log-health-checks
          server hub 127.0.0.1:%d check
        """
            .formatted(port, pem, peerPort);
    return startHaproxy(folder, port, text);
  }

  /** Starts HAProxy as a load balancer for TCP, with further rules. */
  public static FrontServer haproxyWith(Path folder, int port, int peerPort, String rules)
      throws IOException {
    String text =
        """
        global
          stats socket %s level admin
        listen peer
          mode tcp
          bind 127.0.0.1:%d
          timeout connect 5s
          timeout client 1h
          timeout server 1h
          %s
          server hub 127.0.0.1:%d
        """
            .formatted(folder.resolve("haproxy.sock"), port, rules, peerPort);
    return startHaproxy(folder, port, text);
  }

  /** Starts such a load balancer, which resets all its connections at this interval. */
  public static FrontServer resettingHaproxy(Path folder, int port, int peerPort, Duration interval)
      throws IOException {
    FrontServer server = haproxyWith(folder, port, peerPort, "");
    var admin = UnixDomainSocketAddress.of(folder.resolve("haproxy.sock"));
    Thread.ofVirtual()
        .start(() -> {
          try {
            while (!server.process.waitFor(interval)) {
              try (SocketChannel channel = SocketChannel.open(admin)) {
                channel.write(US_ASCII.encode("shutdown sessions server peer/hub\n"));
                channel.read(ByteBuffer.allocate(100));
              }
            }
          } catch (IOException | InterruptedException stopped) {
            // The test is closing the server.
          }
        });
    return server;
  }

  /** Returns the settings of a hub that trusts this header from these servers. */
  static AddressSettings trusted(FrontEndSettings.Header header) {
    List<IpRange> local = List.of(IpRange.parse("127.0.0.1").orElseThrow());
    return new AddressSettings(
        List.of(), List.of(), false, false, new FrontEndSettings(local, header));
  }

  private static FrontServer startHaproxy(Path folder, int port, String text) throws IOException {
    Path file = Files.writeString(folder.resolve("haproxy.cfg"), text);
    return new FrontServer(
        folder.resolve("haproxy.log"),
        port,
        List.of("haproxy", "-db", "-n", "100", "-f", file.toString()));
  }

  private static String fromManual(String language, Map<String, String> changes)
      throws IOException {
    String page = Files.readString(Checkout.file("docs/operate/sites.md"));
    String fence = "```" + language + "\n";
    assertThat(page).contains(fence);
    int start = page.indexOf(fence) + fence.length();
    String text = page.substring(start, page.indexOf("```", start));
    for (Map.Entry<String, String> change : changes.entrySet()) {
      assertThat(text).contains(change.getKey());
      text = text.replace(change.getKey(), change.getValue());
    }
    return text;
  }

  private static boolean isListening(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  @Override
  public void close() {
    // A killed Squid would leave its shared memory behind.
    process.destroy();
    process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
    process.destroyForcibly().onExit().join();
  }
}
