package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.Samples.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DifferenceTest {

  private final ValueFile file;
  private final List<Entry> applied = new ArrayList<>();
  private Table table = Table.unknown(new TableId("prices", new PeerId("a".repeat(64))));

  DifferenceTest(@TempDir Path folder) throws Exception {
    file = new ValueFile(folder, () -> {});
    file.reopen();
  }

  @AfterEach
  void close() {
    file.close();
  }

  private Write.Counts apply(List<Entry> entries, boolean replaces) throws StoreException {
    applied.clear();
    return file.change(rows -> {
      rows.save(table);
      ValueRows.Entries target = rows.entries(table.id());
      Difference difference =
          Difference.of(
              rows,
              table,
              entries.iterator(),
              replaces,
              change -> {
                applied.add(change);
                target.apply(change);
              });
      table = table.with(difference.totals());
      return difference.counts();
    });
  }

  private static List<Entry> every(int step, IntFunction<String> value) {
    return IntStream.range(0, 3_000)
        .filter(i -> i % step == 0)
        .mapToObj(i -> entry("%04d".formatted(i), value.apply(i)))
        .toList();
  }

  @Test
  void aSnapshotOfSeveralPagesTouchesOnlyTheRowsThatDiffer() throws Exception {
    apply(every(2, _ -> "old"), true);
    List<Entry> snapshot = every(3, i -> i % 4 == 0 ? "old" : "new");

    assertThat(apply(snapshot, true)).isEqualTo(new Write.Counts(500, 250, 1_000, 1_000));
    assertThat(applied).hasSize(1_750).isSortedAccordingTo(Entry.ORDER);
    assertThat(Samples.read(file.query(rows -> rows.snapshot(table)), false)).isEqualTo(snapshot);
  }

  @Test
  void aChangeLeavesOutWhatHasNoEffect() throws Exception {
    apply(Samples.entries("{'a':'1','b':'2','c':'3'}"), true);

    apply(Samples.entries("{'a':'1','b':null,'d':null,'e':''}"), false);

    assertThat(applied).isEqualTo(Samples.entries("{'b':null,'e':''}"));
    apply(List.of(), true);
    assertThat(table.totals()).isEqualTo(Table.Totals.NONE);
  }
}
