package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of messages on thin lines, after absences and with files. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class OrderOnBadDaysTest {
  private static final Scenario MESH = Scenario.small(true, 0);
  private static final Scenario THIN_BRANCH =
      Scenario.small(true, 1).with(Mode.THIN_LINE).with(Mode.LARGE_BODIES);

  @ParameterizedTest
  @ValueSource(ints = {1_000_000, 1_200_000})
  void approvalWaitsForItsDocumentOnAThinLine(int bytes) {
    check(
        THIN_BRANCH,
        script -> {
          publishDocumentAndApproval(script, bytes);
          script.lifetime.world.nodes.forEach(node -> expect(script, node, List.of("0", "1")));
        });
  }

  @Test
  void approvalWaitsForADocumentThatOnlyAnOutboxStillOffers() {
    check(
        THIN_BRANCH,
        script -> {
          Node hub = script.start();
          script.start();
          Node branch = script.start();
          script.cutOff(branch);
          script.publish(branch, "stock", 1_200_000);
          script.importHistory(2 * THIN_BRANCH.ids(), branch);
          script.publish(branch, 1);
          script.reconnect(branch);

          expect(script, hub, List.of("0", "1"));
        });
  }

  @Test
  void documentOnAThinLineArrivesAfterALowDiskHasRestartedItManyTimes() {
    check(
        THIN_BRANCH,
        script -> {
          script.start();
          Node mill = script.start();
          Node shop = script.start();
          messaging(script).publish(mill.running().orElseThrow(), "stock", 1_100_000);
          script.pass(Duration.ofSeconds(1));
          script.publish(mill, 1);
          script.pass(Script.EXCHANGE);
          shop.disk.isLow = true;
          script.pass(Duration.ofMinutes(1));
          shop.disk.isLow = false;
          script.pass(Duration.ofMinutes(2));

          expect(script, shop, List.of("0", "1"));
        });
  }

  @Test
  void partOfADocumentThatNobodyServesDoesNotProlongTheWaitInAnOpenNetwork() {
    check(
        Scenario.small(false, 1).with(Mode.THIN_LINE).with(Mode.LARGE_BODIES),
        script -> {
          Node hub = script.start();
          script.start();
          Node branch = script.start();
          messaging(script).publish(branch.running().orElseThrow(), "stock", 1_200_000);
          script.pass(Duration.ofSeconds(1));
          script.publish(branch, 1);
          script.pass(Duration.ofSeconds(40));
          expect(script, hub, List.of());

          script.stop(branch);
          script.pass(Duration.ofMinutes(1));
          expect(script, hub, List.of("1 after 1 missing"));
          script.restart(branch);
        });
  }

  @Test
  void nodeThatGivesUpWithoutAskingIsFound() {
    Transcript transcript =
        Script.runWithTopics(
            THIN_BRANCH,
            Messaging.Bug.GIVES_UP_WITHOUT_ASKING,
            script -> publishDocumentAndApproval(script, 300_000));

    assertThat(transcript.broken())
        .as(transcript::toString)
        .containsKey(Promise.HOLES_HAVE_A_CAUSE);
  }

  private static void publishDocumentAndApproval(Script script, int bytes) {
    script.start();
    script.start();
    Node branch = script.start();
    messaging(script).publish(branch.running().orElseThrow(), "stock", bytes);
    script.pass(Duration.ofSeconds(1));
    script.publish(branch, 1);
    script.pass(Duration.ofSeconds(90));
  }

  @Test
  void memberThatReturnsToAFullBacklogDeliversAllThatItFetches() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          script.start();
          Node shop = script.start();
          script.publish(mill, 1);
          script.stop(shop);
          publishQuickly(script, mill, 150);
          script.pass(Script.EVICTION);
          script.restart(shop);
          publishQuickly(script, mill, 60);
          script.pass(Script.EXCHANGE);

          int lost =
              (int) script.envelopes().stream().filter(it -> !shop.history.hasStanding(it)).count();
          assertThat(lost).isBetween(1, 60);
          List<String> expected =
              new ArrayList<>(List.of("0", (lost + 1) + " after " + lost + " missing"));
          expected.addAll(numbers(lost + 2, 211));
          expect(script, shop, expected);
        });
  }

  @Test
  void waitForARepairEndsBeforePruningTakesTheMessagesBehindIt() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          script.connectOnly();
          script.publish(mill, 2);
          List<Tracked> plain = script.submit(mill, 1);
          script.importOld(shop, mill, plain);
          script.pass(Duration.ofSeconds(3));
          script.stop(shop);
          script.damage(shop, plain.getFirst());
          messaging(script).loseIndex(shop);
          script.restart(shop);
          script.importOld(shop, mill, script.envelopes().subList(0, 1));
          script.importHistory(140, shop);
          script.importOld(shop, mill, script.envelopes().subList(1, 2));
          script.pass(Script.EXCHANGE);
          script.connectAll();

          expect(script, shop, List.of("0", "1"));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newMemberThatCrashesInItsFirstSecondKeepsWaiting(boolean losesPower) {
    check(
        MESH,
        script -> {
          World world = script.lifetime.world;
          Node mill = script.start();
          script.connectOnly(script.start());
          script.publish(mill, 2);
          Node shop = world.add(false, 1);
          world.start(shop);
          script.lifetime.connectApplications(shop);
          world.simulation.run(Duration.ofMillis(300));
          script.importOld(shop, mill, script.envelopes().subList(1, 2));
          world.simulation.run(Duration.ofMillis(300));
          NodeRun run = shop.running().orElseThrow();
          run.kill(losesPower);
          run.bury();
          script.restart(shop);
          script.connectAll();

          expect(script, shop, List.of("0", "1"));
        });
  }

  @Test
  void nodeWhoseClockWasSlowMayTakeAnUnknownOldEpochForANewBranch() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          script.connectOnly();
          script.publish(mill, 1);
          for (int epoch = 0; epoch < 2; epoch++) {
            script.restartWithClock(mill, Duration.ofHours(-5));
            script.publish(mill, 1);
          }
          script.bootWithClock(shop, Duration.ofHours(-5));
          script.importOld(shop, mill, script.envelopes().subList(2, 3));
          script.pass(Script.EXCHANGE);
          script.correctClock(shop);

          script.importOld(shop, mill, script.envelopes().subList(0, 1));
          script.pass(Script.EXCHANGE);

          expect(script, shop, List.of("2", "0"));
          script.connectAll();
        });
  }

  @Test
  void memberWithoutALinkDeliversAFileThatHasAHole() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          script.publish(mill, 1);
          script.connectOnly();
          script.publish(mill, 3);
          script.importOld(shop, mill, script.envelopes().subList(2, 4));
          script.pass(Duration.ofSeconds(3));

          expect(script, shop, List.of("0", "2 after 1 missing", "3"));
          script.connectAll();
        });
  }

  @Test
  void linkedMembersWaitForAnOriginThatIsAway() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          Node depot = script.start();
          script.connectOnly(shop, depot);
          script.publish(mill, 2);
          script.importOld(shop, mill, script.envelopes().subList(1, 2));
          script.pass(Duration.ofMinutes(2));
          script.connectAll();

          expect(script, shop, List.of("0", "1"));
          expect(script, depot, List.of("0", "1"));
        });
  }

  /** The low disk has 1 MiB left, which is too little for a copy of the larger message. */
  @ParameterizedTest
  @CsvSource({"0, true", "500000, false"})
  void lowDiskEndsNoWaitAndTakesOnlySmallCopies(int bytes, boolean isCopied) {
    check(
        MESH.with(Mode.LARGE_BODIES),
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          script.connectOnly(shop, script.start());
          script.publish(mill, 1);
          messaging(script).publish(mill.running().orElseThrow(), "stock", bytes);
          script.pass(Duration.ofSeconds(1));
          script.importOld(shop, mill, script.envelopes().subList(1, 2));
          script.pass(Duration.ofSeconds(1));
          shop.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          assertThat(shop.running().orElseThrow().store.status().diskLow()).isTrue();
          shop.disk.isLow = false;
          script.connectAll();

          expect(script, shop, List.of("0", "1"));
          assertThat(hasCopyOfLastMessage(shop)).isEqualTo(isCopied);
        });
  }

  private static boolean hasCopyOfLastMessage(Node node) {
    TopicIndex index = node.running().orElseThrow().topics.index().resultNow();
    try {
      return index
          .copyOf(index.read(MessageSelection.parse("stock"), 0).entries().getLast())
          .isPresent();
    } catch (StoreException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void stateFromBeforeARollbackDoesNotOverwriteNewerState() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          script.publish(mill, 1);
          script.takeSnapshot(mill);
          script.restart(mill);
          script.pass(Script.EXCHANGE);
          script.publish(mill, 1);
          script.connectOnly();
          script.rollBack(mill);
          script.publish(mill, 1);
          script.connectAll();

          assertThat(messaging(script).readersOf(mill))
              .allSatisfy(it -> assertThat(it.deliveries.values()).endsWith("2", "1 late"));
          expect(script, shop, List.of("0", "1", "2"));
        });
  }

  @Test
  void newMemberThatWantsTheHistoryWaitsForTheArchive() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node archive = script.startArchive();
          publishQuickly(script, mill, 150);
          script.pass(Script.EXCHANGE);
          script.stop(archive);
          Node newcomer = script.startWithHistory();
          script.pass(Duration.ofMinutes(1));
          assertThat(newcomer.history.hasStanding(script.envelopes().getFirst())).isFalse();
          script.restart(archive);
          script.pass(Script.EXCHANGE);
          script.pass(Script.EXCHANGE);

          expect(script, newcomer, numbers(0, 150));
        });
  }

  @Test
  void firstArchiveOfANetworkWaitsForNoOther() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          script.start();
          publishQuickly(script, mill, 130);
          Node archive = script.startArchive();
          script.pass(Duration.ofSeconds(1));

          int pruned =
              (int)
                  script.envelopes().stream()
                      .filter(it -> !archive.history.hasStanding(it))
                      .count();
          assertThat(pruned).isPositive();
          expect(script, archive, numbers(pruned, 130));
        });
  }

  @Test
  void storedEnvelopesBecomeAMembersWhenItsAdmissionArrives() {
    check(
        MESH.with(Mode.MEMBERSHIP_CHANGES),
        script -> {
          try {
            importBeforeAdmission(script);
          } catch (IOException | GeneralSecurityException | Issuer.RefusedException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private static void importBeforeAdmission(Script script)
      throws IOException, GeneralSecurityException, Issuer.RefusedException {
    Members members = new Members(script.lifetime, () -> script.lifetime.world.add(false, 1));
    Operators operators = new Operators(members);
    Member founder = members.machines.getFirst();
    Node ship = operators.join(operators.invite(founder, "ship", 1)).host;
    Node dock = operators.join(operators.invite(founder, "dock", 1)).host;
    script.connectAll();
    script.connectOnly(ship, dock);
    Node mill = operators.join(operators.invite(founder, "mill", 1)).host;
    script.pass(Script.EXCHANGE);
    script.publish(mill, 2);
    script.importOld(ship, mill, script.envelopes());
    script.pass(Duration.ofMinutes(1));
    script.restart(ship);
    expect(script, ship, List.of());

    script.connectAll();
    script.publish(mill, 1);
    expect(script, ship, List.of("0", "1", "2"));
  }

  private static void publishQuickly(Script script, Node node, int count) {
    for (int i = 0; i < count; i++) {
      messaging(script).publish(node.running().orElseThrow(), "stock");
      script.lifetime.world.simulation.run(Duration.ofMillis(200));
      if (i % 5 == 0) {
        script.pass(Duration.ZERO);
      }
    }
  }

  private static List<String> numbers(int first, int end) {
    return IntStream.range(first, end).mapToObj(Integer::toString).toList();
  }

  private static void expect(Script script, Node node, List<String> deliveries) {
    for (TopicApplication reader : messaging(script).readersOf(node)) {
      assertThat(List.copyOf(reader.deliveries.values()))
          .as("%s after%n%s", reader, script.lifetime.world.transcript)
          .isEqualTo(deliveries);
    }
  }

  private static Messaging messaging(Script script) {
    return script.lifetime.world.messaging;
  }

  private static void check(Scenario scenario, Consumer<Script> steps) {
    Transcript transcript = Script.runWithTopics(scenario, Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
