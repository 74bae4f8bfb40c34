package dev.sorcha.peer.topics.retry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RetryWindowTest {
  private static final int MIN_KEYS = 1_024;
  private static final int MAX_KEYS = 8_192;
  private static final Duration WINDOW = Duration.ofMinutes(10);

  @AutoClose private TransactionStore store;
  private RetryWindow window;

  @BeforeEach
  void open(@TempDir Path folder) throws StoreException {
    store =
        TransactionStore.open(
            folder,
            folder.resolve(TransactionStore.QUEUE_FILE),
            StoreConfig.DEFAULT,
            _ -> {},
            _ -> {});
    window = new RetryWindow(store.publications(), WINDOW, MIN_KEYS, MAX_KEYS, 1);
  }

  private static RequestKey key(String application, String topic, int number) {
    var message = new MessageContent(ByteString.EMPTY, Map.of());
    return RequestKey.of(topic, new MessageBatch(application, "k" + number, List.of(message)))
        .orElseThrow();
  }

  /** Three requests share each envelope. */
  private static KeyUse use(RequestKey key, int number) {
    return new KeyUse(key, new TxId(number / 3, 1, 2, 3), 7, 1 + 2L * number, 2);
  }

  private void fill(IntFunction<RequestKey> keys) {
    for (int i = 0; window.hasRoomFor(keys.apply(i)); i++) {
      window.add(use(keys.apply(i), i));
    }
  }

  @Test
  void busyTopicIsRefusedFirstAndNoKeyIsForgotten() throws StoreException {
    fill(i -> key("plant", "readings", i));

    assertThat(window.size()).isEqualTo(MAX_KEYS / 16 * 15);
    assertThat(window.hasRoomFor(key("plant", "payments", 0))).isTrue();
    for (int i = 0; i < window.size(); i++) {
      RequestKey key = key("plant", "readings", i);
      assertThat(window.find(key)).contains(use(key, i));
    }
  }

  @Test
  void applicationWithATopicForEachRequestLeavesRoomForOthers() {
    fill(i -> key("shop", "order." + i, 0));

    assertThat(window.hasRoomFor(key("till", "payments", 0))).isTrue();
    assertThat(window.hasRoomFor(key("shop", "alarms", 0))).isFalse();
    assertThat(window.hasPriorityRoomFor(key("shop", "alarms", 0))).isTrue();
    fill(i -> key("till-" + i, "payments", 0));
    assertThat(window.size()).isEqualTo(MAX_KEYS);
  }

  @Test
  void expiredKeysMakeRoomAndNewerOnesStay() throws StoreException {
    fill(i -> key("plant", "readings", i));
    window.advance(WINDOW);
    RequestKey newer = key("till", "payments", 0);
    window.add(use(newer, 0));
    window.advance(Duration.ofSeconds(1));

    assertThat(window.expire()).isFalse();
    assertThat(window.size()).isEqualTo(MIN_KEYS + 1);
    assertThat(window.find(newer)).isPresent();
    assertThat(window.find(key("plant", "readings", 0))).isEmpty();
    assertThat(window.hasRoomFor(key("plant", "readings", 0))).isTrue();
  }

  @Test
  void keyPastTheWindowStaysUntilEnoughNewerOnesExist() throws StoreException {
    RequestKey invoice = key("office", "invoices", 0);
    window.add(use(invoice, 0));
    window.advance(Duration.ofDays(1));

    for (int i = 0; i < MIN_KEYS; i++) {
      assertThat(window.expire()).isFalse();
      assertThat(window.find(invoice)).isPresent();
      window.add(use(key("till", "payments", i), i));
    }

    assertThat(window.expire()).isFalse();
    assertThat(window.find(invoice)).isEmpty();
  }

  @Test
  void keyWithinTheWindowStaysHoweverManyNewerOnesExist() throws StoreException {
    fill(i -> key("plant", "readings", i));
    window.advance(WINDOW);

    assertThat(window.expire()).isFalse();
    assertThat(window.find(key("plant", "readings", 0))).isPresent();
  }

  /** A clock that runs has to be saved, which would wear out the flash storage of a quiet site. */
  @Test
  void clockStandsWhileAllKeysArePastTheWindow() throws StoreException {
    window.add(use(key("office", "invoices", 0), 0));
    window.advance(WINDOW.plusSeconds(1));
    assertThat(window.expire()).isFalse();

    window.advance(Duration.ofDays(1));

    assertThat(window.uptimeMillis()).isEqualTo(WINDOW.plusSeconds(1).toMillis());
  }

  @Test
  void messagesThatDifferOnlyInTheirHeadersHaveDifferentFingerprints() {
    assertThat(
            IntStream.range(0, 100)
                .mapToObj(i ->
                    new MessageContent(
                        ByteString.EMPTY, Map.of("a", "" + i / 10, "b", "" + i % 10)))
                .map(message -> new MessageBatch("", "k", List.of(message)).fingerprint()))
        .doesNotHaveDuplicates();
  }
}
