package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Draws what happens to a network. Operators act on whichever node they reach, wisely or not. */
final class MemberEvents {

  /** The kinds of event, each with its weight in the draw. */
  enum Event {
    INVITE(2),
    JOIN(4),
    CHANGE_KEY(5),
    REMOVE(5),
    BACK_UP(2),
    RESTORE(3),
    TAKE_OVER(3),
    DESTROY(2),
    PARTITION(3),
    HEAL(2),
    STOP(2),
    START(2),
    MONTHS(2),
    DOWNTIME(1);

    private final int weight;

    Event(int weight) {
      this.weight = weight;
    }
  }

  /** The drawn event makes no sense in the present state, and nothing has happened. */
  private static final class ImpossibleException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static final int EVENTS = 14;
  private static final int MAX_MACHINES = 8;

  private static final List<Fault> STORAGE_FAULTS =
      List.of(
          Fault.KILL,
          Fault.POWER_CUT,
          Fault.POWER_CUT_IN_FSYNC,
          Fault.LOW_DISK,
          Fault.IO_ERROR,
          Fault.DATABASE_DAMAGED);

  final Members members;
  final Operators operators;
  final MemberPromises promises;
  private final MemberLedger ledger;
  final Workload workload;
  private final RandomGenerator random;
  private final List<Invitation> invitations = new ArrayList<>();

  MemberEvents(Lifetime lifetime) throws IOException, GeneralSecurityException {
    this.members = new Members(lifetime, () -> lifetime.world.add(false, 1));
    this.workload = lifetime.workload;
    this.random = lifetime.world.random;
    this.ledger = members.ledger;
    this.operators = new Operators(members);
    this.promises = new MemberPromises(members, ledger, operators);
  }

  /** Lets three members join the founder, which is backed up after the first. */
  void found() throws IOException, RefusedException {
    Member founder = members.machines.getFirst();
    Invitation first = operators.invite(founder, "site", 5);
    invitations.add(first);
    operators.join(first);
    members.run(Duration.ofSeconds(1));
    operators.backUp(founder);
    operators.join(first);
    operators.join(first);
    members.settle();
  }

  /** Draws the events. Transactions and storage faults come just before each of them. */
  void drawAll() throws IOException {
    for (int done = 0; done < EVENTS; ) {
      Event event = draw();
      try {
        members.note(happen(event));

      } catch (ImpossibleException skipped) {
        continue;
      } catch (RefusedException refused) {
        members.note("(" + event + " fails: " + refused.getMessage() + ")");
      }
      done++;
      // Otherwise the next event overtakes the frames of this one.
      if (random.nextInt(5) > 0) {
        members.settle();
        promises.checkLinks();
      }
      workload.submit(3);
      members.world.simulation.run(Duration.ofMillis(random.nextInt(30)));
      if (random.nextBoolean()) {
        members.faults.inject(any(STORAGE_FAULTS));
      }
    }
  }

  private Event draw() {
    List<Event> lots = new ArrayList<>();
    for (Event event : Event.values()) {
      for (int i = 0; i < event.weight; i++) {
        lots.add(event);
      }
    }
    return lots.get(random.nextInt(lots.size()));
  }

  private <T> T any(List<T> all) {
    if (all.isEmpty()) {
      throw new ImpossibleException();
    }
    return all.get(random.nextInt(all.size()));
  }

  private Member anyMachine(Predicate<Member> condition) {
    return any(members.machines.stream().filter(condition).toList());
  }

  /** A node that takes itself for the authority. During a partition there may be several. */
  private Member anyAuthority() {
    return anyMachine(one ->
        one.isRunning()
            && one.node().member.status().issues()
            && Files.exists(one.dataDir().resolve("network/ca.key")));
  }

  private String happen(Event event) throws IOException, RefusedException {
    return switch (event) {
      case INVITE -> {
        Member at = anyAuthority();
        String name = any(List.of("lab", "office", "site"));
        int uses = 1 + random.nextInt(2);
        invitations.add(operators.invite(at, name, uses));
        yield "%s invites '%s' for %d uses".formatted(at, name, uses);
      }
      case JOIN -> {
        requireRoom();
        Invitation invitation = random.nextBoolean() ? invitations.getLast() : any(invitations);
        yield operators.join(invitation) + " joins at " + invitation.addresses();
      }
      case CHANGE_KEY -> changeKey(anyMachine(Member::isRunning));
      case REMOVE -> remove(anyAuthority());
      case BACK_UP -> {
        Member machine = random.nextBoolean() ? anyAuthority() : anyMachine(Member::isRunning);
        operators.backUp(machine);
        yield machine + " is backed up";
      }
      case RESTORE -> {
        Member machine = anyMachine(one -> one.keyInBackup.isPresent() && isDispensable(one));
        operators.restore(machine);
        yield machine + " is restored";
      }
      case TAKE_OVER -> {
        Member machine = anyMachine(one -> one.isRunning() && !one.hostile);
        operators.takeOver(machine);
        yield machine + " takes over";
      }
      case DESTROY -> {
        Member machine = anyAuthority();
        requireDispensable(machine);
        operators.destroy(machine);
        yield machine + " loses its disk";
      }
      case PARTITION -> {
        members.machines.forEach(one -> members.faults.move(List.of(one.host), random.nextInt(2)));
        yield "a partition cuts off "
            + members.machines.stream().filter(one -> one.host.side > 0).toList();
      }
      case HEAL -> {
        anyMachine(one -> one.host.side > 0);
        members.faults.move(members.world.nodes, 0);
        yield "the partition ends";
      }
      case STOP -> {
        Member machine = anyMachine(Member::isRunning);
        members.stop(machine);
        yield machine + " stops";
      }
      case START -> {
        Member machine = anyMachine(one -> one.isStopped && !one.destroyed);
        members.start(machine);
        yield machine + " starts";
      }
      case MONTHS -> {
        int months = 1 + random.nextInt(4);
        // In steps that are shorter than the time for a renewal.
        for (int i = 0; i < months; i++) {
          members.pass(Duration.ofDays(28));
          members.settle();
        }
        yield months + " months have passed";
      }
      case DOWNTIME -> downtime();
    };
  }

  private String changeKey(Member machine) throws IOException, RefusedException {
    int variant = random.nextInt(4);
    members.note(
        machine + " asks for a new key" + (variant == 0 ? ", but responses are lost" : ""));
    if (variant != 1 || members.machines.size() >= MAX_MACHINES) {
      operators.changeKey(machine, variant == 0);
      return machine + " has a new key";
    }
    Member copy = operators.changeStolenKey(machine);
    members.faults.move(List.of(copy.host), random.nextInt(2));
    return "%s has a new key, and the hostile %s runs with the old one".formatted(machine, copy);
  }

  private String remove(Member at) throws IOException, RefusedException {
    Roster.Member listed =
        any(at.node().member.roster().members().stream().filter(one -> !one.isRemoved()).toList());
    String who = random.nextBoolean() ? listed.name() : any(listed.keys()).hex();
    List<Member> victims =
        members.machines.stream().filter(one -> listed.keys().contains(one.id)).toList();
    for (Member victim : victims) {
      requireDispensable(victim);
    }
    Removal removal = operators.remove(at, who);
    boolean hostile = random.nextBoolean();
    for (Member victim : victims) {
      victim.hostile |= hostile && !Files.exists(victim.dataDir().resolve("network/ca.key"));
    }
    return "%s removes '%s' on %s%s"
        .formatted(at, removal.name(), victims, hostile ? ", which a thief has" : "");
  }

  private String downtime() {
    members.faults.recoverAll();
    List<Member> stopped = members.running();
    stopped.forEach(members::stop);
    // Sometimes even the root certificate has ended.
    int days = random.nextInt(5) == 0 ? 3_700 : 30 + random.nextInt(300);
    members.pass(Duration.ofDays(days));
    for (Member machine : stopped) {
      members.start(machine);
    }
    return "all machines were off for " + days + " days";
  }

  private void requireRoom() {
    if (members.machines.size() >= MAX_MACHINES) {
      throw new ImpossibleException();
    }
  }

  /** At least two members must be left, or there would be nothing to agree on. */
  private boolean isDispensable(Member machine) {
    return members.machines.stream()
            .filter(one -> !one.equals(machine) && ledger.mustBeMember(one))
            .count()
        >= 2;
  }

  private void requireDispensable(Member machine) {
    if (!isDispensable(machine)) {
      throw new ImpossibleException();
    }
  }
}
