package dev.sorcha.peer.app.cli.terminal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The size of the terminal that shows standard output.
 *
 * @param rows visible rows
 */
public record TerminalSize(int rows, int columns) {

  /** Size assumed if the terminal reports none: that of a VT100. */
  static final TerminalSize DEFAULT = new TerminalSize(24, 80);

  /** Runs {@code stty} (POSIX), which reads the size from standard input. */
  public static TerminalSize current() {
    try {
      Process stty =
          new ProcessBuilder("stty", "size")
              .redirectInput(ProcessBuilder.Redirect.INHERIT)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String[] fields =
          new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
              .strip()
              .split(" ", -1);
      int rows = Integer.parseInt(fields[0]);
      int columns = Integer.parseInt(fields[1]);
      return rows > 0 && columns > 0 ? new TerminalSize(rows, columns) : DEFAULT;
    } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException noTerminal) {
      return DEFAULT;
    }
  }

  /** Cuts lines to the size, leaving one row for the cursor. */
  public List<String> fit(List<String> lines) {
    return lines.stream()
        .limit(Math.max(1, rows - 1))
        .map(line -> line.length() > columns ? line.substring(0, columns - 1) + "\u2026" : line)
        .toList();
  }
}
