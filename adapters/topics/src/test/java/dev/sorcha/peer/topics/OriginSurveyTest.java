package dev.sorcha.peer.topics;

import static dev.sorcha.peer.topics.IndexedNode.MILL;
import static dev.sorcha.peer.topics.IndexedNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.OriginFacts;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which origins a node names as taking its space. */
final class OriginSurveyTest {
  @AutoClose private final IndexedNode node;

  OriginSurveyTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, new IndexLimits(5, 2_000));
  }

  @Test
  void leafThatFillsRetentionAndTheTableOfStrandsIsNamed() {
    node.members.computeIfPresent(
        MILL.id(), (_, it) -> it.asLeaf(Optional.of(LeafRights.parse("", "*"))));
    node.retain(10);
    node.store(SELF, node.header("prices", 1, 1, 0, 0));
    List.of("a", "b", "c").forEach(topic -> node.store(topic, "1:1"));

    assertThat(survey().retention()).contains(new OriginFacts.Share("mill", true, 0.3));
    assertThat(survey().strands()).contains(new OriginFacts.Share("mill", true, 0.6));
  }

  private OriginFacts survey() {
    node.work();
    node.pass(2);
    return node.topics.facts().origins();
  }
}
