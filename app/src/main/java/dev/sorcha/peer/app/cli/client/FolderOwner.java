package dev.sorcha.peer.app.cli.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A data folder that belongs to another user than the one who runs the command.
 *
 * @param owner of the folder
 * @param user name of the user who runs the command
 */
public record FolderOwner(Path folder, String owner, String user) {

  /** The JVM's name of a user without one, which containers often have. */
  private static final String UNNAMED = "?";

  /**
   * Returns the owner; empty if the folder belongs to this user or does not exist, or if this user
   * has no name.
   */
  public static Optional<FolderOwner> other(Path folder) {
    try {
      String owner = Files.getOwner(folder).getName();
      String user = System.getProperty("user.name", "");
      return owner.equals(user) || user.equals(UNNAMED)
          ? Optional.empty()
          : Optional.of(new FolderOwner(folder, owner, user));
    } catch (IOException | UnsupportedOperationException unknown) {
      return Optional.empty();
    }
  }

  /** Message of a command that cannot read the folder. */
  String refusal() {
    return "%s belongs to %s, and you are %s: 'sudo -u %s sorcha-peer status'"
        .formatted(folder, owner, user, owner);
  }

  /** Warning of a node that can start there nevertheless, as root. */
  public String warning() {
    return ("%s belongs to %s, and you are %s: %s cannot start the node after this run. Stop it,"
            + " and run 'sudo -u %s sorcha-peer run'")
        .formatted(folder, owner, user, owner, owner);
  }
}
