package dev.sorcha.peer.app.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The help of the program as picocli prints it. Picocli itself takes 0.5 s of CPU time, because it
 * reflects over every command first.
 *
 * <p>A test compares the file with the commands, and writes it with {@code -Dupdate}.
 */
final class RootHelp {

  private static final String FILE = "help.txt";

  private RootHelp() {}

  /** Whether these arguments ask for nothing else. */
  static boolean isWanted(String... arguments) {
    return arguments.length == 1 && (arguments[0].equals("--help") || arguments[0].equals("-h"));
  }

  static String text(boolean colour) {
    try (InputStream file = Objects.requireNonNull(RootHelp.class.getResourceAsStream(FILE))) {
      String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      return colour ? text : text.replaceAll("\u001b\\[[0-9;]*m", "");
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
