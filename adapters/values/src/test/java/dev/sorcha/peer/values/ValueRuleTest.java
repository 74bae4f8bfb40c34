package dev.sorcha.peer.values;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ValueRuleTest {

  private static final TableId ID = new TableId("prices", key(0));
  private static final long NOW = 1_800_000_000_000L;

  /** A message with its entries, and the origin's values after it. */
  private record Sent(
      TableMessage message,
      Map<Integer, Optional<Integer>> entries,
      Map<Integer, Integer> values) {}

  private static PeerId key(int generation) {
    return new PeerId(Integer.toString(generation).repeat(64));
  }

  private static TableMessage message(int generation, long version, long base, boolean isRetired) {
    var marks = new MessageMarks(0, version, base);
    return new TableMessage(
        ID,
        key(generation),
        generation,
        isRetired,
        marks,
        NOW,
        Map.of(),
        Payload.of(ByteString.EMPTY));
  }

  private static Table tableAt(long version) {
    return ValueRule.after(Table.unknown(ID), message(0, version, 0, false), Optional.empty());
  }

  @Test
  @Tag("random")
  void anySubsetOfMessagesInAnyOrderGivesTheNewestVersionAndNoWrongCompleteTable() {
    for (int seed : Seeds.range(0, 300)) {
      var random = new SplittableRandom(seed);
      List<Sent> history = drawHistory(random);
      Table table = Table.unknown(ID);
      Map<Integer, Integer> rows = new HashMap<>();
      int newest = 0;
      int at = 0;
      // The last step delivers the final repeat.
      for (int step = 60; step >= 0; step--) {
        at =
            step == 0
                ? history.size() - 1
                : random.nextInt(4) == 0
                    ? random.nextInt(history.size())
                    : (at + 1) % history.size();
        newest = Math.max(newest, at);
        Sent sent = history.get(at);
        ValueRule.Effect effect = ValueRule.effectOf(table, sent.message());
        if (effect != ValueRule.Effect.NONE) {
          rows.keySet().removeIf(_ -> effect == ValueRule.Effect.REPLACE);
          apply(sent.entries(), rows);
          table = ValueRule.after(table, sent.message(), Optional.empty());
        }
        Sent expected = history.get(newest);
        assertThat(table.signer()).as("seed %d", seed).isEqualTo(expected.message().signer());
        assertThat(table.version()).as("seed %d", seed).isEqualTo(expected.message().version());
        if (table.isComplete()) {
          assertThat(rows).as("seed %d", seed).isEqualTo(expected.values());
        }
      }
      assertThat(table.isComplete()).as("seed %d", seed).isTrue();
    }
  }

  /** Draws replaces, changes, repeats, and new keys that begin again with low versions. */
  private static List<Sent> drawHistory(SplittableRandom random) {
    List<Sent> history = new ArrayList<>();
    Map<Integer, Integer> values = new HashMap<>();
    int generation = 0;
    long version = 0;
    for (int i = 0; i <= 30; i++) {
      boolean isRepeat = i == 30 || (i > 0 && random.nextInt(6) == 0);
      if (!isRepeat && generation < 9 && random.nextInt(15) == 0) {
        generation++;
        version = 0;
      }
      long base = isRepeat || random.nextInt(6) == 0 ? 0 : version;
      Map<Integer, Optional<Integer>> entries = new HashMap<>();
      if (!isRepeat) {
        version += random.nextInt(1, 4);
        entries.put(random.nextInt(6), Optional.empty());
        entries.put(random.nextInt(6), Optional.of(i));
        apply(entries, values);
      }
      if (base == 0) {
        entries.clear();
        values.forEach((key, value) -> entries.put(key, Optional.of(value)));
      }
      history.add(new Sent(message(generation, version, base, false), entries, Map.copyOf(values)));
    }
    return history;
  }

  private static void apply(Map<Integer, Optional<Integer>> entries, Map<Integer, Integer> rows) {
    entries.forEach((key, value) -> rows.compute(key, (_, _) -> value.orElse(null)));
  }

  @ParameterizedTest
  @CsvSource({
    "9, 0, true",
    "9, 9, false",
    "9, -1, false",
    "-1, 0, false",
    "9007199254740992, 0, false"
  })
  void aRetiredKeyOrImpossibleMarksHaveNoEffect(long version, long base, boolean isRetired) {
    assertThat(ValueRule.effectOf(Table.unknown(ID), message(0, version, base, isRetired)))
        .isEqualTo(ValueRule.Effect.NONE);
  }

  @Test
  void aVersionIsTheTimeUnlessAHigherOneIsKnown() {
    assertThat(ValueRule.nextVersion(tableAt(NOW), false, 0, NOW + 500)).isEqualTo(NOW + 500);
    assertThat(ValueRule.nextVersion(tableAt(NOW), false, 0, NOW)).isEqualTo(NOW + 1);
    assertThat(ValueRule.nextVersion(tableAt(NOW), false, 2 * NOW, NOW)).isEqualTo(2 * NOW + 1);
    assertThat(ValueRule.nextVersion(tableAt(MessageMarks.MAX), true, 0, NOW)).isEqualTo(NOW);
  }

  @Test
  void aNodeWhoseClockIsBehindDoesNotReuseTheVersionOfAForgottenWrite() {
    Table ahead = tableAt(2 * NOW);

    assertThat(ValueRule.nextVersion(ahead, false, 0, NOW + 5_000))
        .isGreaterThan(ahead.version())
        .isNotEqualTo(ValueRule.nextVersion(ahead, false, 0, NOW + 1_000));
  }

  @Test
  void eachLimitAllowsItsValueAndRefusesOneMore() {
    int bytes = ValueRule.MAX_TABLE_BYTES - TableJson.BRACES_BYTES;
    int keys = ValueRule.MAX_KEYS;
    assertThat(ValueRule.tableExcess(new Table.Totals(keys, bytes, 0), Long.MAX_VALUE)).isEmpty();
    assertThat(ValueRule.tableExcess(new Table.Totals(keys + 1, 0, 0), Long.MAX_VALUE)).isPresent();
    assertThat(ValueRule.tableExcess(new Table.Totals(1, bytes + 1, 0), Long.MAX_VALUE))
        .isPresent();
  }
}
