package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The members of a life in which the private network has real certificates and statements. */
final class Members implements InstantSource {

  static final String NETWORK = "acme";

  private static final Duration TICK = Duration.ofMillis(500);

  /** Longer than the pauses between dials in {@link Scenario}. */
  private static final Duration DIAL_TIME = Duration.ofSeconds(10);

  final World world;
  final Faults faults;
  final List<Member> machines = new ArrayList<>();
  final MemberLedger ledger = new MemberLedger();

  /** The secret of an invitation decides its statement's bucket, and so which frames are sent. */
  final SecureRandom secrets;

  /** Whether the responses to renewals and changes of key are lost. */
  boolean losesResponses;

  private final Lifetime lifetime;
  private final Supplier<Node> newHost;
  private final KeyPairGenerator keys;

  Members(Lifetime lifetime, Supplier<Node> newHost) throws GeneralSecurityException {
    this.newHost = newHost;
    this.lifetime = lifetime;
    this.world = lifetime.world;
    this.faults = lifetime.faults;
    // Keys follow from the seed, because IDs decide ties between two authorities or two links.
    long seed = world.random.nextLong() | 1;
    this.keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(new ECGenParameterSpec("secp256r1"), seeded(seed));
    this.secrets = seeded(-seed);
  }

  private static SecureRandom seeded(long seed) throws GeneralSecurityException {
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(seed);
    return random;
  }

  @Override
  public Instant instant() {
    return Simulation.EPOCH.plusNanos(world.simulation.nanos());
  }

  /** Lets time pass while all machines are suspended. */
  void pass(Duration time) {
    world.simulation.skip(time);
    world.nodes.forEach(node -> node.disturbedAt = world.simulation.nanos());
  }

  void note(String line) {
    world.transcript.note("%s", line);
  }

  KeyPair newKey() {
    return keys.generateKeyPair();
  }

  /** Adds a machine with an empty data folder. */
  Member add(PeerId member) throws IOException {
    Node host = newHost.get();
    Files.createDirectories(host.disk.folder);
    Member added = new Member(this, host, member);
    host.member = Optional.of(added);
    machines.add(added);
    return added;
  }

  void connectApplications(Member machine) {
    lifetime.connectApplications(machine.host);
  }

  static boolean reach(Member one, Member other) {
    return one.isRunning() && other.isRunning() && one.host.hasRouteTo(other.host);
  }

  List<Member> running() {
    return machines.stream().filter(Member::isRunning).toList();
  }

  /** The members to which a node has had a working link for at least a second. */
  List<Member> peersOf(Member machine) {
    return running().stream()
        .filter(other -> world.network.areLinked(machine.host, other.host, Duration.ofSeconds(1)))
        .toList();
  }

  void start(Member machine) {
    // A node refuses to start on a failing disk.
    faults.recoverAll();
    machine.isStopped = false;
    if (!machine.isRunning()) {
      world.start(machine.host);
    }
  }

  void stop(Member machine) {
    machine.isStopped = true;
    machine.host.running().ifPresent(NodeRun::stop);
  }

  /** Restarts a node, and checks that its files hold everything that it knew. */
  void restart(Member machine) {
    List<Statement> known = machine.node().statements.all();
    stop(machine);
    start(machine);
    if (!machine.node().statements.all().containsAll(known)) {
      throw new AssertionError(machine + " has lost statements in a restart");
    }
  }

  /**
   * Lets a few minutes pass, in which faults end, and the nodes do their periodic work and dial
   * each other.
   */
  void settle() throws IOException {
    run(Duration.ofSeconds(1));
    pass(Duration.ofMinutes(2));
    tick();
    faults.recoverAll();
    run(DIAL_TIME);
    tick();
    run(Duration.ofSeconds(2));
  }

  void run(Duration time) {
    for (long left = time.dividedBy(TICK); left > 0; left--) {
      world.simulation.run(TICK);
      faults.recover();
    }
    world.applications.forEach(Application::readSometimes);
  }

  private void tick() throws IOException {
    for (Member machine : running()) {
      if (machine.isRunning()) {
        machine.node().tick();
        world.simulation.run(Duration.ofMillis(50));
      }
      if (machine.isRunning() && machine.node().mustRestart) {
        restart(machine);
      }
    }
  }

  /**
   * Switches off every machine that need not be a member, and checks the transactions of the
   * others.
   */
  void auditTransactions() {
    boolean isAPeerLost =
        machines.stream()
            .filter(ledger::mustBeMember)
            .flatMap(it -> peersOf(it).stream())
            .anyMatch(it -> !ledger.mustBeMember(it));
    for (Member machine : machines) {
      if (!ledger.mustBeMember(machine)) {
        stop(machine);
        world.remove(machine.host);
      }
    }
    if (isAPeerLost) {
      // Custody waits for a peer that is down until it is evicted.
      world.simulation.run(Script.EVICTION);
    }
    lifetime.settleAndAudit();
  }
}
