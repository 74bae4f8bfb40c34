package dev.sorcha.peer.net.network.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code removals}, in which releases up to 0.5.0 kept one signed removal per line. The
 * first builds kept them nowhere else.
 *
 * <p>Its lines count as statements for as long as it exists, so a reader changes nothing. A running
 * node saves all statements and then deletes the file. An interruption only repeats these steps.
 */
public record RemovalsFile(Path folder) {

  public Path path() {
    return folder.resolve("removals");
  }

  public boolean exists() {
    return Files.exists(path());
  }

  /** Call this only once the statements are on disk. */
  public void delete() throws IOException {
    Files.deleteIfExists(path());
  }
}
