package dev.sorcha.peer.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.boundary.Loss;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * {@value #NAME} in the data folder, with one line for each loss or gap that an operator has dealt
 * with. Only findings depend on it: applications and neighbours are told of a loss all the same.
 *
 * <p>A dismissal replaces the lines of its kind, so the file is bounded by the losses and gaps that
 * the node remembers. Thread-safe; readers never wait for the disk.
 */
final class DismissedLosses {

  static final String NAME = "dismissed-losses";

  /** Several times the size of the lines for all losses and gaps that a node remembers. */
  private static final int MAX_BYTES = 64 << 10;

  private static final String LOSS = "loss ";
  private static final String GAP = "gap ";
  private static final String HISTORY = "incomplete history";

  private final Path file;
  private volatile Set<String> lines;

  DismissedLosses(Path dataDir) {
    this.file = dataDir.resolve(NAME);
    this.lines = read(file);
  }

  boolean contains(Loss loss) {
    return lines.contains(line(loss));
  }

  boolean contains(KnownGaps.Entry gap) {
    return lines.contains(line(gap));
  }

  /** Sets the dismissed losses. Returns after the fsync. */
  void setLosses(List<Loss> losses) throws IOException {
    save(losses.stream().map(DismissedLosses::line), LOSS);
  }

  /** Sets the dismissed gaps. Returns after the fsync. */
  void setGaps(List<KnownGaps.Entry> gaps) throws IOException {
    save(gaps.stream().map(DismissedLosses::line), GAP);
  }

  boolean acceptsIncompleteHistory() {
    return lines.contains(HISTORY);
  }

  /** Returns after the fsync. */
  void acceptIncompleteHistory() throws IOException {
    save(Stream.of(HISTORY), HISTORY);
  }

  private synchronized void save(Stream<String> replacement, String kind) throws IOException {
    List<String> next =
        Stream.concat(
                replacement,
                lines.stream().filter(line -> !line.isEmpty() && !line.startsWith(kind)))
            .sorted()
            .toList();
    PrivateFile.write(file, String.join("\n", next) + "\n");
    lines = Set.copyOf(next);
  }

  private static String line(Loss loss) {
    return LOSS + loss.id() + " " + loss.through().position() + " " + loss.count();
  }

  /** A gap keeps its time when a repair shrinks it, and gets a new one when it grows. */
  private static String line(KnownGaps.Entry gap) {
    return GAP + gap.gap().cause().word() + " " + gap.sinceMillis();
  }

  private static Set<String> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Set.copyOf(new String(in.readNBytes(MAX_BYTES), UTF_8).lines().toList());
    } catch (IOException missingOrUnreadable) {
      // The findings return, and the operator can dismiss them again.
      return Set.of();
    }
  }
}
