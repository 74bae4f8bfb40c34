package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DemoFrameTest {

  private static final List<String> KEYS =
      List.of(
          DemoKey.help(key -> key == DemoKey.KILL ? "birch of the second row" : ""),
          DemoKey.help());

  private static DemoView view(int nodes, List<String> trace) {
    return new DemoView(
        "PARTITIONED",
        nodes - 1,
        nodes,
        101_000,
        20.2,
        0,
        820,
        410,
        new Outage(3, 1, "cedar is offline", "cedar fetches them when it is back"),
        2,
        new Latencies(new double[] {11, 38, 512}),
        1_940,
        "birch: gRPC blocked",
        IntStream.range(0, nodes)
            .mapToObj(number ->
                new DemoView.Row(
                    DemoNetwork.nameOf(number),
                    "online",
                    7,
                    "5 stream 2 rest",
                    20.1,
                    number,
                    number == 1 ? "gRPC blocked" : ""))
            .toList(),
        trace,
        KEYS);
  }

  @Test
  void everythingIsOnTheScreen() {
    assertThat(DemoFrame.lines(view(2, List.of()), 120, 30))
        .containsExactly(
            " network  PARTITIONED  1 of 2 healthy      running 01:41   20 tx/s",
            " [##########..........]  50 %   sent 820   everywhere 410   in flight 404   late 1"
                + "   on killed nodes 2   waiting 3 (ced",
            " latency  p50 38 ms   p95 512 ms   max 512 ms   target p95 < 500 ms  MISSED",
            " traffic  1,940 bytes of notifications for a delivery   target < 10 KB  OK",
            " NODE        STATE     PEERS  TRANSPORTS              IN/S OUTBOX  LAST EVENT",
            " alder       online        7  5 stream 2 rest           20      0",
            " birch       online        7  5 stream 2 rest           20      1  gRPC blocked",
            " last: birch: gRPC blocked",
            " " + KEYS.getFirst());
  }

  @Test
  void fitsIntoSmallTerminals() {
    for (int columns : new int[] {1, 20, 80}) {
      for (int rows : new int[] {1, 8, 12, 24, 60}) {
        assertThat(DemoFrame.lines(view(50, List.of("trace", "  birch +1.0 ms")), columns, rows))
            .as("%d x %d", columns, rows)
            .hasSizeBetween(1, Math.max(1, rows - 1))
            .allSatisfy(line -> assertThat(line.length()).isLessThan(Math.max(2, columns)));
      }
    }
  }

  @Test
  void eightyColumnsHaveRoomForAllKeys() {
    assertThat(DemoFrame.lines(view(8, List.of()), 80, 24).getLast())
        .isEqualTo(" " + DemoKey.help())
        .endsWith("q quit");
  }

  @Test
  void nodesThatDoNotFitAreCounted() {
    List<String> lines = DemoFrame.lines(view(50, List.of()), 100, 24);

    assertThat(lines)
        .contains(" and 35 more")
        .endsWith(" last: birch: gRPC blocked", lines.getLast());
    assertThat(lines.getLast()).startsWith(" k kill");
  }

  @Test
  void redrawsInPlace() {
    ByteArrayOutputStream drawn = new ByteArrayOutputStream();
    DemoScreen screen =
        new DemoScreen(
            new PrintStream(drawn, true, StandardCharsets.UTF_8),
            DemoScreen.Form.LIVE,
            () -> 100,
            () -> 24);

    screen.draw(view(2, List.of()));
    assertThat(drawn.toString(StandardCharsets.UTF_8)).doesNotContain("\u001b");
    screen.draw(view(2, List.of()));

    assertThat(drawn.toString(StandardCharsets.UTF_8)).contains("\u001b[9A\r\u001b[J network");
  }
}
