package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.List;

/**
 * Sends new transactions and messages through a settled network, whatever the life has tolerated
 * before. This finds transactions that circulate, and alarms that never end.
 */
final class FreshBatch {
  private static final Duration SPREAD_TIME = Duration.ofSeconds(15);

  private final World world;
  private final Lifetime lifetime;

  FreshBatch(Lifetime lifetime) {
    this.world = lifetime.world;
    this.lifetime = lifetime;
  }

  void check() {
    world.transcript.note("a fresh batch begins");
    long began = world.simulation.nanos();
    List<Tracked> batch =
        world.runningFullMembers().stream().map(lifetime.workload::submitTo).toList();
    world.running().forEach(run -> world.messaging.publish(run, "stock"));
    world.simulation.run(SPREAD_TIME);
    lifetime.letApplicationsCatchUp();
    world.messaging.audit();
    for (Application application : world.applications) {
      batch.stream()
          .filter(it -> it.acceptedAt >= 0 && isReachable(application.node, it))
          .filter(it -> !application.has(it))
          .forEach(it -> violated(application + " does not get " + it));
    }
    for (Node node : world.nodes) {
      node.history.standing().stream()
          .filter(it -> it.isRepeat && it.storedAt > began)
          .forEach(it -> violated(node + " still repeats " + it.tracked));
      if (world.gapCauses.hasWarnedSince(node, began)) {
        violated(node + " warns of a gap again");
      }
    }
  }

  private boolean isReachable(Node node, Tracked tracked) {
    return node.isOwed(tracked)
        && (node.history.hasStanding(tracked)
            || world
                .lossCauses
                .of(node, tracked)
                .filter(Cause.NO_LINK_TO_A_HOLDER::equals)
                .isEmpty());
  }

  private void violated(String claim) {
    world.transcript.violated(Promise.NETWORK_RECOVERS, "%s", claim);
  }
}
