package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.subscribers.LiveSubscribers;
import dev.sorcha.peer.api.service.subscribers.Rejections;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("system")
@ExtendWith(QuietNodes.class)
final class RejectionCopyTest {

  @Test
  void messageThatWasPrunedWhileItWaitedIsSetAsideWithItsBytes() {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node mill = script.startWithRetention(4);
              Node shop = script.start();
              Node other = script.start();
              script.connectOnly(shop, other);
              script.publish(mill, 2);
              Tracked second = script.envelopes().getLast();
              script.importOld(shop, mill, List.of(second));
              script.importHistory(140, shop);
              assertThat(shop.holds(second.id())).isFalse();
              script.importOld(shop, mill, script.envelopes().subList(0, 1));
              World world = script.lifetime.world;
              IndexRecord index = world.messaging.indexOf(shop);
              SignedEnvelope envelope = world.messaging.envelopeOf(second.id()).orElseThrow();
              world.simulation.runUntil(() -> index.hasStanding(envelope), Script.EXCHANGE);

              NodeRun run = shop.running().orElseThrow();
              var log = new DeliveryReader(run.backend, ApiCallObserver.NOBODY);
              new Rejections(
                      run.backend,
                      log,
                      new StoredSubscribers(run.backend, log, run.topics, (_, _) -> {}, List::of),
                      new LiveSubscribers(run.backend),
                      new MessageReader(run.backend, log, run.topics, run::wallTime),
                      (_, _) -> {})
                  .add("stock", index.slotOf(envelope).orElseThrow().last, "no such item", false);

              assertThat(log.storedParts(second.id()).map(it -> it.first(it.sizeBytes())))
                  .contains(second.transaction.bytes());
              script.connectAll();
            });

    assertThat(life.broken()).as(life::toString).isEmpty();
  }
}
