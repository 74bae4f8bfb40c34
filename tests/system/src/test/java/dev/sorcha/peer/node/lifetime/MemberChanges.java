package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.Issuer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.time.Duration;

/**
 * The routine changes of membership in a drawn life, amid its traffic and faults. The first node
 * stays the authority unless it is lost. {@link MemberEvents} has the thefts, take-overs and
 * expiring certificates.
 */
final class MemberChanges {

  private static final int TICKS_PER_CHANGE = 25;
  private static final int TICKS_PER_MAINTENANCE = 10;

  private final World world;
  private final Members members;
  private final Operators operators;
  private Member authority;
  private boolean isNextAHub;
  private int ticks;

  /** Founds the network, and starts the scenario's nodes. */
  MemberChanges(Lifetime lifetime) {
    this.world = lifetime.world;
    try {
      this.members = new Members(lifetime, () -> isNextAHub ? world.addHub() : world.addDrawn());
      this.operators = new Operators(members);
      this.authority = members.machines.getFirst();
      while (world.nodes.size() < world.scenario.nodes()) {
        admit();
      }
    } catch (IOException | GeneralSecurityException | Issuer.RefusedException e) {
      throw new IllegalStateException("cannot found the network", e);
    }
  }

  /** One step of a drawn life. */
  void tick() {
    if (++ticks % TICKS_PER_MAINTENANCE == 0) {
      maintain();
    }
    if (world.random.nextInt(TICKS_PER_CHANGE) > 0 || !authority.host.isHealthy()) {
      return;
    }
    Member member = world.pick(world.nodes).member.orElseThrow();
    try {
      switch (world.random.nextInt(3)) {
        case 0 -> join();
        case 1 -> changeKey(member);
        default -> remove(world.nodes.getLast().member.orElseThrow());
      }
    } catch (IOException | Issuer.RefusedException e) {
      world.transcript.note("the change of membership fails: %s", e);
    }
  }

  /** Lets the members do their periodic work, which may complete a change of key. */
  void maintain() {
    for (Member member : members.running()) {
      try {
        if (member.host.isHealthy()) {
          member.node().tick();
          if (member.node().mustRestart) {
            restartWithNewKey(member);
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Checks that linked members hold the same statements. */
  void audit() {
    try {
      new MemberPromises(members, members.ledger, operators).checkLinks();
    } catch (AssertionError e) {
      world.transcript.violated(Promise.MEMBERS_AGREE, "%s", e);
    }
  }

  /** Sets up another hub, and returns whether that was possible yet. */
  boolean admitHub() {
    isNextAHub = true;
    boolean isDone = atTheAuthority(this::admit);
    isNextAHub = false;
    return isDone;
  }

  /** Removes a lost hub as the runbook says, and returns whether that was possible yet. */
  boolean removeLost(Node hub) {
    return atTheAuthority(() -> {
      operators.remove(authority, hub.firstId().hex());
      // With an earlier list, and no member to correct it, the operator would have to start again.
      members.faults.discardBackup(authority.host);
      world.transcript.note("%s is removed", hub);
      world.transcript.reached(Situation.LOST_HUB_REMOVED);
    });
  }

  /** Sets the rights of a leaf, and returns whether that was possible. */
  boolean changeRights(Node leaf, LeafRights rights) {
    return world.nodes.contains(authority.host)
        && atTheAuthority(() ->
            authority
                .node()
                .member
                .issuer()
                .changeRights(leaf.firstId().hex(), RightsEdit.to(rights)));
  }

  private interface Command {
    void run() throws IOException, Issuer.RefusedException;
  }

  /** Runs a command if the authority is well. If that is lost, another hub first takes over. */
  private boolean atTheAuthority(Command command) {
    Node host = world.nodes.contains(authority.host) ? authority.host : world.hubs().getFirst();
    if (!host.isHealthy() || host.side != 0) {
      return false;
    }
    try {
      if (host != authority.host) {
        operators.takeOver(host.member.orElseThrow());
        authority = host.member.orElseThrow();
        members.faults.discardBackup(host);
        world.transcript.note("%s takes over", host);
      }
      command.run();
      return true;
    } catch (IOException | Issuer.RefusedException e) {
      world.transcript.note("the change of membership fails: %s", e);
      return false;
    }
  }

  /** {@link BadDays} needs a leaf, and decides by itself which hub goes. */
  private boolean isNeededForBadDays(Node node) {
    return world.scenario.has(Mode.LEAVES)
        && (node.isDialable || world.nodes.stream().noneMatch(it -> it.isLeaf && it != node));
  }

  private Member admit() throws IOException, Issuer.RefusedException {
    String name = "site" + members.machines.size();
    Invitation invitation =
        world.isNextALeaf() && !isNextAHub
            ? operators.inviteLeaf(authority, name)
            : operators.invite(authority, name, 1);
    world.transcript.note("%s issues the invitation %s", authority, invitation.secret());
    return operators.join(invitation);
  }

  private void join() throws IOException, Issuer.RefusedException {
    // A new machine is set up on the authority's side, and a partition ends only for those it cut
    // off.
    if (world.hasRoomForANewcomer() && authority.host.side == 0) {
      world.transcript.note("%s has joined", admit());
      world.transcript.reached(Situation.MEMBER_JOINED);
    }
  }

  private void changeKey(Member member) throws IOException, Issuer.RefusedException {
    if (member.host.isHealthy() && Members.reach(member, authority)) {
      world.transcript.note("%s asks for a new key", member);
      member.node().member.changeKey();
      restartWithNewKey(member);
    }
  }

  private void restartWithNewKey(Member member) {
    // The key in an earlier backup no longer admits the node.
    members.faults.discardBackup(member.host);
    member.host.running().orElseThrow().stop();
    world.start(member.host);
    world.transcript.reached(Situation.MEMBER_CHANGED_ITS_KEY);
  }

  /** Removes a member that is no hub, and switches its machine off a little later. */
  private void remove(Member member) throws IOException, Issuer.RefusedException {
    if (!world.scenario.has(Mode.MILD)
        && world.nodes.size() > 2
        && member.host.isHealthy()
        && !isNeededForBadDays(member.host)) {
      operators.remove(authority, member.host.id.hex());
      world.transcript.note("%s is removed", member);
      member.host.disturbedAt = world.simulation.nanos();
      member.host.running().ifPresent(NodeRun::keepPower);
      world.simulation.run(Duration.ofSeconds(1));
      members.stop(member);
      world.remove(member.host);
      world.transcript.reached(Situation.MEMBER_REMOVED);
    }
  }
}
