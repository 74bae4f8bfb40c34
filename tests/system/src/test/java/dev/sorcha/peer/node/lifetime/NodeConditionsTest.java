package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a network works around a node that is linked but makes no progress. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class NodeConditionsTest {
  private static final Scenario CHAIN = Scenario.small(true, 0);

  /** The third node has a metered line. */
  private static final Scenario METERED = CHAIN.with(Mode.METERED_LINE);

  @Test
  void lowNodesAskForNoBodiesAndRecoverWithoutTraffic() {
    check(
        CHAIN,
        script -> {
          Node hub = script.start();
          script.start();
          List<Node> low = List.of(script.start(), script.startLeaf(null));
          low.forEach(it -> it.disk.isLow = true);
          script.pass(Script.EXCHANGE);
          List<Frame> sent = framesOf(script, low);
          script.publish(hub, 2);
          script.restart(low.getFirst());
          script.pass(Duration.ofMinutes(1));

          assertThat(sent)
              .isNotEmpty()
              .noneMatch(it -> it instanceof Frame.Get || it instanceof Frame.History.Get);

          low.forEach(it -> it.disk.isLow = false);
          script.pass(Duration.ofSeconds(10));
          low.forEach(it -> assertThat(messagesAt(script, it)).containsExactly("0", "1"));
        });
  }

  @Test
  void submissionWaitsQuietlyForAnOnlyPeerThatCannotStore() {
    Script.check(script -> {
      Node origin = script.start();
      Node low = script.start();
      low.disk.isLow = true;
      script.pass(Script.EXCHANGE);
      script.submit(origin, 2);
      List<Frame> sent = framesOf(script, List.of(origin));
      script.pass(Script.EVICTION);

      assertThat(origin.running().orElseThrow().outbox(2))
          .hasSize(2)
          .allMatch(it -> it.attempts() == 0);
      assertThat(sent).noneMatch(Frame.Announce.class::isInstance);

      low.disk.isLow = false;
      script.pass(Duration.ofSeconds(10));
      script.expectEmptyOutbox(origin);
    });
  }

  @Test
  void memberWhoseDiskFailsKeepsNothingInOtherOutboxes() {
    Script.check(script -> {
      Node origin = script.start();
      Node failing = script.start();
      script.start();
      failing.disk.isFailing = true;
      script.submit(origin, 3, Duration.ofSeconds(5));

      script.expectEmptyOutbox(origin);
      failing.disk.isFailing = false;
    });
  }

  @Test
  void hubComparesWithItsLeafWhenItCanStoreAgain() {
    check(
        CHAIN,
        script -> {
          Node low = script.start();
          Node lost = script.start();
          Node shop = script.startLeaf(null);
          low.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          script.publish(shop, 2);
          script.pass(Script.EXCHANGE);
          script.expectEmptyOutbox(shop);
          script.stop(lost);
          low.disk.isLow = false;
          script.pass(Duration.ofMinutes(1));

          assertThat(messagesAt(script, low)).containsExactly("0", "1");
          script.restart(lost);
        });
  }

  @Test
  void leafKnowsThatItIsStaleUntilItsHubRecovers() {
    check(
        METERED,
        script -> {
          Node hub = script.start();
          script.start();
          List<Frame> sent = framesOf(script, List.of(hub));
          Node shop = script.startLeaf(hub);
          script.publish(hub, 3);
          script.pass(Duration.ofMinutes(2));
          assertThat(sent)
              .as("on a good day")
              .filteredOn(Frame.Condition.class::isInstance)
              .hasSize(1);

          hub.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          assertThat(staleHubsOf(shop)).singleElement().matches(NodeCondition::cannotStore);

          hub.disk.isLow = false;
          script.pass(Script.EXCHANGE);
          assertThat(staleHubsOf(shop)).isEmpty();
        });
  }

  @Test
  void hubTellsItsLeafThatItIsBehindUntilItHasItsBacklog() {
    check(
        CHAIN,
        script -> {
          List<Node> nodes = startWithMemberList(script, 2);
          Node hub = nodes.get(1);
          script.cutOff(hub, nodes.get(2));
          List<Tracked> backlog = script.submit(nodes.getFirst(), 50);
          script.pass(Script.EXCHANGE);
          List<NodeCondition> told = new ArrayList<>();
          List<NodeCondition> toldWhileLacking = new ArrayList<>();
          script.lifetime.world.network.onSent =
              (from, frame) -> {
                if (from == hub && frame instanceof Frame.Condition(var condition)) {
                  (backlog.stream().allMatch(hub.history::hasStanding) ? told : toldWhileLacking)
                      .add(condition);
                }
              };
          script.reconnect(hub, nodes.get(2));
          script.awaitAll(hub, backlog);
          script.pass(Script.EXCHANGE);

          assertThat(toldWhileLacking).last().matches(NodeCondition::isBehind);
          assertThat(told).last().matches(NodeCondition::isCurrent);
        });
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "false, false"})
  void messageOutlastsItsRetentionOnlyWhileAReaderCannotStore(boolean isLeaf, boolean isLow) {
    check(
        CHAIN,
        script -> {
          Node hub = script.start();
          script.start();
          Node reader = isLeaf ? script.startLeaf(null) : script.start();
          script.publish(hub, 1);
          script.pass(Script.EXCHANGE);
          reader.disk.isLow = isLow;
          script.pass(Script.EXCHANGE);
          script.publish(hub, 1);
          script.skip(CHAIN.ownAge().multipliedBy(2));
          script.skip(CHAIN.ownAge().multipliedBy(2));

          script.expectEmptyOutbox(hub);
          assertThat(hub.holds(script.envelopes().getLast().id())).isEqualTo(isLow);
          reader.disk.isLow = false;
          script.pass(Script.EXCHANGE);
          assertThat(messagesAt(script, reader)).containsExactly("0", "1");
        });
  }

  @Test
  void nobodyHopsWhileOneOfTwoHubsIsOff() {
    check(
        METERED,
        script -> {
          List<Node> nodes = startWithMemberList(script, 2);
          Node shop = nodes.get(2);
          Node hub = nodeLinkedTo(script, shop);
          Node off = nodes.get(hub == nodes.getFirst() ? 1 : 0);
          script.stop(off);
          script.pass(Duration.ofMinutes(5));
          assertThat(staleHubsOf(shop)).isEmpty();
          assertThat(hub.running().orElseThrow().catchingUp().condition().isCutOff()).isTrue();
          script.restart(off);
          script.pass(Duration.ofMinutes(3));

          assertThat(script.lifetime.world.network.areLinked(shop, hub, Duration.ofMinutes(8)))
              .isTrue();
        });
  }

  @Test
  void meteredLeafLeavesAHubThatIsCutOffFromTheOthers() {
    check(
        METERED,
        script -> {
          List<Node> nodes = startWithMemberList(script, 3);
          Node shop = nodes.get(2);
          Node cutOff = nodeLinkedTo(script, shop);
          Node office = nodes.get(cutOff == nodes.getFirst() ? 1 : 0);
          script.changeHub(cutOff, shop);
          script.publish(office, 1);
          script.pass(Script.EXCHANGE);
          assertThat(messagesAt(script, shop)).isEmpty();
          script.pass(Duration.ofMinutes(2));

          assertThat(messagesAt(script, shop)).containsExactly("0");
          assertThat(script.lifetime.world.network.linksOf(shop)).isOne();
          cutOff.onlyHub = null;
        });
  }

  @Test
  void meteredLeafLeavesAHubWhoseIndexFails() {
    check(
        METERED,
        script -> {
          Node failing = script.start();
          Node office = script.start();
          Node shop = script.startLeaf(failing);
          shop.onlyHub = null;
          // An overflow fails the statement without counting as damage, as an I/O error does.
          alterIndex(
              failing,
              "CREATE TRIGGER fault BEFORE INSERT ON entries BEGIN SELECT abs(1 << 63); END");
          script.publish(office, 1);
          script.pass(Script.EXCHANGE);
          assertThat(staleHubsOf(shop)).singleElement().matches(NodeCondition::cannotIndex);
          script.pass(Duration.ofSeconds(90));
          assertThat(messagesAt(script, shop)).containsExactly("0");

          alterIndex(failing, "DROP TRIGGER fault");
          script.pass(Script.EXCHANGE);
          assertThat(failing.running().orElseThrow().catchingUp().condition().isCurrent()).isTrue();
        });
  }

  /** Starts hubs that know of each other from their member list. The third node is a leaf. */
  private static List<Node> startWithMemberList(Script script, int hubs) {
    World world = script.lifetime.world;
    assertThatCode(
            () -> {
              var members =
                  new Members(
                      script.lifetime,
                      () -> world.nodes.size() == 2 ? world.addLeaf() : world.add(false, 1));
              var operators = new Operators(members);
              Member office = members.machines.getFirst();
              for (int i = 1; i <= hubs; i++) {
                operators.join(
                    i == 2
                        ? operators.inviteLeaf(office, "shop")
                        : operators.invite(office, "hub-" + i, 1));
                script.pass(Script.EXCHANGE);
              }
            })
        .doesNotThrowAnyException();
    world.nodes.stream()
        .filter(it -> world.messaging.readersOf(it).isEmpty())
        .forEach(script.lifetime::connectApplications);
    return world.nodes;
  }

  private static Node nodeLinkedTo(Script script, Node leaf) {
    World world = script.lifetime.world;
    return world.nodes.stream()
        .filter(it -> world.network.areLinked(leaf, it, Duration.ZERO))
        .findFirst()
        .orElseThrow();
  }

  private static void alterIndex(Node node, String sql) {
    try (Connection on = Database.connect(node.disk.folder.resolve(FileNames.TOPICS), false);
        Statement statement = on.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Collection<NodeCondition> staleHubsOf(Node leaf) {
    return leaf.running().orElseThrow().catchingUp().staleHubs().values();
  }

  /** Collects what these nodes send from now on. */
  private static List<Frame> framesOf(Script script, List<Node> senders) {
    List<Frame> sent = new ArrayList<>();
    script.lifetime.world.network.onSent =
        (from, frame) -> {
          if (senders.contains(from)) {
            sent.add(frame);
          }
        };
    return sent;
  }

  private static Collection<String> messagesAt(Script script, Node node) {
    return script.lifetime.world.messaging.readersOf(node).getFirst().deliveries.values();
  }

  private static void check(Scenario scenario, Consumer<Script> steps) {
    Transcript transcript = Script.runWithTopics(scenario, Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
