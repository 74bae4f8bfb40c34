package dev.sorcha.peer.app.cli.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class TraceTreeTest {

  private static final String A = "a".repeat(64);
  private static final String B = "b".repeat(64);
  private static final String C = "c".repeat(64);
  private static final String D = "d".repeat(64);

  /** This node's record: the transaction was submitted here, and D may lack it. */
  private static final TraceTree.Part OWN =
      own("{\"at\":1000.0,\"how\":\"submitted\",\"from\":null,\"firstHeard\":1000.0}");

  private static TraceTree.Part own(String here) {
    return TraceTree.Part.of(
        A,
        "alder",
        Document.of(
                JsonMapper.shared()
                    .readTree(
                        "{\"held\":true,\"here\":%s,\"peers\":[{\"id\":\"%s\",\"why\":\"told of it\"}]}"
                            .formatted(here, D)),
                TraceJson.class)
            .value());
  }

  private static String hop(String peer, String state, double at, String from) {
    return "{\"peer\":\"%s\",\"state\":\"%s\",\"at\":%s,\"withinMs\":0.25,\"from\":%s}"
        .formatted(
            peer,
            state,
            state.equals("held") ? String.valueOf(at) : "null",
            from.isEmpty() ? "null" : "\"" + from + "\"");
  }

  private static List<String> lines(TraceTree.Part own, String silent, String... hops) {
    TraceHops said =
        new TraceHops(
            Document.of(
                    JsonMapper.shared()
                        .readTree(
                            "{\"hops\":[%s],\"silent\":[%s]}"
                                .formatted(String.join(",", hops), silent)),
                    HopsJson.class)
                .value(),
            PeerNames.NONE);
    List<TraceTree.Part> parts = new ArrayList<>(List.of(own));
    parts.addAll(said.parts());
    List<String> lines = new ArrayList<>(TraceTree.rows(parts));
    said.untimed().ifPresent(lines::add);
    return lines.stream().map(line -> line.replaceAll(" {2,}", "  ").strip()).toList();
  }

  @Test
  void nodesWithTheSameNameAreShownWithTheirIds() {
    List<TraceTree.Part> parts =
        List.of(OWN, TraceTree.Part.lacking(B, "alder"), TraceTree.Part.lacking(C, "cedar"));

    assertThat(TraceTree.lines(TxId.hash(new byte[1]), parts))
        .anyMatch(line -> line.startsWith("alder " + A.substring(0, 10) + " "))
        .anyMatch(line -> line.startsWith("alder " + B.substring(0, 10) + " does not have it"))
        .anyMatch(line -> line.startsWith("cedar does not have it"));
  }

  @Test
  void hopsAreBelowTheirSenders() {
    assertThat(
            lines(
                OWN,
                "",
                hop(C, "held", 1_005, B),
                hop(B, "held", 1_002, A),
                hop(D, "lacks", 0, "")))
        .containsExactly(
            "NODE  AFTER  HOP  HOW",
            "alder  0.0 ms  -  submitted",
            "bbbbbbbbbb  2.0 ms  2.0 ms  received (± 0.3 ms) via alder",
            "cccccccccc  5.0 ms  3.0 ms  received (± 0.3 ms) via bbbbbbbbbb");
  }

  @Test
  void nodeWithoutItGetsTheReasonOfAHolder() {
    assertThat(TraceTree.rows(List.of(OWN, TraceTree.Part.lacking(D, "dogwood"))))
        .endsWith("dogwood does not have it: alder: told of it");
  }

  /** Clock differences are known only to some milliseconds, worse under load. */
  @Test
  void noHopPrecedesItsSender() {
    assertThat(lines(OWN, "", hop(B, "held", 990, A), hop(C, "held", 1_003, B)))
        .containsExactly(
            "NODE  AFTER  HOP  HOW",
            "alder  0.0 ms  -  submitted",
            "bbbbbbbbbb  0.0 ms  0.0 ms  received (± 0.3 ms) via alder",
            "cccccccccc  3.0 ms  3.0 ms  received (± 0.3 ms) via bbbbbbbbbb");
  }

  @Test
  void holdersWithoutATimeAreNamed() {
    assertThat(lines(OWN, "\"" + D + "\"", hop(B, "unshared", 0, ""), hop(C, "forgotten", 0, "")))
        .containsExactly(
            "NODE  AFTER  HOP  HOW",
            "alder  0.0 ms  -  submitted",
            "no time of arrival from cccccccccc");
  }

  /** False claims of two peers hide neither them nor this node. */
  @Test
  void circularClaimsAreShown() {
    TraceTree.Part own =
        own("{\"at\":1001.0,\"how\":\"asked\",\"from\":\"%s\",\"firstHeard\":1000.0}".formatted(B));

    assertThat(lines(own, "", hop(B, "held", 1_002, A), hop(C, "held", 1_003, C)))
        .containsExactly(
            "NODE  AFTER  HOP  HOW",
            "alder  0.0 ms  -  asked via bbbbbbbbbb",
            "bbbbbbbbbb  1.0 ms  1.0 ms  received (± 0.3 ms) via alder",
            "cccccccccc  2.0 ms  -  received (± 0.3 ms) via cccccccccc");
  }
}
