package dev.sorcha.peer.support;

import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies data folders. */
public final class Folders {

  private Folders() {}

  /** Copies a tree into a folder that is new or has none of its files, and returns that folder. */
  public static Path copy(Path from, Path to, CopyOption... options) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.skip(Files.exists(to) ? 1 : 0).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), options);
      }
    }
    return to;
  }
}
