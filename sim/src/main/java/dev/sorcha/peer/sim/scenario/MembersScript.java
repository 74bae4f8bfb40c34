package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.sim.hostile.Outcast;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Graph;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The authority of a private network removes members, some of them while a partition separates two
 * halves. Every second removed member ignores that, and connects again. Half of them have changed
 * their key, and are removed under the first one. A second authority admits members in the other
 * half. Then the authority's node is offline, so that some certificates expire.
 *
 * <p>Promises: 10 s after its removal, a member has no link to a node that the authority reaches.
 * After a partition it has none 1 s after the first link between both halves. The others lose no
 * transaction, and end with the statements of both authorities.
 *
 * @param nodes 20 to 5,000
 * @param removals number of removed members, at most a third of the nodes
 * @param partition length of the partition
 * @param lifetime of certificates; the authority is offline for half of it
 */
public record MembersScript(
    @ScriptOption(value = "200", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "20", says = "Members to remove") int removals,
    @ScriptOption(value = "60s", says = "Length of the partition") Duration partition,
    @ScriptOption(value = "4m", says = "Lifetime of certificates") Duration lifetime)
    implements Script {

  private static final int BOOTSTRAPS = 3;
  private static final Duration SETTLED = Duration.ofSeconds(40);

  /** Time in which the authority removes half of the members. */
  private static final Duration REMOVING = Duration.ofSeconds(10);

  private static final Duration CUT_AT = SETTLED.plus(REMOVING).plusSeconds(11);
  private static final Duration MAX = Duration.ofSeconds(10);
  private static final Duration MAX_AFTER_CUT = Duration.ofSeconds(1);
  private static final Duration LOOK = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  public MembersScript {
    Ranges.within("nodes", nodes, 20, 5_000);
    Ranges.within("removals", removals, 2, nodes / 3);
    Ranges.within("partition", partition, Duration.ofSeconds(25), Duration.ofHours(24));
    // Nobody can renew in the other half: its certificates must outlast the partition.
    Ranges.within("lifetime", lifetime, partition.multipliedBy(3), Duration.ofDays(30));
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Crowd crowd = new Crowd(seed, sabotage).honest(nodes - removals);
    for (int i = 0; i < removals; i++) {
      if (i % 2 == 0) {
        crowd.passing(1);
      } else {
        crowd.hostile(1, Outcast.maker());
      }
    }
    Cast cast = crowd.cast(command(), Duration.ofMinutes(15));
    return new Run(new Stage("members", cast, BOOTSTRAPS, sabotage, progress)).play();
  }

  /** A key that no node runs with. */
  private static PeerId unusedKey(int number) {
    return new PeerId("%016x%048x".formatted(number + 1L, 0));
  }

  /** A text that is as long as a signed statement. */
  private static String text(String subject) {
    return "%-400s".formatted(subject);
  }

  private final class Run {

    private final Stage stage;
    private final Network network;
    private final List<SimNode> stay;
    private final SimNode authority;
    private final boolean[] east;
    private final Renewals renewals;

    /** Removed members, with the virtual time from which a link is a broken promise. */
    private final Map<SimNode, Long> forbiddenFrom = new LinkedHashMap<>();

    /** What the authority has signed, and reads from its disk after a start. */
    private final List<Statement> signed = new ArrayList<>();

    private int admissions;

    /** When each removal reached the last node so far, since it was made or the halves met. */
    private final Map<PeerId, Double> enforcedMs = new LinkedHashMap<>();

    private final Map<PeerId, Long> since = new LinkedHashMap<>();
    private final boolean[] gone = new boolean[nodes];
    private final boolean[] informed = new boolean[nodes];
    private final long[] linkedSince = new long[nodes];
    private boolean cut;
    private boolean meeting;

    Run(Stage stage) {
      this.stage = stage;
      this.network = stage.network();
      this.stay = network.nodes().subList(0, nodes - removals);
      this.authority = stage.node(0);
      this.east = network.geometry().halves();
      this.renewals = new Renewals(stage, lifetime, this::canRenew);
      stay.forEach(node -> informed[node.index()] = true);
      Arrays.fill(linkedSince, Long.MAX_VALUE);
    }

    private boolean canRenew(SimNode node) {
      return authority.isUp() && !gone[node.index()] && !(cut && isFar(node));
    }

    private boolean isFar(SimNode node) {
      return east[node.index()] != east[authority.index()];
    }

    ScriptReport play() {
      Duration healed = CUT_AT.plus(partition);
      Duration offline = healed.plusSeconds(10);
      Duration online = offline.plus(lifetime.dividedBy(2));
      Duration end = online.plus(TIMEOUT);
      network.trace().listen(this::onEvent);
      renewals.begin();
      stage.join(network.nodes(), Duration.ZERO, Duration.ofSeconds(10));
      stage.every(Duration.ofSeconds(2), SETTLED, online, () -> stage.submit(stay));
      stage.every(LOOK, SETTLED, end, this::look);
      stage.every(Duration.ofSeconds(1), SETTLED, end, renewals::look);
      remove(SETTLED, 0, removals / 2);
      stage.at(CUT_AT, () -> setCut(true));
      remove(CUT_AT.plusSeconds(1), removals / 2, removals);
      stage.at(CUT_AT.plusSeconds(2), this::admitInFarHalf);
      stage.at(healed.minusMillis(1), () -> report("ms until all nodes enforce a removal"));
      stage.at(healed, () -> setCut(false));
      stage.at(offline, () -> report("ms until all do after the halves have met"));
      stage.at(offline, () -> stage.vanish(authority));
      stage.at(online, this::returns);
      stage.runUntil(online, end);
      stage.wantDelivered(end);
      stage.figure(
          "members whose certificate has expired",
          renewals.expired().stream().filter(stay::contains).count());
      stage.figure("transactions that removed members got later", leaked(offline, end));
      stage.at(Duration.ofNanos(network.agenda().nowNanos() + 1), this::wantForgotten);
      stage.at(Duration.ofNanos(network.agenda().nowNanos() + 1), this::wantAllAdmissions);
      stage.runUntil(Duration.ofNanos(network.agenda().nowNanos()).plusSeconds(1), end);
      return stage.report();
    }

    /** Removes the members with these numbers, one after the other. */
    private void remove(Duration from, int first, int last) {
      Duration pause = REMOVING.dividedBy(last - first);
      for (int i = first; i < last; i++) {
        SimNode node = stage.node(nodes - removals + i);
        boolean changedKey = i % 4 >= 2;
        stage.at(from.plus(pause.multipliedBy(i - first)), () -> remove(node, changedKey));
      }
    }

    private void remove(SimNode node, boolean changedKey) {
      PeerId member = changedKey ? unusedKey(node.index()) : node.id();
      sign(admission(node.id(), member));
      gone[node.index()] = true;
      since.put(node.id(), network.agenda().nowNanos());
      forbiddenFrom.put(node, network.agenda().nowNanos() + MAX.toNanos());
      sign(Statement.of(new Removal(member, "member", "left", now(), text("removal " + member))));
    }

    private void sign(Statement statement) {
      signed.add(statement);
      authority.receive(new Input.StatementsKnown(List.of(statement)));
    }

    private void admitInFarHalf() {
      PeerId key = unusedKey(nodes);
      stay.stream()
          .filter(this::isFar)
          .findFirst()
          .ifPresent(node -> node.receive(new Input.StatementsKnown(List.of(admission(key, key)))));
    }

    private Statement admission(PeerId key, PeerId member) {
      Claim claim =
          new Claim.Admission(
              key, member, "member", false, now(), "", "", Optional.empty(), now().plus(lifetime));
      return new Statement(++admissions, claim, text(claim.subject()));
    }

    private Instant now() {
      return Instant.EPOCH.plusNanos(network.agenda().nowNanos());
    }

    private void setCut(boolean now) {
      cut = now;
      stay.forEach(node -> informed[node.index()] = !cut || !isFar(node));
      if (cut) {
        network.cut();
      } else {
        meeting = true;
        forbiddenFrom.replaceAll((node, from) -> Long.MAX_VALUE);
        network.heal();
      }
    }

    /** The authority's node starts again, and reads its statements from its disk. */
    private void returns() {
      stage.start(authority);
      authority.receive(new Input.StatementsKnown(signed));
    }

    private void onEvent(NodeEvent event, int node) {
      renewals.onEvent(event, stage.node(node));
      if (event instanceof NodeEvent.MemberRemoved(var removal, var self)
          && informed[node]
          && since.containsKey(removal.peer())) {
        PeerId peer = removal.peer();
        enforcedMs.put(peer, (network.agenda().nowNanos() - since.getOrDefault(peer, 0L)) / 1e6);
      }
    }

    private void look() {
      long now = network.agenda().nowNanos();
      if (meeting && Graph.across(network, east) > 0) {
        meeting = false;
        stage.figure("ms until the halves have met", stage.msSince(CUT_AT.plus(partition)));
        since.replaceAll((peer, at) -> now);
        forbiddenFrom.replaceAll((node, from) -> now + MAX_AFTER_CUT.toNanos());
      }
      int[] links = Graph.between(network, gone, reached(now));
      forbiddenFrom.forEach((node, from) -> {
        if (links[node.index()] > 0 && now >= from) {
          throw stage.broken("removed member " + node.index() + " has a link");
        }
      });
    }

    /**
     * The nodes that have had a link to another informed one for as long as a removal may take. A
     * partition may leave a node with a removed member as its only peer, and nobody to tell it.
     */
    private boolean[] reached(long now) {
      boolean[] linked = Graph.within(network, informed);
      boolean[] reached = new boolean[nodes];
      for (int i = 0; i < nodes; i++) {
        linkedSince[i] = linked[i] ? Math.min(linkedSince[i], now) : Long.MAX_VALUE;
        reached[i] = linked[i] && now - linkedSince[i] >= MAX_AFTER_CUT.toNanos();
      }
      return reached;
    }

    private void report(String figure) {
      double[] all = enforcedMs.values().stream().mapToDouble(ms -> ms).sorted().toArray();
      stage.figure(figure + ", median", Math.round(all[all.length / 2]));
      stage.figure(figure + ", most", Math.round(all[all.length - 1]));
      enforcedMs.clear();
    }

    private int leaked(Duration from, Duration until) {
      int leaked =
          network
              .ledger()
              .latenciesNanos(List.copyOf(forbiddenFrom.keySet()), from.toNanos(), until.toNanos())
              .length;
      if (leaked > 0) {
        throw stage.broken("removed members got " + leaked + " transactions");
      }
      return leaked;
    }

    /** Every member with a link holds the admissions of both authorities. */
    private void wantAllAdmissions() {
      boolean[] linked = Graph.within(network, informed);
      stage.ask(
          stay.stream().filter(node -> linked[node.index()]).toList(),
          answer -> {
            for (Usage usage : answer.status().usages()) {
              if (usage.resource() == Usage.Resource.STATEMENTS && usage.used() != admissions) {
                throw stage.broken(
                    "node %d holds %d of %d admissions"
                        .formatted(answer.node().index(), usage.used(), admissions));
              }
            }
          });
    }

    /** No node may list a removed member among its peers. */
    private void wantForgotten() {
      stage.ask(
          stay,
          answer ->
              answer.status().peers().stream()
                  .filter(row -> since.containsKey(row.info().id()))
                  .findFirst()
                  .ifPresent(row -> {
                    throw stage.broken(
                        "node " + answer.node().index() + " lists a removed member: " + row);
                  }));
    }
  }
}
