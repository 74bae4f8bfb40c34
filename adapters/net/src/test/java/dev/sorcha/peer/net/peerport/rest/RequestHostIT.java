package dev.sorcha.peer.net.peerport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.peerport.TwoPorts;
import dev.sorcha.peer.support.TestTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reverse proxies choose a server by the host of a request. */
@Tag("system")
final class RequestHostIT {

  @TempDir Path folder;

  @Test
  void requestNamesTheDialledAddressAsItsHost() throws Exception {
    NodeIdentity identity =
        NodeIdentity.loadOrCreate(Files.createDirectory(folder.resolve("server")));
    SSLContext tls = TestTls.presenting(identity.key(), identity.certificate());
    try (TwoPorts ports = new TwoPorts(folder);
        ServerSocket server =
            tls.getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      CompletableFuture<List<String>> request = new CompletableFuture<>();
      Thread.ofVirtual().start(() -> request.complete(headers(server)));
      RestCalls calls = ports.rest(ports.caller.connector());

      calls.dial(new PeerAddress("127.0.0.1", server.getLocalPort()), Optional.empty());

      assertThat(request.get(60, TimeUnit.SECONDS))
          .contains("host: 127.0.0.1:" + server.getLocalPort());
      calls.close();
    }
  }

  private static List<String> headers(ServerSocket server) {
    try (Socket client = server.accept();
        BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))) {
      return lines.lines().takeWhile(line -> !line.isEmpty()).toList();
    } catch (IOException broken) {
      throw new IllegalStateException(broken);
    }
  }
}
