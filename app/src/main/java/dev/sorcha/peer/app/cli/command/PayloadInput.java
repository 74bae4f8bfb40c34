package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** What {@code publish} or {@code submit} sends: a file, or text from the command line. */
public sealed interface PayloadInput {

  /** Returns what messages call this input. */
  String name();

  InputStream open(Console console) throws CommandFailed;

  /** A file, or standard input for {@code -}. */
  record NamedFile(String name) implements PayloadInput {

    @Override
    public InputStream open(Console console) throws CommandFailed {
      return InputFiles.open(console, name);
    }
  }

  /** A file that was named without {@code --file}, so that the user may have meant text. */
  record BareFile(String name) implements PayloadInput {

    @Override
    public InputStream open(Console console) throws CommandFailed {
      try {
        return InputFiles.open(console, name);
      } catch (CommandFailed unreadable) {
        if (new File(name).exists()) {
          throw unreadable;
        }
        throw new CommandFailed(
            unreadable.exitCode(),
            unreadable.getMessage() + "; to send the argument itself, put --text before it");
      }
    }
  }

  /**
   * The text of an argument, which is sent as UTF-8.
   *
   * @param name the option or parameter that has the text
   */
  record Text(String name, String text) implements PayloadInput {

    /** Java puts this in place of the bytes of an argument that it cannot decode. */
    private static final char REPLACEMENT = 0xfffd;

    public Text {
      requireDecoded(name, text);
    }

    /** Returns an argument, or throws a {@link UsageException} if some of its bytes were lost. */
    public static String requireDecoded(String what, String argument) {
      if (argument.indexOf(REPLACEMENT) >= 0) {
        throw new UsageException(
            "%s: it has bytes that are not text in the locale's encoding, %s. Use a UTF-8 locale (LC_ALL=C.UTF-8), or --file for a payload of any bytes"
                .formatted(what, System.getProperty("native.encoding")));
      }
      return argument;
    }

    @Override
    public InputStream open(Console console) {
      return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
