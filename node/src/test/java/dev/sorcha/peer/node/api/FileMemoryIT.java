package dev.sorcha.peer.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.reconcile.sketch.SymbolRow;
import dev.sorcha.peer.node.exchange.FileHead;
import dev.sorcha.peer.node.exchange.SketchFile;
import dev.sorcha.peer.node.exchange.TransactionWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports and sketches take their memory from that of all bodies, and return it. */
final class FileMemoryIT {

  private static final int LARGEST = 10 << 20;

  private final ListedNode node = new ListedNode();
  private final BodyMemory memory = new BodyMemory(LARGEST);
  private ApiToken token;
  private HttpApi api;

  @BeforeEach
  void open(@TempDir Path dataDir) throws IOException {
    token = ApiToken.loadOrCreate(dataDir);
    api =
        HttpApi.open(node, new Subscriptions(node), new Tokens(token), Binding.loopback(0), memory);
  }

  @AfterEach
  void close() {
    api.close();
  }

  private FileHead head(FileHead.Kind kind, int symbols) {
    PeerId writer = new PeerId("a".repeat(64));
    return new FileHead(kind, 7, writer, node.network().view().name(), 1, 2, 1, symbols);
  }

  private byte[] export(int sizeBytes) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TransactionWriter writer = TransactionWriter.begin(out, head(FileHead.Kind.TRANSACTIONS, 0));
    writer.add(1, 0, Transaction.owning(new byte[sizeBytes]));
    writer.add(2, 0, Transaction.owning(new byte[1]));
    writer.end(2, 0);
    return out.toByteArray();
  }

  /** Sends a file, and pauses in its middle until it occupies this much. Returns the answer. */
  private String post(String route, byte[] file, long occupied) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
      socket.setSoTimeout(30_000);
      OutputStream out = socket.getOutputStream();
      out.write(
          "POST /api/v1/transactions/%s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
              .formatted(route, api.port(), token.text(), file.length)
              .getBytes(StandardCharsets.US_ASCII));
      int half = file.length / 2;
      out.write(file, 0, half);
      await().until(() -> api.exchanges() == 1 && memory.used() == occupied);
      out.write(file, half, file.length - half);
      String answer =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      await().until(() -> memory.used() == 0);
      return answer;
    }
  }

  @Test
  void importOfTheLargestBodyOccupiesTwiceItsSize() throws IOException {
    assertThat(post("import", export(LARGEST), 2L * LARGEST)).contains("\"stored\":2");
  }

  @Test
  void importOfATooLargeBodyOccupiesNothing() throws IOException {
    assertThat(post("import", export(LARGEST + 1), 0))
        .contains("\"stored\":1", "\"tooLarge\":1", "\"damaged\":0", "\"complete\":true");
  }

  @Test
  void largestSketchFits() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new SketchFile(head(FileHead.Kind.SKETCH, SketchFile.MOST), new SymbolRow(SketchFile.MOST))
        .write(file);

    assertThat(post("bundle", file.toByteArray(), 18 << 20)).startsWith("HTTP/1.1 200");
  }
}
