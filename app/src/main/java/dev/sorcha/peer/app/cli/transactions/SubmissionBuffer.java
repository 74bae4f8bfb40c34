package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the bytes of one transaction for submission: in memory below 10 MiB, otherwise in a
 * temporary file.
 */
public final class SubmissionBuffer extends OutputStream {

  /** Upper end of {@code MaxTransactionSize}: no node accepts more. */
  public static final int MAX_BYTES = 64 << 20;

  private static final int MAX_IN_MEMORY = 10 << 20;

  private final ByteArrayOutputStream memory = new ByteArrayOutputStream();
  private @Nullable Path file;
  private OutputStream out = memory;
  private long size;

  /** The input exceeds {@link #MAX_BYTES}. */
  static final class TooLarge extends IOException {
    private static final long serialVersionUID = 1L;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    size += count;
    if (size > MAX_BYTES) {
      throw new TooLarge();
    }
    if (file == null && size > MAX_IN_MEMORY) {
      file = Files.createTempFile("sorcha-peer-submit-", "");
      out = Files.newOutputStream(file);
      memory.writeTo(out);
      memory.reset();
    }
    out.write(bytes, from, count);
  }

  /** Submits the bytes to the node. */
  NodeClient.Accepted submit(NodeClient client) throws IOException, NodeUnreachable, ApiProblem {
    out.flush();
    return file == null ? client.submit(memory.toByteArray()) : client.submit(file);
  }

  @Override
  public void close() throws IOException {
    out.close();
    if (file != null) {
      Files.deleteIfExists(file);
    }
  }
}
