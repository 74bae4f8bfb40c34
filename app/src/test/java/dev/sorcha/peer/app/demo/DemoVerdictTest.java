package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verdicts of finished demos. */
final class DemoVerdictTest {

  private static final Outage OFFLINE =
      new Outage(1_914, 0, "cedar is offline", "cedar fetches them when it is back");

  private static DemoVerdict verdict(int everywhere, Outage outage, boolean stopped) {
    return new DemoVerdict(
        8,
        0,
        new DemoDiscovery(800, 1_000, 1_200, 1_500),
        3_070,
        0,
        everywhere,
        0,
        0,
        0,
        new Latencies(new double[] {5}),
        100,
        Map.of("stream", 56),
        60_000,
        outage,
        stopped);
  }

  private static String said(DemoVerdict verdict) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    new DemoScreen(new PrintStream(said, true, StandardCharsets.UTF_8), DemoScreen.Form.LINES)
        .verdict(verdict, new DemoLedger(8));
    return said.toString(StandardCharsets.UTF_8);
  }

  @Test
  void transactionsOfAnOfflineNodeAreNotLost() {
    DemoVerdict verdict = verdict(1_156, OFFLINE, true);

    assertThat(verdict.word()).isEqualTo("STOPPED");
    assertThat(said(verdict))
        .startsWith(
            "STOPPED  1914 of 3070 transactions wait: cedar is offline. Nothing was lost: cedar"
                + " fetches them when it is back.")
        .doesNotContain("BAD", " nodes only");
    // The JSON for programs keeps its words.
    assertThat(verdict.isGood()).isFalse();
    assertThat(verdict.toJson())
        .containsEntry("lost", 1_914)
        .containsEntry("waiting", 1_914)
        .containsEntry("result", "stopped");
  }

  @Test
  void unexplainedMissingTransactionsAreBad() {
    assertThat(verdict(3_000, new Outage(0, 70, "", ""), true).word()).isEqualTo("BAD");
    assertThat(verdict(3_000, new Outage(0, 0, "", ""), false).word()).isEqualTo("BAD");
    assertThat(verdict(3_070, new Outage(0, 0, "", ""), false).word()).isEqualTo("GOOD");
  }

  @Test
  void reportsTransactionsOnTheirWay() {
    assertThat(said(verdict(3_058, new Outage(0, 0, "", ""), true)))
        .startsWith("STOPPED  12 of 3070 were still under way.");
  }
}
