package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.trace.TraceConfig;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the trace of a transaction through five real nodes. */
@Tag("system")
final class TraceIT {

  /** The last node does not share when it received transactions. */
  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(5)
          .withApi()
          .with((number, changes) -> changes.trace = TraceConfig.DEFAULT.withShares(number != 4));

  /** Asks all nodes. */
  private CommandRun trace(String hash) {
    Stream<String> others =
        network.nodes().stream()
            .skip(1)
            .flatMap(node -> Stream.of("--also", node.dataFolder().toString()));
    return CommandRun.of(
        network.node(0), Stream.concat(Stream.of("trace", hash), others).toArray(String[]::new));
  }

  @Test
  void showsHopsAndPeersWithoutACopy() {
    TestNode alder = network.node(0);
    TestNode elm = network.node(4);
    String submitted = alder.submit(new byte[] {1, 2, 3});
    network.await(() -> trace(submitted).exitCode() == 0);

    List<String> tree = trace(submitted).lines();
    assertThat(tree).hasSize(7);
    assertThat(tree.get(2)).matches("alder +0\\.0 ms +- +submitted");
    assertThat(tree.subList(3, 7))
        .allMatch(line ->
            line.matches(
                " +(birch|cedar|dogwood|elm) +\\d+\\.\\d ms +\\d+\\.\\d ms +(pushed|asked) via"
                    + " \\w+"));
    assertThat(CommandRun.of(network.node(1), "trace", submitted).out())
        .contains("arrived", "stored", "HAS IT");
    // Without the folders of the others, a node sees the hops of those that share them.
    List<String> own = CommandRun.of(alder, "trace", submitted).lines();
    assertThat(own)
        .filteredOn(line ->
            line.matches(
                " +\\w{10} +\\d+\\.\\d ms +\\d+\\.\\d ms +received \\(± \\d+\\.\\d ms\\)"
                    + " via alder"))
        .hasSize(3);
    assertThat(own.getLast()).isEqualTo("no time of arrival from " + elm.id().substring(0, 10));

    network.kill(4);
    network.await(() -> alder.status().reachable() == 3);
    String second = alder.submit(new byte[] {4, 5, 6});
    network.await(
        () -> trace(second).lines().stream().filter(line -> line.contains(" via ")).count() == 3);
    assertThat(trace(second).exitCode()).isEqualTo(1);
    assertThat(trace(second).out()).contains("elm (no node answers there) did not answer");
    assertThat(CommandRun.of(alder, "trace", second).lines())
        .anyMatch(line ->
            line.matches(elm.id().substring(0, 10) + ".*unknown.*(not linked|unreachable).*"));
  }

  @Test
  void otherCommandsShowThePeers() {
    TestNode alder = network.node(0);
    alder.submit(new byte[] {1, 2, 3});
    assertThat(CommandRun.of(alder, "ping", network.node(4).id().substring(0, 12)).out())
        .matches("(?s)reply from \\w{10} by stream (in|out), 127.0.0.1:\\d+, in \\d+\\.\\d ms.*");
    assertThat(CommandRun.of(alder, "ping", "ffffff").exitCode()).isEqualTo(4);
    network.await(() -> CommandRun.of(alder, "top", "--count", "1").out().contains("p95"));
    // The output includes the newest event.
    assertThat(CommandRun.of(alder, "top", "--count", "1").out())
        .contains("4 of 4 peers reachable", "what=peers ping");
    assertThat(CommandRun.of(alder, "peers", "--output", "csv").lines())
        .hasSize(5)
        .first()
        .asString()
        .startsWith("id,address,state,path,");
  }
}
