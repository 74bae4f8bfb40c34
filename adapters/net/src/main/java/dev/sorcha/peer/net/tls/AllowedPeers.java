package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.files.EncodedText;
import dev.sorcha.peer.base.files.WatchedFile;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The peers that trust mode {@code list} accepts: a text file with one ID a line. Blank lines and
 * text after {@code #} are ignored. The file is read again when it changes.
 */
final class AllowedPeers {

  /** Limit for the file's size: some 100,000 IDs with comments. */
  private static final long MAX_BYTES = 10L << 20;

  private final WatchedFile<Set<PeerId>> file;

  AllowedPeers(Path path) throws IOException {
    this.file =
        new WatchedFile<>(
            "trust", List.of(path), AllowedPeers::read, (changed, _) -> read(changed, _ -> {}));
  }

  /** Why the file could not be read again; empty if it is in force. */
  Optional<String> fileProblem() {
    return file.problem();
  }

  boolean refresh() {
    return file.refresh();
  }

  Set<PeerId> all() {
    return Collections.unmodifiableSet(file.content());
  }

  boolean contains(PeerId peer) {
    return file.content().contains(peer);
  }

  private static Set<PeerId> read(Path path) throws IOException {
    List<String> mistakes = new ArrayList<>();
    Set<PeerId> peers = read(path, mistakes::add);
    if (!mistakes.isEmpty()) {
      throw new IOException(mistakes.getFirst());
    }
    return peers;
  }

  /** Reads the IDs of the valid lines, and reports each other line. */
  private static Set<PeerId> read(Path path, Consumer<String> mistakes) throws IOException {
    if (Files.size(path) > MAX_BYTES) {
      throw new IOException(path + ": " + Files.size(path) + " bytes (expected: <= 10 MiB)");
    }
    Set<PeerId> peers = new HashSet<>();
    int number = 0;
    byte[] bytes = Files.readAllBytes(path);
    // IDs are ASCII, so bytes that are not UTF-8 do no harm in a comment. Concatenated files have
    // further marks.
    String content = EncodedText.decode(bytes).replace("\uFEFF", "");
    for (String line : content.split("\\R", -1)) {
      number++;
      String text = line.replace('\u00A0', ' ').replaceFirst("#.*", "").strip();
      // An entry of a bootstrap list names the address, too.
      String id = text.replaceFirst("@.*", "").toLowerCase(Locale.ROOT);
      if (!id.isEmpty()) {
        try {
          peers.add(new PeerId(id));
        } catch (IllegalArgumentException wrong) {
          mistakes.accept(
              path
                  + ", line "
                  + number
                  + ": '"
                  + text
                  + "' (expected: a peer ID of 64 hex digits)");
        }
      }
    }
    return peers;
  }
}
