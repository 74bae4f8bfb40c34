package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.base.config.PathText;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the path in an option and refuses a leading {@code ~}. A shell expands it only at the
 * beginning of an argument, so {@code --data-dir=~/node} would create a folder with that name.
 *
 * <p>Positional files keep picocli's own converter, because picocli reports a refused one as an
 * unexpected argument.
 */
public final class PathConverter implements ITypeConverter<Path> {

  @Override
  public Path convert(String text) {
    try {
      return PathText.parse(text);
    } catch (IllegalArgumentException notAPath) {
      throw new TypeConversionException(String.valueOf(notAPath.getMessage()));
    }
  }
}
