package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.publishing.EnvelopeOutbox;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The low values of {@code MaxTransactionSize} among the other nodes, which envelopes must fit.
 * Thread-safe.
 *
 * <p>Peers of every version state their limit. Summaries carry it further: each has the lowest
 * limit of its node and that node's peers. The file {@value #FILE} keeps both for members that are
 * away, until they state another limit or are removed.
 *
 * <p>Leaves do not count, because one of them could turn packing off for all. They must accept
 * {@link #HIGH} instead.
 */
public final class SizeLimits {
  private static final Logger log = LoggerFactory.getLogger(SizeLimits.class);

  static final String FILE = "size-limits";

  /** No envelope of several requests exceeds this size, so higher limits are all alike. */
  public static final int HIGH = EnvelopeOutbox.MAX_PACKED_BYTES;

  /** Anyone can join an open network, and must not be able to turn packing off. */
  static final int MIN_OF_OUTSIDERS = 16 << 10;

  private static final int MAX_FILE_BYTES = 4 << 20;
  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) ([0-9]{1,6}) ([0-9]{1,6})");

  /** A node's own limit, and the one in its summary. */
  private record Limits(int own, int around) {
    static final Limits NONE = new Limits(HIGH, HIGH);
  }

  private final Path file;
  private final int ownLimit;
  private final Supplier<Optional<Roster>> roster;
  private final Map<PeerId, Limits> known = new TreeMap<>();
  private Map<PeerId, Limits> saved;

  public SizeLimits(Path dataDir, int ownLimit, Supplier<Optional<Roster>> roster) {
    this.file = dataDir.resolve(FILE);
    this.ownLimit = Math.min(ownLimit, HIGH);
    this.roster = roster;
    read();
    this.saved = Map.copyOf(known);
  }

  /**
   * The lowest limits.
   *
   * @param nearby of this node and its peers. Only this one is passed on, so that a limit that was
   *     raised cannot circulate
   * @param anywhere of all nodes that this one has heard of
   */
  record Lowest(int nearby, int anywhere) {}

  /** Takes what peers and summaries say now, where 0 means unknown. It may write the file. */
  synchronized Lowest update(Map<PeerId, Integer> ofPeers, Map<PeerId, Integer> ofSummaries) {
    Optional<Roster> members = roster.get();
    // Nodes that are no members count only while they are known.
    known.keySet().removeIf(id -> !isMember(members, id));
    ofPeers.forEach((id, limit) -> note(id, limit, 0));
    ofSummaries.forEach((id, limit) -> note(id, 0, limit));
    known.keySet().removeIf(id -> members.flatMap(all -> all.removalOf(id)).isPresent());
    known.keySet().removeIf(id -> members.flatMap(all -> all.rightsOf(id)).isPresent());
    save(id -> isMember(members, id));

    int nearby = ownLimit;
    int around = ownLimit;
    for (Map.Entry<PeerId, Limits> node : known.entrySet()) {
      int min = isMember(members, node.getKey()) ? 1 : MIN_OF_OUTSIDERS;
      nearby = Math.min(nearby, Math.max(min, node.getValue().own()));
      around = Math.min(around, Math.max(min, node.getValue().around()));
    }
    return new Lowest(nearby, Math.min(nearby, around));
  }

  /**
   * Like {@link #update}, but allows the largest envelopes only if every full member has stated a
   * limit.
   */
  int packingLimit(PeerId self, Map<PeerId, Integer> ofPeers, Map<PeerId, Integer> ofSummaries) {
    int lowest = update(ofPeers, ofSummaries).anywhere();
    Predicate<PeerId> isKnown =
        id ->
            id.equals(self)
                || ofPeers.getOrDefault(id, 0) > 0
                || ofSummaries.getOrDefault(id, 0) > 0;
    return roster.get().filter(all -> areAllKnown(all, isKnown)).isPresent()
        ? lowest
        : Math.min(lowest, EnvelopeOutbox.BASE_PACKED_BYTES);
  }

  private static boolean areAllKnown(Roster roster, Predicate<PeerId> isKnown) {
    return roster.members().stream()
        .filter(member -> !member.isRemoved() && !member.isLeaf())
        .allMatch(member -> roster.validKeysOf(member).stream().anyMatch(isKnown));
  }

  private static boolean isMember(Optional<Roster> members, PeerId id) {
    return members.flatMap(all -> all.member(id)).filter(it -> !it.isRemoved()).isPresent();
  }

  private void note(PeerId id, int own, int around) {
    Limits before = known.getOrDefault(id, Limits.NONE);
    var now =
        new Limits(
            own > 0 ? Math.min(own, HIGH) : before.own(),
            around > 0 ? Math.min(around, HIGH) : before.around());
    if (now.equals(Limits.NONE)) {
      known.remove(id);
    } else {
      known.put(id, now);
    }
  }

  private void save(Predicate<PeerId> isKept) {
    Map<PeerId, Limits> kept = new TreeMap<>(known);
    kept.keySet().removeIf(isKept.negate());
    if (kept.equals(saved)) {
      return;
    }
    StringBuilder text = new StringBuilder();
    kept.forEach(
        (id, limits) -> text.append(id.hex() + " " + limits.own() + " " + limits.around() + "\n"));
    try {
      PrivateFile.write(file, text.toString());
      saved = kept;
    } catch (IOException unwritable) {
      // The disk has findings of its own, and the next update tries again.
      log.debug("cannot write {}", file, unwritable);
    }
  }

  private void read() {
    if (Files.notExists(file)) {
      return;
    }
    try (InputStream in = Files.newInputStream(file)) {
      Matcher line =
          LINE.matcher(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.US_ASCII));
      while (line.find()) {
        note(
            new PeerId(line.group(1)),
            Integer.parseInt(line.group(2)),
            Integer.parseInt(line.group(3)));
      }
    } catch (IOException unreadable) {
      log.warn(
          "cannot read {}: {}; envelopes may be too large for members that are away",
          file,
          unreadable.toString());
    }
  }
}
