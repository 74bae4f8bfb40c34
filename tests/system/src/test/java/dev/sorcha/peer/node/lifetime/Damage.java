package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.engine.SimulatedStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Damages one file of a node, and tells the ledger which copies that has destroyed. */
final class Damage {
  private static final int BLOCK_BYTES = 512;

  private final World world;

  private enum Kind {
    FLIPPED_BIT,
    ZEROED_BLOCK,
    CUT,
    DELETED
  }

  Damage(World world) {
    this.world = world;
  }

  void corruptSegment(Node node) {
    changeSegments(
        node,
        all ->
            apply(
                node,
                pickRecent(all),
                world.random.nextInt(4) == 0 ? Kind.ZEROED_BLOCK : Kind.FLIPPED_BIT));
  }

  void spoilBlock(Node node) {
    changeSegments(
        node,
        all -> {
          Path file = pickRecent(all);
          long size = file.toFile().length();
          if (size > 0) {
            long at = world.random.nextLong(size);
            world.transcript.note(
                "%s: unreadable block at %d of %d in %s", node, at, size, file.getFileName());
            node.disk.blocks.spoil(file, at);
          }
        });
  }

  void loseSegment(Node node) {
    changeSegments(
        node,
        all -> {
          Path one = pickRecent(all);
          Path other = world.pick(all);
          if (one.equals(other) || world.random.nextInt(3) > 0) {
            apply(node, one, world.random.nextBoolean() ? Kind.CUT : Kind.DELETED);
          } else {
            world.transcript.note(
                "%s: %s and %s are swapped", node, one.getFileName(), other.getFileName());
            String content = Folders.read(one);
            node.disk.overwrite(one, Folders.read(other));
            node.disk.overwrite(other, content);
          }
        });
  }

  /** Prefers the newest files, which hold what readers and peers still wait for. */
  private Path pickRecent(List<Path> files) {
    return world.pick(
        world.random.nextBoolean()
            ? files
            : files.subList(Math.max(0, files.size() - 2), files.size()));
  }

  private void changeSegments(Node node, Consumer<List<Path>> change) {
    Map<Path, String> before = new LinkedHashMap<>();
    node.disk.segments().forEach(it -> before.put(it, Folders.read(it)));
    if (before.isEmpty()) {
      return;
    }
    // A dead node cannot tell damage to the unflushed end of its log from a power cut.
    String unflushed = node.running().isEmpty() ? node.disk.unflushed() : "";
    List<Path> files = List.copyOf(before.keySet());
    change.accept(files);
    world.tables.check.onLogDamaged(node);
    String newest = before.getOrDefault(files.getLast(), "");
    int same = Arrays.mismatch(newest.toCharArray(), Folders.read(files.getLast()).toCharArray());
    world.ledger.lostTail(
        node, unflushed, same < 0 ? 0 : Math.min(unflushed.length(), newest.length() - same));
    before.forEach((file, old) -> {
      String now = Folders.read(file);
      if (!now.equals(old)) {
        world.ledger.all.stream()
            .filter(it -> isChanged(it.transaction, old, now))
            .forEach(it -> world.ledger.destroyed(node, it));
      }
    });
  }

  /**
   * Whether the file has changed around the ID of a transaction, as far as its record may reach.
   */
  private static boolean isChanged(Transaction transaction, String old, String now) {
    String id = Folders.text(transaction.id().toBytes());
    int content =
        transaction.size() > Frame.MAX_WHOLE
            ? Long.BYTES + TxId.BYTES * Chunk.countOf(transaction.size())
            : transaction.size();
    for (int at = old.indexOf(id); at >= 0; at = old.indexOf(id, at + 1)) {
      int from = Math.max(0, at + 2 * TxId.BYTES - SimulatedStore.HEAD_BYTES);
      int to = Math.min(old.length(), at + 2 * TxId.BYTES + content);
      if (!old.regionMatches(from, now, from, to - from)) {
        return true;
      }
    }
    return false;
  }

  void damageLargeFile(Node node) {
    List<Path> files = node.disk.largeFiles();
    if (!files.isEmpty()) {
      Path file = world.pick(files);
      long size = file.toFile().length();
      apply(node, file, world.pick(List.of(Kind.values())));
      world.ledger.all.stream()
          .filter(it -> it.transaction.size() == size)
          .forEach(it -> world.ledger.destroyed(node, it));
    }
  }

  void damageDatabase(Node node) {
    List<Path> files =
        Stream.of(".db", TransactionStore.QUEUE_FILE + "-wal", ".mark")
            .flatMap(suffix -> Folders.list(node.disk.folder, suffix).stream())
            .toList();
    Path file = world.pick(files);
    apply(node, file, world.pick(List.of(Kind.values())));
    if (file.endsWith("sequence.mark")) {
      node.history.markDamagedAt = world.simulation.nanos();
    }
    world.tables.check.onDatabaseDamaged(node, file.endsWith(Tables.FILE));
    node.history.onDatabaseDamaged();
  }

  private void apply(Node node, Path file, Kind kind) {
    StringBuilder content = new StringBuilder(Folders.read(file));
    if (content.isEmpty()) {
      return;
    }
    int at = world.random.nextInt(content.length());
    // That file has a random number as text, so its length differs between two runs of one seed.
    String place =
        file.endsWith(CursorGuard.FILE) ? "" : " at %d of %d".formatted(at, content.length());
    world.transcript.note("%s: %s%s in %s", node, kind, place, node.disk.folder.relativize(file));
    switch (kind) {
      case FLIPPED_BIT ->
          content.setCharAt(at, (char) (content.charAt(at) ^ (1 << world.random.nextInt(8))));
      case ZEROED_BLOCK -> {
        int from = at - at % BLOCK_BYTES;
        IntStream.range(from, Math.min(content.length(), from + BLOCK_BYTES))
            .forEach(i -> content.setCharAt(i, '\0'));
      }
      case CUT -> content.setLength(at);
      case DELETED -> {
        Folders.delete(file);
        return;
      }
    }
    node.disk.overwrite(file, content.toString());
  }
}
