package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.terminal.Console;

/** Prints a long text in large pieces, because the console flushes each. */
final class LongOutput implements AutoCloseable {

  private static final int PIECE_CHARS = 65_536;

  private final Console console;
  private final StringBuilder piece = new StringBuilder();

  LongOutput(Console console) {
    this.console = console;
  }

  void append(String text) {
    if (piece.length() >= PIECE_CHARS) {
      close();
    }
    piece.append(text);
  }

  void line(String text) {
    append(text);
    piece.append(System.lineSeparator());
  }

  /** Prints what is left. */
  @Override
  public void close() {
    console.out().print(piece);
    console.out().flush();
    piece.setLength(0);
  }
}
