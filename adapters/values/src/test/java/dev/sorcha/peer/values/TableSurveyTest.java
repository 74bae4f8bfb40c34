package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.Samples.entries;
import static dev.sorcha.peer.values.ValuesNode.OFFICE;
import static dev.sorcha.peer.values.ValuesNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which copies a node reports as oversized, incomplete or overdue. */
final class TableSurveyTest {

  private static final String TOPIC = "prices";
  private static final EnvelopeSigner SHOP = ValuesNode.signer("shop");

  @AutoClose private final ValuesNode node;

  TableSurveyTest(@TempDir Path folder) throws Exception {
    node = new ValuesNode(folder);
    node.admitLeaf(SHOP, "*");
  }

  private Write.Result write(boolean replaces, String json) {
    return node.write(new Write(TOPIC, replaces, entries(json), 0, false, "till")).resultNow();
  }

  private Values.Survey survey() {
    node.pass(Duration.ofSeconds(1));
    return node.values.facts().survey();
  }

  private void receiveDaily(EnvelopeSigner from) {
    node.receive(from, TOPIC, 1, 0, "{}", TableMessage.repeating(Optional.of(Duration.ofDays(1))));
  }

  private void passMinutes(long minutes) {
    for (int i = 0; i < minutes; i++) {
      node.pass(Duration.ofMinutes(1));
    }
  }

  @Test
  void aTableWithoutRoomIsReportedUntilASnapshotFits() throws Exception {
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    node.occupy(OFFICE, "full", Room.ORIGIN.max() - Room.TABLE_OVERHEAD_BYTES - 10);

    node.receive(OFFICE, TOPIC, 2, 1, "{'b':'2'}");
    node.restart("*");
    node.receive(OFFICE, TOPIC, 3, 2, "{'a':'3'}");

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'3'} incomplete");
    assertThat(survey().oversized().first().orElseThrow().notes().excess())
        .startsWith("tables of one origin");

    node.receive(OFFICE, TOPIC, 4, 0, "{'b':'2'}");
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'b':'2'}");
    assertThat(survey()).isEqualTo(Values.Survey.NONE);
  }

  @Test
  void aTableThatNeverFittedIsReportedAfterARestartAndAChange() throws Exception {
    node.occupy(OFFICE, "full", Room.ORIGIN.max());
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");

    node.restart("*");
    assertThat(node.values.facts().survey().oversized().count()).isEqualTo(1);
    node.drop(OFFICE, "full");
    node.receive(OFFICE, TOPIC, 2, 1, "{'b':'2'}");

    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("unknown");
    assertThat(survey().oversized().count()).isEqualTo(1);

    // Other patterns make the node apply its stored messages again.
    node.restart(TOPIC);
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1','b':'2'}");
    assertThat(survey()).isEqualTo(Values.Survey.NONE);
  }

  @Test
  void aMissedChangeOrFirstSnapshotIsReportedUntilTheNextSnapshot() {
    node.receive(OFFICE, TOPIC, 1, 0, "{}");
    node.receive(OFFICE, TOPIC, 3, 2, "{'a':'1'}");
    node.receive(SHOP, TOPIC, 3, 2, "{'a':'1'}");
    assertThat(survey().incomplete().count()).isEqualTo(2);

    node.isLinked = false;
    node.restart("*");
    assertThat(survey().incomplete().count()).isEqualTo(2);

    node.receive(OFFICE, TOPIC, 3, 0, "{'a':'1'}");
    node.receive(SHOP, TOPIC, 3, 0, "{'a':'1'}");
    assertThat(survey()).isEqualTo(Values.Survey.NONE);
  }

  @Test
  void aTableIsOverdueAfterTwoPromisedRepeats() {
    receiveDaily(OFFICE);
    node.receive(OFFICE, "never-repeated", 1, 0, "{}");
    node.pass(Duration.ofHours(47));
    assertThat(survey()).isEqualTo(Values.Survey.NONE);

    node.pass(Duration.ofHours(1));
    node.restart("*");
    passMinutes(TableSurvey.GRACE.toMinutes());
    assertThat(survey().overdue()).isEqualTo(1);
    assertThat(survey().unexplained().first().orElseThrow().id().topic()).isEqualTo(TOPIC);

    receiveDaily(OFFICE);
    assertThat(survey()).isEqualTo(Values.Survey.NONE);
  }

  @Test
  void aNodeWithoutALinkHasTimeToGetTheRepeatAfterItsReturn() {
    receiveDaily(OFFICE);
    node.isLinked = false;
    node.pass(Duration.ofDays(5));
    passMinutes(10);
    node.isLinked = true;

    passMinutes(TableSurvey.GRACE.toMinutes() - 1);

    assertThat(survey().overdue()).isEqualTo(1);
    assertThat(survey().unexplained().count()).isZero();
  }

  @Test
  void aLeafsSilenceIsUnexplainedOnlyWhileItIsLinked() {
    receiveDaily(SHOP);
    node.pass(Duration.ofDays(5));
    passMinutes(10);
    assertThat(survey().unexplained().count()).isZero();

    node.isLinked = false;
    node.linkedLeaves = Set.of(SHOP.id());
    passMinutes(TableSurvey.GRACE.toMinutes() + 1);

    assertThat(survey().unexplained().count()).isEqualTo(1);
  }

  @Test
  void anOwnerKeepsItsPromiseOnceMoreWhenItStopsRepeating() throws Exception {
    write(true, "{'a':'1'}");
    assertThat(node.lastHeaders).isEqualTo(Map.of("sorcha-repeat-millis", "3600000"));
    node.repeat = Optional.empty();

    node.pass(ValuesNode.REPEAT);
    node.pass(Duration.ofDays(9));

    assertThat(node.published).hasSize(2);
    assertThat(node.lastHeaders).isEmpty();
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'a':'1'}");
  }
}
