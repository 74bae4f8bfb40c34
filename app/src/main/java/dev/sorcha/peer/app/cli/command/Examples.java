package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.terminal.Layout;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lays out the examples in the footer of a command's help. */
final class Examples {

  /** An indented command, at least two spaces, and its explanation. */
  private static final Pattern EXPLAINED = Pattern.compile("(  \\S.*?)  +(\\S.*)");

  private Examples() {}

  /** Moves all explanations below their commands, unless all of them fit beside them. */
  static String[] fitted(String[] footer) {
    boolean fits =
        Arrays.stream(footer)
            .allMatch(line -> !line.startsWith("  ") || line.length() < Layout.WIDTH);
    return fits ? footer : Arrays.stream(footer).flatMap(Examples::split).toArray(String[]::new);
  }

  private static Stream<String> split(String line) {
    Matcher example = EXPLAINED.matcher(line);
    return example.matches()
        ? Stream.of(example.group(1), "      " + example.group(2))
        : Stream.of(line);
  }
}
