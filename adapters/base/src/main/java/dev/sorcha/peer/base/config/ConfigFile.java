package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.files.BoundedFile;
import dev.sorcha.peer.base.files.EncodedText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

/** Reads a configuration file. */
final class ConfigFile {

  /**
   * Largest file. A configuration is a page of text; the limit keeps a wrong file from filling the
   * memory.
   */
  private static final int MAX_BYTES = 1 << 20;

  private ConfigFile() {}

  /**
   * @param mayBeEmpty whether the file may have nothing but comments
   * @param environment for {@code ${NAME}} in the file
   * @throws ConfigException if the file cannot be read at all
   */
  static GivenKeys.Contents read(Path path, boolean mayBeEmpty, Map<String, String> environment)
      throws ConfigException {
    String content = text(path);
    if (!mayBeEmpty
        && content.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
      throw new ConfigException(
          path + ": the file is empty (expected: the settings, or {} to return to the defaults)");
    }
    return GivenKeys.read(
        ConfigTree.parse(path.toString(), content),
        line -> path + ":" + line,
        text -> Variables.expand(text, environment));
  }

  private static String text(Path path) throws ConfigException {
    try {
      if (Files.size(path) > MAX_BYTES) {
        throw new ConfigException(
            "%s: %d bytes (expected: at most %d)".formatted(path, Files.size(path), MAX_BYTES));
      }
      byte[] bytes =
          BoundedFile.read(path, MAX_BYTES)
              .orElseThrow(() ->
                  new ConfigException(
                      "%s: too large (expected: at most %d bytes)".formatted(path, MAX_BYTES)));
      return EncodedText.decodeStrictly(bytes);
    } catch (NoSuchFileException missing) {
      throw new ConfigException(path + ": no such file (expected: a configuration file)");
    } catch (CharacterCodingException otherEncoding) {
      throw new ConfigException(path + ": not UTF-8 (expected: a text file in UTF-8)");
    } catch (IOException unreadable) {
      throw new ConfigException(path + ": cannot be read: " + unreadable.getMessage());
    }
  }
}
