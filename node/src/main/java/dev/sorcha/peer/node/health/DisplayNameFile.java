package dev.sorcha.peer.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.base.facts.DisplayNames;
import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * {@value #NAME} in the data folder, with a peer ID and a name on each line. It keeps the names
 * that peers gave themselves, for those that are away when this node restarts. It is only a cache,
 * so the node ignores what it cannot read or write. Thread-safe.
 */
final class DisplayNameFile {

  static final String NAME = "display-names";

  /** Room for the longest names of more members than the 2,000 that have summaries. */
  private static final int MAX_BYTES = 1 << 20;

  /** More than the absent peers that a node lists. */
  static final int MAX_CLAIMS = 256;

  private final Path file;
  private final ReentrantLock writing = new ReentrantLock();
  private volatile Map<PeerId, String> saved;

  DisplayNameFile(Path dataDir) {
    this.file = dataDir.resolve(NAME);
    this.saved = read(file);
  }

  /**
   * Adds the saved names of the members that claim none now, and saves any change.
   *
   * @param members the certified names of the present members; the others are forgotten
   */
  Map<PeerId, String> complete(Map<PeerId, String> claimed, Map<PeerId, String> members) {
    Map<PeerId, String> all = new LinkedHashMap<>(claimed);
    Map<PeerId, String> kept = new TreeMap<>();
    Map<PeerId, String> before = saved;
    members.forEach((id, member) -> {
      String claim = claimed.getOrDefault(id, before.getOrDefault(id, ""));
      String name =
          claim.isEmpty()
              ? ""
              : DisplayNames.of(Map.of(id, member), Map.of(id, claim)).displayName(id);
      if (!name.isEmpty()) {
        kept.put(id, name);
        all.putIfAbsent(id, name);
      }
    });
    save(kept);
    return all;
  }

  /**
   * The same outside a private network. At the limit, the name of an absent peer makes room for a
   * present one's, but never that of another present peer.
   */
  Map<PeerId, String> complete(Map<PeerId, String> claimed) {
    Map<PeerId, String> before = saved;
    Map<PeerId, String> all = new LinkedHashMap<>(claimed);
    before.forEach((id, name) -> all.putIfAbsent(id, PeerName.printable(name)));
    Map<PeerId, String> kept = new TreeMap<>();
    all.keySet().stream()
        .sorted(
            Comparator.<PeerId, Boolean>comparing(id -> !claimed.containsKey(id))
                .thenComparing(id -> !before.containsKey(id)))
        .limit(MAX_CLAIMS)
        .forEach(id -> kept.put(id, PeerName.printable(all.getOrDefault(id, ""))));
    save(kept);
    return all;
  }

  private void save(Map<PeerId, String> kept) {
    // A slow disk delays only one caller.
    if (!kept.equals(saved) && writing.tryLock()) {
      try {
        saved = kept;
        write(kept);
      } finally {
        writing.unlock();
      }
    }
  }

  private void write(Map<PeerId, String> names) {
    StringBuilder text = new StringBuilder();
    names.forEach((id, name) -> text.append(id.hex()).append(' ').append(name).append('\n'));
    try {
      PrivateFile.write(file, text.toString());
    } catch (IOException unwritable) {
      // The disk has findings of its own, and the names stay in memory.
    }
  }

  private static Map<PeerId, String> read(Path file) {
    Map<PeerId, String> names = new TreeMap<>();
    try (InputStream in = Files.newInputStream(file)) {
      for (String line : new String(in.readNBytes(MAX_BYTES), UTF_8).lines().toList()) {
        String[] parts = line.split(" ", 2);
        if (parts.length == 2) {
          PeerId.named(parts[0]).ifPresent(id -> names.put(id, parts[1]));
        }
      }
    } catch (IOException unreadable) {
      // Each name returns with its member's next summary.
    }
    return names;
  }
}
