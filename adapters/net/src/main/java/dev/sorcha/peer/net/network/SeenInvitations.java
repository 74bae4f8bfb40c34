package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The hashes of the invitations that a member has used, or has found that it does not need. An
 * invitation usually stays in the configuration. Without this record, every start would have to ask
 * the authority, and a removed member would come back by itself with an invitation that has uses
 * left.
 */
public final class SeenInvitations {

  /** Older hashes are forgotten. A node sees a few invitations in its life. */
  private static final int MAX_ENTRIES = 64;

  private static final int LINE_BYTES = 65;

  private final List<String> hashes;

  private SeenInvitations(List<String> hashes) {
    this.hashes = List.copyOf(hashes);
  }

  /** Reads the record of a data folder. A member may have none. */
  public static SeenInvitations of(Path dataDir) throws IOException {
    if (!Files.exists(file(dataDir))) {
      return new SeenInvitations(List.of());
    }
    try (InputStream in = Files.newInputStream(file(dataDir))) {
      byte[] bytes = in.readNBytes(MAX_ENTRIES * LINE_BYTES);
      return new SeenInvitations(new String(bytes, StandardCharsets.US_ASCII).lines().toList());
    } catch (IOException unreadable) {
      // Without the record, a node asks the authority whether it needs its invitation.
      return new SeenInvitations(List.of());
    }
  }

  /** Whether no invitation is recorded, so that any configured one may be an old one. */
  public boolean isEmpty() {
    return hashes.isEmpty();
  }

  public boolean contains(Invitation invitation) {
    return hashes.contains(Invitation.hashOf(invitation.secret()));
  }

  /** Writes this record and one more invitation into a data folder. */
  public void writeWith(Invitation invitation, Path dataDir) throws IOException {
    String hash = Invitation.hashOf(invitation.secret());
    List<String> all = new ArrayList<>(hashes);
    all.remove(hash);
    all.add(hash);
    PrivateFile.createFolder(dataDir.resolve("network"));
    PrivateFile.write(
        file(dataDir),
        String.join("\n", all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size())) + "\n");
  }

  private static Path file(Path dataDir) {
    return dataDir.resolve("network/seen-invitations");
  }
}
