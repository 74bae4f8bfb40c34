package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.sinks.RetainedKeys.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RetainedKeysTest {

  private static final int ROOM = 10;

  private final List<String> leftOut = new ArrayList<>();
  private final RetainedKeys keys = new RetainedKeys((key, _) -> leftOut.add(key), (_, _) -> {});

  /** Each entry has the form KEY=VALUE. */
  private void table(boolean isComplete, String... entries) {
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (String each : entries) {
      String[] parts = each.split("=", -1);
      values.put(parts[0], parts[1].getBytes(UTF_8));
    }
    keys.onTable(values, isComplete);
  }

  /** Lets the broker accept all that is due, and returns it in the same form. */
  private List<String> published() throws InterruptedException {
    List<String> all = new ArrayList<>();
    for (List<Change> batch = keys.take(0); !batch.isEmpty(); batch = keys.take(0)) {
      batch.forEach(keys::onPublished);
      batch.forEach(each -> all.add(each.key() + "=" + new String(each.payload(), UTF_8)));
    }
    return all;
  }

  private void retained(String key, String value, boolean isOwn) {
    keys.onRetained(key, value.getBytes(UTF_8), isOwn);
  }

  /** Reads the doubted keys back from a broker that has these own messages, and returns them. */
  private List<String> check(Map<String, String> stored) {
    List<String> asked = keys.beginCheck();
    stored.forEach((key, value) -> retained(key, value, true));
    keys.endCheck(asked);
    return asked;
  }

  @Test
  void changePublishesOnlyItsKeysAndAConnectionPublishesAll() throws Exception {
    table(true, "a=1", "b=2", "c=3");
    keys.onConnected(ROOM);
    assertThat(published()).containsExactly("a=1", "b=2", "c=3");

    table(true, "a=1", "b=4");
    assertThat(published()).containsExactly("b=4", "c=");

    keys.onConnected(ROOM);
    assertThat(published()).containsExactly("a=1", "b=4");
  }

  @Test
  void nothingIsClearedUntilTheTableIsComplete() throws Exception {
    retained("old", "earlier", true);
    retained("emptied", "earlier", true);
    assertThat(published()).isEmpty();

    table(false, "a=1", "b=2", "emptied=");
    assertThat(published()).containsExactly("a=1", "b=2");
    table(false, "a=1", "emptied=");
    assertThat(published()).isEmpty();

    table(true, "a=1", "emptied=");
    assertThat(published()).containsExactlyInAnyOrder("old=", "emptied=", "b=");
  }

  @Test
  void dueClearingIsDroppedWhenTheTableBecomesIncomplete() throws Exception {
    table(true);
    retained("old", "earlier", true);
    table(false);

    assertThat(published()).isEmpty();
  }

  @Test
  void lateReportOfAnOwnMessageClearsItAndAnotherClientsMessageStays() throws Exception {
    table(true, "a=1");
    assertThat(published()).containsExactly("a=1");
    retained("a", "earlier", false);
    retained("device", "earlier", false);
    table(true);
    retained("old", "earlier", true);

    assertThat(published()).containsExactly("old=");
  }

  @Test
  void keyThatMqttCannotCarryIsLeftOutAndItsOutdatedValueIsCleared() throws Exception {
    keys.onConnected(ROOM);
    table(true, "a=1");
    assertThat(published()).containsExactly("a=1");

    table(true, "a=0123456789", "b+=1", "c/#=1", "d\uFFFF=1", "e=", "f=1");

    assertThat(published()).containsExactly("a=", "f=1");
    assertThat(leftOut).containsExactly("a", "b+", "c/#", "d\uFFFF");
  }

  @Test
  void failedBatchGoesSinglyAndARefusedKeyWaitsForItsRetry() throws Exception {
    table(true, "a=1", "b=2", "c=3");
    keys.onFailed(keys.take(0));
    keys.onConnected(ROOM);
    assertThat(keys.take(0)).map(Change::key).containsExactly("a");
    keys.onRefused("a", "denied");

    keys.onConnected(ROOM);
    assertThat(published()).containsExactly("b=2", "c=3");
    keys.review();
    assertThat(published()).containsExactly("a=1");
  }

  @Test
  void checkRepeatsOnlyWhatTheBrokerHasWrong() throws Exception {
    table(true, "deleted=1");
    assertThat(published()).containsExactly("deleted=1");
    table(true, "right=2", "outdated=2", "missing=2", "v1.2=2");
    assertThat(published()).hasSize(5);

    check(Map.of("right", "2", "outdated", "1", "deleted", "1"));

    assertThat(published())
        .containsExactlyInAnyOrder("outdated=2", "missing=2", "v1.2=2", "deleted=");
    keys.beginCheck();
    retained("v1/2", "2", false);
    keys.endCheck(List.of("v1.2", "deleted"));
    assertThat(published()).isEmpty();
  }

  @Test
  void onlyForeignMessagesAndReviewsPutACheckedKeyInDoubtAgain() throws Exception {
    table(true, "a=1", "b=2");
    assertThat(published()).hasSize(2);
    check(Map.of("a", "1", "b", "2"));
    assertThat(check(Map.of())).isEmpty();

    keys.onForeignMessage("a");
    keys.onForeignMessage("device");
    assertThat(check(Map.of("a", "1"))).containsExactly("a");
    assertThat(published()).isEmpty();

    keys.review();
    check(Map.of("a", "1"));
    assertThat(published()).containsExactly("b=2");
  }

  @Test
  void keyThatTheBrokerNeverStoresIsLeftOutUntilItChanges() throws Exception {
    table(true, "a=1");
    for (int i = 0; i < 5; i++) {
      assertThat(published()).containsExactly("a=1");
      check(Map.of());
    }
    assertThat(published()).isEmpty();
    assertThat(leftOut).containsExactly("a");

    table(true, "a=2");
    assertThat(published()).containsExactly("a=2");
  }

  @Test
  void confirmationOfTheSameTablePublishesNothingNotEvenARefusedClearing() throws Exception {
    table(true, "a=1", "b=2");
    assertThat(published()).hasSize(2);
    table(true, "a=1");
    assertThat(keys.take(0)).map(Change::key).containsExactly("b");
    keys.onRefused("b", "denied");

    table(true, "a=1");

    assertThat(published()).isEmpty();
  }
}
