package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.SketchFile;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.reconcile.sketch.SymbolRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports and sketches take their memory from that of all bodies, and return it. */
@Tag("system")
final class FileMemoryIT {

  private static final int LARGEST = 10 << 20;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final BodyMemory memory = new BodyMemory(LARGEST);
  private final HttpApi api = node.apis.http(memory);

  private FileHead head(FileHead.Kind kind, int symbols) {
    PeerId writer = new PeerId("a".repeat(64));
    return new FileHead(kind, 7, writer, "", 1, 2, 1, symbols);
  }

  private byte[] export(int sizeBytes) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TransactionWriter writer = TransactionWriter.begin(out, head(FileHead.Kind.TRANSACTIONS, 0));
    writer.add(1, 0, Transaction.owning(new byte[sizeBytes]));
    writer.add(2, 0, Transaction.owning(new byte[1]));
    writer.end(2, 0);
    return out.toByteArray();
  }

  private byte[] sketch(int symbols) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new SketchFile(head(FileHead.Kind.SKETCH, symbols), new SymbolRow(symbols)).write(file);
    return file.toByteArray();
  }

  /** Sends the head of a request. */
  private Socket begin(String route, int length) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port());
    socket.setSoTimeout(30_000);
    socket
        .getOutputStream()
        .write(
            "POST /api/v1/transactions/%s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
                .formatted(route, api.port(), node.apis.token(), length)
                .getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** Asks for a bundle, and reads only the status of the answer. */
  private Socket stalledBundle(int symbols, int status) throws IOException {
    byte[] file = sketch(symbols);
    Socket socket = begin("bundle", file.length);
    socket.getOutputStream().write(file);
    assertThat(socket.getInputStream().readNBytes(12))
        .asString(StandardCharsets.US_ASCII)
        .isEqualTo("HTTP/1.1 " + status);
    return socket;
  }

  /** Sends a file, and pauses in its middle until it occupies this much. Returns the answer. */
  private String post(String route, byte[] file, long occupied) throws IOException {
    try (Socket socket = begin(route, file.length)) {
      OutputStream out = socket.getOutputStream();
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
  void slowReadersOfBundlesKeepAThirdOfTheMemoryAtMost() throws IOException {
    for (int i = 0; i < 32; i++) {
      node.deliver(ByteBuffer.allocate(1_000_000).putInt(i).array());
    }
    int half = SketchFile.MAX / 2;

    try (Socket _ = stalledBundle(half, 200);
        Socket _ = stalledBundle(half, 200);
        Socket _ = stalledBundle(half, ErrorCode.BUSY.httpStatus())) {
      await().until(() -> memory.used() == memory.limit() / 3);
    }

    await().until(() -> memory.used() == 0);
    stalledBundle(SketchFile.MAX, 200).close();
  }

  @Test
  @Tag("long")
  void sketchThatArrivesTooSlowlyIsRefusedAndReturnsItsMemory() throws Exception {
    byte[] file = sketch(SketchFile.MAX);
    try (Socket socket = begin("bundle", file.length)) {
      for (int second = 0; second < 30 && socket.getInputStream().available() == 0; second++) {
        socket.getOutputStream().write(file, second * 1_000, 1_000);
        TimeUnit.SECONDS.sleep(1);
      }

      assertThat(socket.getInputStream().readNBytes(12))
          .asString(StandardCharsets.US_ASCII)
          .isEqualTo("HTTP/1.1 400");
      await().until(() -> memory.used() == 0 && api.exchanges() == 0);
    }
  }

  @Test
  void largestSketchFits() throws IOException {
    assertThat(post("bundle", sketch(SketchFile.MAX), 18 << 20)).startsWith("HTTP/1.1 200");
  }
}
