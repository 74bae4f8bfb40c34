package dev.sorcha.peer.app.demo;

import java.io.IOException;
import java.util.Optional;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/**
 * The terminal of this process, in a mode that passes keys one by one without an echo. JLine
 * handles the differences between systems. Interrupts still work, and restore the terminal.
 */
final class DemoTerminal implements AutoCloseable {

  private static final int WAIT_MILLIS = 100;

  private final Terminal terminal;

  private DemoTerminal(Terminal terminal) {
    this.terminal = terminal;
    terminal.enterRawMode();
    // Otherwise JLine would consume ^C.
    Attributes raw = terminal.getAttributes();
    raw.setLocalFlag(Attributes.LocalFlag.ISIG, true);
    terminal.setAttributes(raw);
  }

  /** Empty unless input and output are a terminal that can move its cursor. */
  static Optional<DemoTerminal> open() {
    try {
      Terminal terminal = TerminalBuilder.builder().system(true).dumb(false).build();
      if (terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
        terminal.close();
        return Optional.empty();
      }
      return Optional.of(new DemoTerminal(terminal));
    } catch (IOException | IllegalStateException none) {
      // JLine reports that there is no terminal. The demo works without keys.
      return Optional.empty();
    }
  }

  /**
   * The next character; -1 at the end of the input, less if none is there. It waits only briefly,
   * because JLine cannot be closed during an unlimited wait.
   */
  int key() throws IOException {
    return terminal.reader().read(WAIT_MILLIS);
  }

  /** 0 if the terminal does not report its size. */
  int columns() {
    return size().getColumns();
  }

  /** 0 if the terminal does not report its size. */
  int rows() {
    return size().getRows();
  }

  private Size size() {
    try {
      return terminal.getSize();
    } catch (IllegalStateException closed) {
      // On an interrupt JLine releases the terminal while the demo still draws.
      return Size.of(0, 0);
    }
  }

  /** Restores the settings of the terminal. */
  @Override
  public void close() throws IOException {
    terminal.close();
  }
}
