package dev.sorcha.peer.app.demo;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Writes the standard error of this process into a file while a demo draws its screen. The file is
 * created with the first byte, and named at the end.
 */
final class DemoLog implements AutoCloseable {

  private final PrintStream before = System.err;
  private final Path file;

  private DemoLog(Path file) {
    this.file = file;
    System.setErr(new PrintStream(new Late(file), true, StandardCharsets.UTF_8));
  }

  /** Starts a new log in the system's temporary folder. */
  static DemoLog open() {
    return in(Path.of(System.getProperty("java.io.tmpdir")));
  }

  static DemoLog in(Path folder) {
    return new DemoLog(
        folder.resolve("sorcha-peer-demo-" + ProcessHandle.current().pid() + ".log"));
  }

  @Override
  public void close() {
    System.err.close();
    System.setErr(before);
    if (Files.exists(file)) {
      before.println("the log of the demo is in " + file);
    }
  }

  /** Opens the file at the first byte. */
  private static final class Late extends OutputStream {

    private final Path file;
    private Optional<OutputStream> out = Optional.empty();

    Late(Path file) {
      this.file = file;
    }

    @Override
    public synchronized void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) throws IOException {
      if (out.isEmpty()) {
        out = Optional.of(Files.newOutputStream(file));
      }
      out.get().write(bytes, from, length);
    }

    @Override
    public synchronized void close() throws IOException {
      if (out.isPresent()) {
        out.get().close();
      }
    }
  }
}
