package dev.sorcha.peer.base.config;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks paths written by people. A text damaged by a shell, an editor or another system would
 * create a new folder with a new key, so the node would get another identity. Such a text is
 * refused unless a file with that name exists.
 */
public final class PathText {

  private static final Pattern VARIABLE =
      Pattern.compile("\\$[A-Za-z_({]|%[A-Za-z_][A-Za-z_0-9]*%|\\{\\{");
  private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:([/\\\\].*)?");
  private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1");

  private PathText() {}

  /**
   * Reads a path.
   *
   * @throws IllegalArgumentException with the text and the problem
   */
  public static Path parse(String text) {
    Optional<String> expected = expected(text);
    if (expected.isPresent()) {
      throw new IllegalArgumentException(
          DisplayText.text(text) + " (expected: " + expected.get() + ")");
    }
    return Path.of(text);
  }

  /** Returns the expected form; empty if the text is a valid path. */
  static Optional<String> expected(String text) {
    if (text.isBlank()) {
      return Optional.of("a path");
    }
    try {
      if (Files.exists(Path.of(text), LinkOption.NOFOLLOW_LINKS)) {
        return Optional.empty();
      }
    } catch (InvalidPathException | SecurityException notHere) {
      return Optional.of("a path of this system");
    }
    return suspicious(text);
  }

  private static Optional<String> suspicious(String text) {
    if (text.chars().anyMatch(Character::isISOControl)) {
      return Optional.of(
          text.endsWith("\r")
              ? "a path without the carriage return of a Windows line end"
              : "a path without control characters; in double quotes write \\ as \\\\");
    }
    if (!text.strip().equals(text)) {
      return Optional.of("a path without blanks at its ends");
    }
    if (QUOTED.matcher(text).matches()) {
      return Optional.of("a path without quotes around it");
    }
    if (text.startsWith("~")) {
      return Optional.of("the whole path: only a shell replaces ~");
    }
    if (text.startsWith("file:")) {
      return Optional.of("a path, not a URI");
    }
    if (File.separatorChar == '/' && DRIVE.matcher(text).matches()) {
      return Optional.of("a path of this system, without a drive letter");
    }
    if (VARIABLE.matcher(text).find()) {
      return Optional.of("a path without variables; a configuration file may hold ${NAME}");
    }
    return Optional.empty();
  }
}
