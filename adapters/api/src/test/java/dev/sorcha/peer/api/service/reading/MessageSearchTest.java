package dev.sorcha.peer.api.service.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.publishing.RequestChain;
import java.text.Normalizer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the limits of a search: its time, and its application's share. */
@Timeout(120)
final class MessageSearchTest {
  private static final MessageSelection ALL = new MessageSelection(TopicFilter.ALL, true);
  private static final SearchTerm TEA = new SearchTerm("tea");
  private static final ShareOwner REPORTS = new ShareOwner("reports", false);

  /** Normalisation puts the second accent before the first. */
  private static final String ABOVE = "\u0301";

  private static final String BELOW = "\u0316";

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final MessageReader messages = node.services().messages();

  private void publish(String text) {
    long before = messages.lastPosition();
    var content = new MessageContent(ByteString.copyFromUtf8(text), Map.of());
    var _ =
        node.services()
            .publications()
            .start("notes", List.of(content), "", "", CopyWait.NONE, new RequestChain())
            .outcome()
            .get();
    await().atMost(Duration.ofMinutes(1)).until(() -> messages.lastPosition() > before);
  }

  private static MessageSearch.Step<Long> step(MessageSearch search, ShareOwner caller, long before)
      throws InterruptedException {
    return search.step(caller, ALL, TEA, before, 10, it -> it.row().sequence());
  }

  @Test
  void stepEndsWithinALargeMessageAndTheNextOneCompletesIt() throws Exception {
    publish("x".repeat(900_000) + "tea");
    publish("tea");
    // Each look at the clock takes a third of the step.
    var search =
        new MessageSearch(messages, Duration.ofNanos(3), new AtomicLong()::incrementAndGet);

    MessageSearch.Step<Long> first = step(search, REPORTS, Long.MAX_VALUE);
    MessageSearch.Step<Long> second = step(search, REPORTS, first.next().orElseThrow());

    assertThat(first.matches()).containsExactly(2L);
    assertThat(second.matches()).containsExactly(1L);
    assertThat(second.next()).isEmpty();
  }

  /** Sorting is what takes quadratic time. */
  @Test
  void accentsAreSortedOnlyInShortRuns() {
    String run = ABOVE.repeat(30) + BELOW.repeat(30);

    assertThat(SearchTerm.fold(run)).isEqualTo(run);
    assertThat(Normalizer.normalize(run, Normalizer.Form.NFC)).as("as a whole").startsWith(BELOW);
    assertThat(SearchTerm.fold(("X" + ABOVE + BELOW).repeat(40)))
        .isEqualTo(("x" + BELOW + ABOVE).repeat(40));
  }

  @Test
  @Tag("system")
  void searchesBlockOnlyTheirOwnToken() throws Exception {
    publish("tea");
    var search = new MessageSearch(messages, Duration.ofMinutes(1));
    var running = new CountDownLatch(2);
    var end = new CompletableFuture<Boolean>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      try {
        for (int i = 0; i < 2; i++) {
          var _ =
              threads.submit(() ->
                  search.step(
                      REPORTS,
                      ALL,
                      TEA,
                      Long.MAX_VALUE,
                      10,
                      _ -> {
                        running.countDown();
                        return end.join();
                      }));
        }
        running.await();

        assertThat(step(search, new ShareOwner("till", false), Long.MAX_VALUE).matches())
            .hasSize(1);
        assertThatThrownBy(() -> step(search, REPORTS, Long.MAX_VALUE))
            .hasMessageContaining("other searches are running");
      } finally {
        end.complete(true);
      }
    }
    assertThat(step(search, REPORTS, Long.MAX_VALUE).matches()).hasSize(1);
  }
}
