package dev.sorcha.peer.support;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** Data folders and backups that released commits wrote. The default is commit 0fdb649. */
public final class ReleasedData {

  /** Peer ID of the node. */
  public static final String ID =
      "aefd8f72845f4dbefc9856edd62fe1f84f7315677ee97b52e25734c04b45acde";

  private static final Path ARCHIVES = Checkout.file("tests/data");

  private ReleasedData() {}

  /** Unpacks {@code killed}, {@code stopped} or {@code backup} into a folder of that name. */
  public static Path unpack(String name, Path root) {
    return unpack("0fdb649", name, root);
  }

  /** Unpacks data that another commit wrote. */
  public static Path unpack(String commit, String name, Path root) {
    Path archive = ARCHIVES.resolve(commit, name + ".tar.gz").toAbsolutePath();
    Command.of("tar", "-xzf", archive).in(root).timeout(Duration.ofSeconds(30)).succeed();
    return root.resolve(name);
  }

  /** Forgets the peers of that time: other programs may have their ports. */
  public static void forgetPeers(Path folder) throws IOException, SQLException {
    Files.deleteIfExists(folder.resolve("network/contacts"));
    try (Connection peers =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("peers.db"));
        Statement statement = peers.createStatement()) {
      statement.execute("DELETE FROM peers");
    }
  }

  /** Sequence, hash and size of each delivery. */
  public static List<String> deliveries() throws IOException {
    return Files.readAllLines(ARCHIVES.resolve("0fdb649/deliveries.txt")).stream()
        .map(line -> line.split("\\s+"))
        .map(parts -> parts[0] + " " + TxId.parse(parts[1]).hex() + " " + parts[2])
        .toList();
  }
}
