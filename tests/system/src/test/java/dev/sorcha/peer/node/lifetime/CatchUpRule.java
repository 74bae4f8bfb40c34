package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.List;

/**
 * For each rule of catching up (design/adr/0057), a life that depends on it, a bug that breaks it,
 * and the promise that must then be found broken. Backlogs are longer than a round compares.
 */
enum CatchUpRule {
  CURSOR_SURVIVES_A_ROLLBACK(1, PlantedBug.CURSOR_IGNORES_THE_RUN, Promise.REACHES_EVERYONE) {
    @Override
    void play(Script script) {
      Node hub = script.start();
      Node sender = script.start();
      Node reader = script.start();
      script.takeSnapshot(hub);
      script.submit(sender, 50);
      script.pass(Duration.ofSeconds(20));
      script.cutOff(reader);
      script.cutOff(sender);
      script.rollBack(hub);
      script.submit(hub, 50);
      script.reconnect(sender);
      script.reconnect(reader);
    }
  },
  AGREEMENT_MOVES_A_CURSOR_ONLY_OVER_WHAT_IT_COVERED(
      1, PlantedBug.AGREEMENT_COVERS_EVERYTHING, Promise.CURSOR_IS_TRUE) {
    @Override
    void play(Script script) {
      Node hub = script.start();
      Node sender = script.start();
      Node reader = script.start();
      script.cutOff(sender);
      List<Tracked> file = script.submit(sender, 10);
      script.importOld(hub, sender, file);
      script.pass(Duration.ofMinutes(1));
      script.expectInOrder(reader, file);
      script.submit(hub, 1);
      script.pass(Duration.ofMinutes(1));
      script.reconnect(sender);
    }
  },
  READER_GOES_OLDEST_FIRST(1, PlantedBug.NEWEST_FIRST, Promise.BACKLOG_ARRIVES_IN_ORDER) {
    @Override
    void play(Script script) {
      branchMisses(script, 100, Script.EVICTION);
    }
  },
  MEMBER_HOLDS_RETENTION_BACK(1, PlantedBug.MEMBERS_HOLD_NOTHING, Promise.GAPS_HAVE_A_CAUSE) {
    @Override
    void play(Script script) {
      branchMisses(script, 50, Duration.ofMinutes(30));
    }
  },
  CURSOR_SHOWS_WHAT_A_MEMBER_LACKS(2, PlantedBug.CURSOR_RUNS_AHEAD, Promise.CURSOR_IS_TRUE) {
    @Override
    void play(Script script) {
      hubAndBranchMiss(script, 100);
    }
  },
  PRUNED_TRANSACTION_IS_A_GAP(1, PlantedBug.PRUNED_IDS_ARE_LEFT_OUT, Promise.REACHES_EVERYONE) {
    @Override
    void play(Script script) {
      script.start();
      Node sender = script.start();
      Node reader = script.start();
      script.cutOff(reader);
      script.submit(sender, 200);
      script.pass(Script.EVICTION);
      script.reconnect(reader);
    }
  },
  GAP_IS_PASSED_ON(2, PlantedBug.LOSSES_ARE_NOT_PASSED_ON, Promise.REACHES_EVERYONE) {
    @Override
    void play(Script script) {
      hubAndBranchMiss(script, 200);
    }
  },
  NO_READ_STARTS_BEFORE_THE_READERS_MEMORY(
      2, PlantedBug.READS_BEYOND_ITS_MEMORY, Promise.OLD_IS_NEVER_NEW) {
    @Override
    void play(Script script) {
      Node hub = script.start();
      Node archive = script.startArchive();
      Node branch = script.startBehind(hub);
      script.submit(hub, 400);
      script.changeHub(branch, archive);
      script.pass(Script.EVICTION);
    }

    // A member would take over its hub's cursor, and so never read the archive's beginning.
    @Override
    boolean isPrivate() {
      return false;
    }
  },
  NEW_NODE_STARTS_WITHIN_ITS_RETENTION(
      1, PlantedBug.NEW_NODE_STARTS_AT_THE_END, Promise.BACKLOG_ARRIVES_IN_ORDER) {
    @Override
    void play(Script script) {
      script.start();
      List<Tracked> earlier = script.submit(script.start(), 100);
      script.pass(Duration.ofMinutes(1));
      script.expectInOrder(script.start(), earlier);
    }
  };

  final PlantedBug bug;
  final Promise broken;
  private final int hubs;

  CatchUpRule(int hubs, PlantedBug bug, Promise broken) {
    this.hubs = hubs;
    this.bug = bug;
    this.broken = broken;
  }

  abstract void play(Script script);

  boolean isPrivate() {
    return true;
  }

  Transcript run(PlantedBug planted) {
    return Script.run(Scenario.small(isPrivate(), hubs), planted, this::play);
  }

  private static void branchMisses(Script script, int count, Duration time) {
    script.start();
    Node sender = script.start();
    Node reader = script.start();
    script.cutOff(reader);
    List<Tracked> backlog = script.submit(sender, count);
    // The applications read after each pause, and would hold retention back until then.
    script.pass(Duration.ofSeconds(1));
    script.pass(time);
    script.reconnect(reader);
    script.expectInOrder(reader, backlog);
  }

  /** The branch stays linked to its hub, which fetches the backlog without announcing it. */
  private static void hubAndBranchMiss(Script script, int count) {
    Node near = script.start();
    Node far = script.start();
    Node reader = script.startBehind(near);
    Node sender = script.startBehind(far);
    script.cutOff(near, reader);
    script.submit(sender, count);
    script.pass(Script.EVICTION);
    script.reconnect(near, reader);
  }
}
