package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.function.Consumer;

/** A guarantee of topics, with a life that needs it and a bug that breaks it. */
enum TopicRule {
  T1_PUBLISH(
      Messaging.Bug.ACCEPTS_WITHOUT_STORING, Promise.PUBLISHED_IS_DELIVERED, TopicRule::rebuild),
  T2_ORIGIN(Messaging.Bug.NAMES_THE_WRONG_ORIGIN, Promise.ORIGIN_IS_TRUE, TopicRule::rebuild),
  T3_ORDER(Messaging.Bug.FORGETS_THE_ORDER, Promise.ORDER_IS_KEPT, TopicRule::arriveBackwards),
  T4_RETRY(Messaging.Bug.FORGETS_REQUEST_IDS, Promise.RETRY_MAKES_NO_SECOND, TopicRule::retry),
  NO_GAP_WITHOUT_A_LOSS(
      Messaging.Bug.DISCARDS_AS_PRUNED, Promise.GAPS_HAVE_A_CAUSE, TopicRule::stayHealthy),
  UNREAD_MESSAGES_DO_NOT_EXPIRE(
      Messaging.Bug.SUBSCRIBERS_HOLD_NOTHING, Promise.GAPS_HAVE_A_CAUSE, TopicRule::readLate);

  final Messaging.Bug bug;
  final Promise broken;

  @SuppressWarnings("ImmutableEnumChecker") // The steps have no state.
  private final Consumer<Script> steps;

  TopicRule(Messaging.Bug bug, Promise broken, Consumer<Script> steps) {
    this.bug = bug;
    this.broken = broken;
    this.steps = steps;
  }

  Transcript run(Messaging.Bug planted) {
    return Script.runWithTopics(Scenario.small(true, 0), planted, steps);
  }

  private static void stayHealthy(Script script) {
    Node mill = script.start();
    script.start();
    script.publish(mill, 15);
  }

  private static void readLate(Script script) {
    World world = script.lifetime.world;
    Node mill = script.start();
    script.start();
    world.messaging.publish(mill.running().orElseThrow(), "stock");
    world.simulation.run(Script.EXCHANGE);
    world.applications.forEach(Application::read);
    world.simulation.skip(Duration.ofDays(1));
    script.pass(Script.EVICTION);
  }

  private static void rebuild(Script script) {
    Node mill = script.start();
    Node shop = script.start();
    script.publish(mill, 10);
    script.restartWithoutIndex(shop);
    script.restartWithoutIndex(mill);
    script.publish(mill, 10);
  }

  private static void arriveBackwards(Script script) {
    Node mill = script.start();
    Node shop = script.start();
    script.cutOff(shop);
    script.publish(mill, 5);
    script.restart(mill);
    script.publish(mill, 5);
    script.importOld(shop, mill, script.envelopes().reversed());
    script.pass(Duration.ofSeconds(5));
    script.reconnect(shop);
  }

  private static void retry(Script script) {
    Node mill = script.start();
    script.start();
    script.publish(mill, 3);
    script.restart(mill);
    script.repeatRequest(mill);
    script.restartWithoutIndex(mill);
    script.repeatRequest(mill);
    // These make the node prune the envelope.
    script.submit(mill, 200);
    script.restartWithoutIndex(mill);
    script.repeatRequest(mill);
  }
}
