package dev.sorcha.peer.client;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Where a node's API is, and what opens it.
 *
 * @param api without a path, or with the prefix of a proxy
 * @param token right to use the API
 * @param certificate the only one that the node may present; empty if authorities decide
 */
record Access(URI api, String token, Optional<Path> certificate) {

  /** Reads the address and certificate that a node writes when it starts. */
  static Access ofDataFolder(Path folder, String token) throws IOException {
    Map<?, ?> node = Json.object(Files.readString(folder.resolve("node.json")));
    String api = Json.text(node, "api", "");
    if (api.isEmpty()) {
      throw new IOException(folder.resolve("node.json") + " names no API");
    }
    String certificate = Json.text(node, "apiCertificate", "");
    return new Access(
        URI.create(api),
        token,
        certificate.isEmpty() ? Optional.empty() : Optional.of(Path.of(certificate)));
  }

  /** Removes a byte order mark and white space. The error never quotes the token. */
  static String requireToken(String text) {
    String token = text.replaceFirst("^\\uFEFF", "").strip();
    if (!token.matches("[ -~]*")) {
      throw new IllegalArgumentException("the token must be one line of printable ASCII");
    }
    return token;
  }

  static String readToken(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    // UTF-8 has neither byte of the mark of UTF-16, which Windows PowerShell writes.
    boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xff) >= 0xfe;
    try {
      String token =
          requireToken(
              new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
      if (token.isEmpty()) {
        throw new IOException(file + ": the file is empty (expected: a token)");
      }
      return token;
    } catch (IllegalArgumentException invalid) {
      throw new IOException(file + ": " + invalid.getMessage(), invalid);
    }
  }

  /** Finds the access again after the node was away or has refused the token. */
  @FunctionalInterface
  interface Source {
    Access find() throws IOException;
  }
}
