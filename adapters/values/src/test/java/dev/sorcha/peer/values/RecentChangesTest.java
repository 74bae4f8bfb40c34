package dev.sorcha.peer.values;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RecentChangesTest {

  private static final PeerId OWNER = new PeerId("ab".repeat(32));

  private final RecentChanges recent = new RecentChanges();

  private static Table table(String topic, long version) {
    return new Table(
        new TableId(topic, OWNER),
        OWNER,
        0,
        version,
        true,
        1,
        1,
        false,
        Table.Totals.NONE,
        Table.Notes.NONE);
  }

  private void change(String topic, long from, long to, String... keys) {
    var changed = new RecentChanges.Keys();
    for (String key : keys) {
      changed.handle(Samples.entry(key, ""));
    }
    recent.add(table(topic, from), table(topic, to), changed);
  }

  private Optional<List<String>> keys(String topic, long from, long to) {
    return recent
        .keysSince(table(topic, to), table(topic, from).etag())
        .map(keys -> keys.stream().map(ByteString::toStringUtf8).toList());
  }

  @Test
  void keysAreThoseOfTheTablesOwnStepsSinceTheEtag() {
    change("prices", 1, 2, "salt");
    change("prices", 2, 3, "tea");
    change("stock", 2, 3, "nails");
    change("prices", 3, 4, "milk", "tea");

    assertThat(keys("prices", 2, 4)).contains(List.of("milk", "tea"));
    assertThat(keys("prices", 4, 4)).contains(List.of());
  }

  @Test
  void stateThatWasUndoneOrLiesBeforeAMissingStepIsUnknown() {
    change("prices", 1, 2, "salt");
    change("prices", 2, 3, "undone");
    change("prices", 2, 4, "tea");
    change("prices", 5, 6, "milk");

    assertThat(keys("prices", 1, 4)).contains(List.of("salt", "tea"));
    assertThat(keys("prices", 3, 4)).isEmpty();
    assertThat(keys("prices", 4, 6)).isEmpty();
  }

  @Test
  void hugeStepIsNotKeptAndDisplacesNothing() {
    change("prices", 1, 2, "tea");
    change(
        "stock", 1, 2, IntStream.range(0, 50_000).mapToObj(String::valueOf).toArray(String[]::new));

    assertThat(keys("stock", 1, 2)).isEmpty();
    assertThat(keys("prices", 1, 2)).contains(List.of("tea"));
  }

  @Test
  void oldestStepsAreForgottenAtTheLimit() {
    String key = "k".repeat(Entry.MAX_KEY_BYTES);
    int last = RecentChanges.MAX_BYTES / key.length();
    for (int version = 1; version < last; version++) {
      change("prices", version, version + 1, key);
    }

    assertThat(keys("prices", 1, last)).isEmpty();
    assertThat(keys("prices", last / 2, last)).contains(List.of(key));
  }
}
