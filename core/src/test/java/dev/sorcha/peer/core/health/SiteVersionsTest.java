package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeSummary.TableVersion;
import dev.sorcha.peer.core.boundary.NodeSummary.Tables;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SiteVersionsTest {

  private static final TableVersion OWN = new TableVersion(7, 100, true);

  private static String stateOf(Tables reported, boolean isExpected) {
    return SiteVersions.of(OWN, reported, isExpected).map(it -> it.state().word()).orElse("");
  }

  @ParameterizedTest
  @CsvSource({"7, 99, older", "7, 100, same", "7, 101, newer", "8, 100, missing"})
  void copyIsComparedWithTheOwnersTable(long table, long version, String state) {
    assertThat(stateOf(new Tables(List.of(new TableVersion(table, version, true)), true), true))
        .isEqualTo(state);
  }

  @Test
  void tableThatASummaryMayHaveLeftOutIsUnknown() {
    var tooMany = Collections.nCopies(Tables.MAX + 1, new TableVersion(8, 1, true));

    assertThat(stateOf(new Tables(tooMany, true), true)).isEqualTo("unknown");
    assertThat(stateOf(Tables.UNKNOWN, false)).isEqualTo("unknown");
    assertThat(stateOf(Tables.NONE, false)).isEmpty();
  }
}
