package dev.sorcha.peer.node.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.facts.Contents;
import dev.sorcha.peer.node.topics.indexing.TopicStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ContentCounterTest {

  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          others, unfetched, waiting, rebuilding, problem,   certain
          7,      0,         0,       false,      '',        true
          0,      0,         7,       false,      '',        true
          0,      128,       0,       false,      '',        false
          7,      0,         7,       false,      '',        false
          7,      0,         0,       true,       '',        false
          7,      0,         0,       false,      read-only, false
          """)
  void envelopesOutsideTheIndexAreNotCalledPlainTransactions(
      long others,
      long unfetched,
      int waiting,
      boolean isRebuilding,
      String problem,
      boolean isCertain) {
    var index = new TopicStatus(waiting, 1, List.of(), 1, 0, isRebuilding, "", problem);

    assertThat(ContentCounter.isCertain(new Contents(565, others), unfetched, index))
        .isEqualTo(isCertain);
  }
}
