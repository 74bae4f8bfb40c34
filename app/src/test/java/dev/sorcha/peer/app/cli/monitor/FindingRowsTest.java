package dev.sorcha.peer.app.cli.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.app.cli.json.Document;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class FindingRowsTest {

  private final ObjectNode health =
      JsonMapper.shared().createObjectNode().put("verdict", "healthy");

  private ObjectNode add(String code) {
    return health
        .withArrayProperty("findings")
        .addObject()
        .put("code", code)
        .put("severity", "warning");
  }

  private List<String> lastRow() {
    return FindingRows.of(Document.of(health, HealthJson.Answer.class).value(), Instant.EPOCH)
        .getLast();
  }

  @Test
  void terminalNamesEachProblemOnce() {
    health.put("verdict", "degraded").put("summary", "A peer is gone");
    add("peer.gone").put("title", "A peer is gone");
    add("net.degraded").put("under", "peer.gone");

    List<List<String>> rows =
        FindingRows.forTerminal(
            Document.of(health, HealthJson.Answer.class).value(), Instant.EPOCH);

    assertThat(rows.getFirst()).containsExactly("DEGRADED", "1 problem found.");
    assertThat(rows.toString()).containsOnlyOnce("A peer is gone").doesNotContain("net.degraded");
  }

  @Test
  void consequenceRefersToAFindingAboveOnlyIfThereIsOne() {
    add("net.degraded").put("under", "peer.gone");
    assertThat(lastRow().getLast())
        .isEqualTo(
            "net.degraded (peer.gone): consequences of problems that are reported if they last");

    add("peer.gone");
    assertThat(lastRow().getLast())
        .isEqualTo("net.degraded (peer.gone): consequences of the findings above");
  }
}
