package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A random ID that a node sends with every attempt to join, and keeps in the file {@value #NAME}
 * until it is a member. Machines from one image share a key, but not this ID, so the authority can
 * tell a second machine from a repeated request.
 */
public final class JoinRequestId {

  private static final String NAME = "join-request";
  private static final Pattern FORM = Pattern.compile("[0-9a-f]{32}");

  private JoinRequestId() {}

  static boolean isValid(String id) {
    return FORM.matcher(id).matches();
  }

  /** Returns the ID of earlier attempts, or a new one that is on disk by then. */
  public static String of(Path dataDir) throws IOException {
    Path file = dataDir.resolve(NAME);
    String id = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    if (!isValid(id)) {
      byte[] random = new byte[16];
      new SecureRandom().nextBytes(random);
      id = HexFormat.of().formatHex(random);
      PrivateFile.write(file, id);
    }
    return id;
  }

  /** Removes the ID, so that later copies of the folder do not share it. */
  public static void forget(Path dataDir) throws IOException {
    Files.deleteIfExists(dataDir.resolve(NAME));
  }
}
