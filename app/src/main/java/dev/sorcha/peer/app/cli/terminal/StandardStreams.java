package dev.sorcha.peer.app.cli.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/** Standard input and output as carriers of binary data. */
public final class StandardStreams {

  /** The file name that stands for them. */
  public static final String NAME = "-";

  private StandardStreams() {}

  /** Whether standard input is a terminal. */
  public static boolean readsTerminal(Console console) {
    return console.in().equals(System.in) && isTerminal(SystemStream.Input);
  }

  /** Whether standard output is a terminal. Only the console of the process can have one. */
  public static boolean writesTerminal(Console console) {
    return console.out() instanceof AtomicPrintStream && isTerminal(SystemStream.Output);
  }

  /** Whether a person reads standard output, so that a command may lay it out for them. */
  public static boolean hasViewer(Console console) {
    return console.colour() || writesTerminal(console);
  }

  /** Whether standard error is a terminal that knows escape codes. */
  static boolean reportsToTerminal(Console console) {
    return console.err() instanceof AtomicPrintStream
        && !"dumb".equals(console.environment().get("TERM"))
        && isTerminal(SystemStream.Error);
  }

  /** The JDK reports a terminal only if both streams are one. */
  private static boolean isTerminal(SystemStream stream) {
    try {
      return TerminalProvider.load("ffm").isSystemStream(stream);
    } catch (IOException | LinkageError unsupported) {
      return Optional.ofNullable(System.console()).filter(java.io.Console::isTerminal).isPresent();
    }
  }

  /** Returns standard output as a stream that throws if a write fails, which a console does not. */
  public static OutputStream output(Console console) {
    return new OutputStream() {
      @Override
      public void write(int next) throws IOException {
        write(new byte[] {(byte) next}, 0, 1);
      }

      @Override
      public void write(byte[] from, int at, int length) throws IOException {
        console.out().write(from, at, length);
        if (console.out().checkError()) {
          throw new IOException("standard output is closed or full");
        }
      }
    };
  }
}
