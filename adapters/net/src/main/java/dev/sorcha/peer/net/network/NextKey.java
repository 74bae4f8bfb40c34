package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.authority.StatementStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A member's next key, in the folder {@code network/next} until the node starts with it. The start
 * copies the files and removes the folder's mark last, so that a crash in between repeats the copy.
 */
public final class NextKey {

  private static final String MARK = "ready";

  private NextKey() {}

  /** Whether a next key exists that the authority may have heard of. */
  static boolean isDrafted(Path dataDir) {
    return Files.exists(folder(dataDir).resolve("node.key"));
  }

  /** Saves a next key, which replaces any earlier draft. */
  static void draft(Path dataDir, KeyPair key) throws IOException {
    Path next = PrivateFile.createFolder(folder(dataDir));
    KeyFiles.writeKey(next.resolve("node.key"), key.getPrivate(), new char[0]);
  }

  /** Reads the drafted key. */
  static KeyPair drafted(Path dataDir) throws IOException {
    return KeyFiles.readKeyPair(folder(dataDir).resolve("node.key"));
  }

  /**
   * Makes the next start use the drafted key.
   *
   * @param retired removal of the present key
   */
  static void prepare(Path dataDir, X509Certificate certificate, Removal retired)
      throws IOException {
    Path next = folder(dataDir);
    KeyFiles.writeCertificates(next.resolve("member.crt"), List.of(certificate));
    PrivateFile.write(next.resolve("removal"), retired.signed());
    PrivateFile.write(next.resolve(MARK), "");
  }

  /** Puts a prepared key in force. Must run before the identity is read. */
  public static void apply(Path dataDir) throws IOException {
    Path next = folder(dataDir);
    if (!Files.exists(next.resolve(MARK))) {
      return;
    }
    PrivateNetwork network =
        PrivateNetwork.of(dataDir)
            .orElseThrow(() -> new IOException(next + ": the folder of the network is missing"));
    StatementStore store = network.statements();
    String retired = Files.readString(next.resolve("removal"), StandardCharsets.UTF_8);
    store.add(store.verified(retired).stream().toList());
    // The start issues the certificate in node.crt again for the new key.
    PrivateFile.delete(dataDir.resolve("node.crt"));
    copy(next.resolve("node.key"), dataDir.resolve("node.key"));
    copy(next.resolve("member.crt"), dataDir.resolve("network/member.crt"));
    for (String name : List.of(MARK, "node.key", "member.crt", "removal")) {
      PrivateFile.delete(next.resolve(name));
    }
  }

  private static Path folder(Path dataDir) {
    return dataDir.resolve("network/next");
  }

  private static void copy(Path from, Path to) throws IOException {
    PrivateFile.write(to, Files.readAllBytes(from));
  }
}
