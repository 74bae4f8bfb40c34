package dev.sorcha.peer.node.datadir;

import dev.sorcha.peer.base.config.Purpose;
import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The file {@value #NAME} in the data folder: every {@link Purpose} that the node has had, one per
 * line. A start without one of them is refused until the operator drops it. A node without any has
 * no such file.
 */
public final class PurposeFile {

  public static final String NAME = "purpose";

  private static final int MAX_BYTES = 4_096;

  private static final String HEADER =
      "# The node does not start without these properties. To give one up, delete its line.\n";

  private PurposeFile() {}

  /**
   * Checks that a starting node has all purposes of its folder, and records new ones.
   *
   * @throws IOException if one is missing, or the file cannot be used
   */
  public static void require(Path dataDir, Set<Purpose> current) throws IOException {
    if (!check(dataDir, current).equals(current)) {
      write(dataDir, current);
    }
  }

  /** Only checks, and returns the recorded purposes. */
  public static Set<Purpose> check(Path dataDir, Set<Purpose> current) throws IOException {
    Set<Purpose> recorded = read(dataDir);
    Set<Purpose> missing = EnumSet.noneOf(Purpose.class);
    recorded.stream().filter(purpose -> !current.contains(purpose)).forEach(missing::add);
    if (missing.contains(Purpose.PRIVATE_NETWORK)) {
      // It is a part of the membership, and is refused or dropped together with that.
      missing.remove(Purpose.MEMBERS_ONLY);
    }
    if (!missing.isEmpty()) {
      throw new IOException(
          missing.stream().map(Purpose::refusal).collect(Collectors.joining("; ")));
    }
    return recorded;
  }

  /** Records a purpose in a folder that the caller has locked. */
  public static void add(Path dataDir, Purpose purpose) throws IOException {
    Set<Purpose> recorded = read(dataDir);
    if (recorded.add(purpose)) {
      write(dataDir, recorded);
    }
  }

  /** Removes purposes from a folder that the caller has locked. */
  public static void remove(Path dataDir, Collection<Purpose> dropped) throws IOException {
    Set<Purpose> recorded = read(dataDir);
    if (recorded.removeAll(dropped)) {
      if (dropped.contains(Purpose.PRIVATE_NETWORK)) {
        recorded.remove(Purpose.MEMBERS_ONLY);
      }
      write(dataDir, recorded);
    }
  }

  static Set<Purpose> read(Path dataDir) throws IOException {
    Path file = dataDir.resolve(NAME);
    Set<Purpose> purposes = EnumSet.noneOf(Purpose.class);
    if (Files.notExists(file)) {
      return purposes;
    }
    String text;
    try (InputStream in = Files.newInputStream(file)) {
      text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
    }
    if (text.isEmpty()) {
      throw damaged(file);
    }
    for (String line : text.lines().map(String::strip).toList()) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        purposes.add(Purpose.named(line).orElseThrow(() -> damaged(file)));
      }
    }
    return purposes;
  }

  private static IOException damaged(Path file) {
    return new IOException(
        "%s is damaged (expected: lines with %s); check that the configuration is complete, then delete the file"
            .formatted(file, Purpose.words()));
  }

  private static void write(Path dataDir, Set<Purpose> purposes) throws IOException {
    PrivateFile.write(
        dataDir.resolve(NAME),
        purposes.stream().map(it -> it.word() + "\n").collect(Collectors.joining("", HEADER, "")));
  }
}
