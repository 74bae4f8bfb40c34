package dev.sorcha.peer.node.datadir;

import dev.sorcha.peer.api.auth.ApiToken;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the keys, certificates and settings of a data folder with the parsers of a start, and
 * changes nothing. Files that a start makes again, such as a damaged {@code node.crt}, do not
 * count. Nor do file modes, which a restore sets.
 */
public final class StartFiles {

  private interface Parser<T> {
    T read(Path file) throws IOException;
  }

  private final Path dataDir;
  private final Map<Path, String> unusable = new LinkedHashMap<>();

  private StartFiles(Path dataDir) {
    this.dataDir = dataDir;
  }

  /** Returns the files that a start repairs with the help of other members, each with its fault. */
  public static Map<Path, String> damagedIn(Path dataDir) {
    Map<Path, String> damaged = new LinkedHashMap<>();
    try {
      Optional<PrivateNetwork> network = PrivateNetwork.of(dataDir);
      if (network.isPresent()) {
        network
            .get()
            .statements()
            .damage()
            .forEach((file, lines) ->
                damaged.put(
                    file, "has " + lines + (lines == 1 ? " damaged line" : " damaged lines")));
      }
    } catch (IOException unusable) {
      if (unusableIn(dataDir).isEmpty()) {
        damaged.put(dataDir.resolve("network"), "cannot be read: " + unusable.getMessage());
      }
    }
    return damaged;
  }

  /** Returns the files that would prevent a start or an authority's work, each with the reason. */
  public static Map<Path, String> unusableIn(Path dataDir) {
    StartFiles files = new StartFiles(dataDir);
    if (!haveSuccessors(dataDir)) {
      files.examineIdentity();
    }
    var _ = files.read(PurposeFile.NAME, _ -> PurposeFile.read(dataDir));
    var _ = files.read("api.token", ApiToken::read);
    var _ = files.read(TokenFile.NAME, TokenFile::read);
    var _ = files.read("api.key", KeyFiles::readKeyPair);
    return files.unusable;
  }

  /**
   * Whether a start completes a join or a change of the key, which replaces the identity's files.
   */
  public static boolean haveSuccessors(Path dataDir) {
    return Files.exists(dataDir.resolve("network/next/ready"))
        || Files.exists(dataDir.resolve("network.new/network/network.json"));
  }

  private void examineIdentity() {
    requireWith("node.crt", "node.key");
    requireWith("network/member.crt", "network/network.json");
    requireWith("network/network.json", "network/member.crt");
    requireWith("network/network.json", "network/ca.crt");
    Optional<PublicKey> key = read("node.key", file -> KeyFiles.readKeyPair(file).getPublic());
    Optional<PrivateNetwork> network =
        read("network/network.json", _ -> PrivateNetwork.of(dataDir).orElseThrow());
    var root = read("network/ca.crt", file -> KeyFiles.readCertificates(file).getFirst());
    if (network.isPresent() && root.isPresent()) {
      var _ =
          read(
              "network/ca.key",
              file -> {
                Authority.examineKey(network.get().about().name(), file, root.get());
                return file;
              });
    }
    for (String certificate : List.of("node.crt", "network/member.crt")) {
      Optional<PublicKey> certified =
          read(certificate, file -> KeyFiles.readCertificates(file).getFirst().getPublicKey());
      if (certificate.equals("node.crt")) {
        unusable.remove(dataDir.resolve(certificate));
      }
      if (key.isPresent() && certified.isPresent() && !key.equals(certified)) {
        unusable.put(dataDir.resolve(certificate), "it belongs to another key than node.key");
      }
    }
  }

  private boolean has(String name) {
    return Files.exists(dataDir.resolve(name));
  }

  private void requireWith(String present, String needed) {
    if (has(present) && !has(needed)) {
      unusable.put(dataDir.resolve(needed), "it is missing, although " + present + " is there");
    }
  }

  /** Parses a file; empty if it is missing or unusable. */
  private <T> Optional<T> read(String name, Parser<T> parser) {
    Path file = dataDir.resolve(name);
    try {
      return has(name) ? Optional.of(parser.read(file)) : Optional.empty();
    } catch (IOException e) {
      unusable.put(file, String.valueOf(e.getMessage()).replace(file + ": ", ""));
      return Optional.empty();
    }
  }
}
