package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts once on an old copy of its database, which has one of three messages. */
@Tag("system")
final class ReturnedDatabaseTest {

  private static final String DATABASE = "tx_queue\\.db.*";

  @TempDir Path folder;
  @TempDir Path oldCopy;
  @TempDir Path right;

  private long lastPosition;

  @BeforeEach
  void startOnAnOldCopy() throws Exception {
    List<EnvelopeHeader> headers;
    try (IndexedNode node = start()) {
      headers = LongStream.of(1, 2, 3).mapToObj(it -> node.header("stock", 1, it, 0, 0)).toList();
      node.arrive(IndexedNode.MILL, headers.getFirst());
    }
    copyDatabase(folder, oldCopy);
    try (IndexedNode node = start()) {
      headers.subList(1, 3).forEach(header -> node.arrive(IndexedNode.MILL, header));
    }
    copyDatabase(folder, right);
    copyDatabase(oldCopy, folder);
    try (IndexedNode node = start()) {
      assertThat(node.delivered()).contains("1:1").doesNotContain("1:2", "1:3");
      lastPosition = node.index().last();
    }
  }

  @Test
  void databaseThatIsPutBackShowsItsMessagesAgain() throws Exception {
    copyDatabase(right, folder);

    try (IndexedNode node = start()) {
      assertThat(node.delivered()).containsSubsequence("1:1", "1:2", "1:3");
      assertThat(node.store.gaps().all()).isEmpty();
      assertThat(node.index().last()).isGreaterThan(lastPosition);
      lastPosition = node.index().last();
    }
    assertThatNextStartKeepsTheIndex();
  }

  @Test
  void lossThatRemainsRebuildsTheIndexOnlyOnce() throws Exception {
    assertThatNextStartKeepsTheIndex();
  }

  @Test
  void whatWasStoredMeanwhileIsReportedAsLost() throws Exception {
    try (IndexedNode node = start()) {
      node.arrive(IndexedNode.MILL, node.header("sales", 1, 1, 0, 0));
    }
    copyDatabase(right, folder);

    try (IndexedNode node = start()) {
      assertThat(node.delivered()).containsSubsequence("1:1", "1:2", "1:3");
      assertThat(node.store.gaps().all())
          .extracting(KnownGaps.Entry::gap)
          .containsExactly(new Gap(3, 4, Gap.Cause.LOST));
    }
  }

  private void assertThatNextStartKeepsTheIndex() throws Exception {
    try (IndexedNode node = start()) {
      assertThat(node.index().last()).isEqualTo(lastPosition);
    }
  }

  private IndexedNode start() throws Exception {
    return new IndexedNode(folder, IndexLimits.DEFAULT);
  }

  private static void copyDatabase(Path from, Path to) throws IOException {
    for (Path replaced : DiskFiles.list(to, DATABASE)) {
      DiskFiles.deleteTree(replaced);
    }
    for (Path part : DiskFiles.list(from, DATABASE)) {
      try (Stream<Path> files = Files.walk(part)) {
        for (Path file : files.toList()) {
          Files.copy(file, to.resolve(from.relativize(file)));
        }
      }
    }
  }
}
