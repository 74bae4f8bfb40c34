package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.LiveSubscribers;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a subscriber gets after its node has lost the topic index. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class IndexRebuildTest {
  @Test
  void subscriberDoesNotGetItsAcknowledgedHistoryAgain() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node mill = script.start();
              Node shop = script.start();
              script.publish(mill, 20);
              script.restartWithoutIndex(shop);
              script.pass(Script.EXCHANGE);

              Messaging messaging = script.lifetime.world.messaging;
              assertThat(
                      messaging
                          .readersOf(shop)
                          .getFirst()
                          .record
                          .irregular
                          .get(messaging.all.getFirst()))
                  .as("the cause of a repeat of the first message")
                  .isNull();
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void readerThatMeetsTheDamageFirstIsAskedToRetry() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node mill = script.start();
              Node shop = script.start();
              script.publish(mill, 3);
              script.pass(Script.EXCHANGE);
              // Without a restart, the newest entries would come from memory.
              script.restart(shop);
              damageEntries(shop);
              script.lifetime.world.messaging.indexOf(shop).onIndexLost();
              NodeRun run = shop.running().orElseThrow();

              assertThatExceptionOfType(ApiException.class)
                  .isThrownBy(() -> readAll(run))
                  .returns(ErrorCode.BUSY, ApiException::code)
                  .withMessageContaining("being rebuilt");
              script.pass(Script.EXCHANGE);
              assertThat(readAll(run)).hasSize(3);
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void rebuildOfARunningNodeMayTellOfWhatWasPrunedLongAgo() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node mill = script.start();
              Node shop = script.start();
              script.importHistory(140, shop);
              script.publish(mill, 3);
              script.restart(shop);
              script.pass(Script.EXCHANGE);

              script.lifetime.world.messaging.indexOf(shop).onIndexLost();
              script.pass(Duration.ZERO);
              damageEntries(shop);
              assertThatExceptionOfType(ApiException.class)
                  .isThrownBy(() -> readAll(shop.running().orElseThrow()));
              script.pass(Script.EXCHANGE);
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static void damageEntries(Node node) {
    try (Connection on = Database.connect(node.disk.folder.resolve(FileNames.TOPICS), false)) {
      Sql.execute(on, "UPDATE entries SET received_at = received_at + 1");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<Delivered> readAll(NodeRun run) {
    var log = new DeliveryReader(run.backend, ApiCallObserver.NOBODY);
    var stored = new StoredSubscribers(run.backend, log, run.topics, (_, _) -> {}, List::of);
    var subscriptions =
        new Subscriptions(run.backend, log, stored, new LiveSubscribers(run.backend));
    var query =
        new MessageQuery(
            MessageSelection.parse("*"),
            new StartPoint.After(0, ""),
            Optional.empty(),
            Optional.empty());
    var reader = new MessageReader(run.backend, log, run.topics, run::wallTime);
    try (Feed feed = subscriptions.read(ShareOwner.EMBEDDED, reader, query).feed()) {
      return feed.next(Duration.ofNanos(1));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
