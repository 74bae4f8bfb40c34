package dev.sorcha.peer.node.membership;

import dev.sorcha.peer.core.NodeConfig;
import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Protocol;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.node.facts.Admission;
import dev.sorcha.peer.node.keys.PeerIds;
import dev.sorcha.peer.node.network.AuthorityKey;
import dev.sorcha.peer.node.network.LocalMember;
import dev.sorcha.peer.node.network.MemberListener;
import dev.sorcha.peer.node.network.NextKey;
import dev.sorcha.peer.node.network.PrivateNetwork;
import dev.sorcha.peer.node.network.authority.StatementStore;
import dev.sorcha.peer.node.tls.TrustRules;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The membership of a node between a start and a stop: the real files, trust rules, issuer and
 * core, connected as in a real node but without threads and sockets.
 */
final class RunningNode implements MemberListener {

  final Machine machine;
  final PrivateNetwork network;
  final StatementStore statements;
  final LocalMember member;

  /** Whether a change of key is ready, which takes effect at the next start. */
  boolean mustRestart;

  private final World world;
  private final TrustRules rules;
  private final PeerCore core;
  private final PeerId id;
  private X509Certificate certificate;

  RunningNode(World world, Machine machine) throws IOException {
    this.world = world;
    this.machine = machine;
    NextKey.apply(machine.dataDir);
    network = PrivateNetwork.of(machine.dataDir).orElseThrow();
    certificate = network.own().getFirst();
    id = PeerIds.of(certificate);
    statements = network.statements();
    rules =
        TrustRules.of(
            new TrustRules.Sources(
                World.NETWORK,
                World.NETWORK,
                TrustRules.Mode.CA,
                List.of(network.authority()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(statements)),
            world);
    member =
        LocalMember.open(
            new LocalMember.Parts(
                machine.dataDir,
                network,
                statements,
                new AuthorityKey(network, Optional.empty(), ""),
                new Calls(world, this),
                this,
                world));
    statements.shown().subscribe(member::onCertificate);
    PeerInfo self =
        new PeerInfo(
            id,
            machine.address.host(),
            machine.address.port(),
            List.of(Protocol.GRPC_STREAM),
            new Capabilities(true, true, 1 << 20));
    core = new PeerCore(NodeConfig.defaults(self), new SplittableRandom(1));
    step(new Input.Started(StoredState.EMPTY, List.of()));
    statements.subscribe(
        known -> {
          if (!machine.hostile) {
            step(new Input.StatementsKnown(known));
          }
        });
  }

  PeerId id() {
    return id;
  }

  X509Certificate certificate() {
    return certificate;
  }

  boolean hasValidCertificate() {
    return world.instant().isBefore(certificate.getNotAfter().toInstant());
  }

  /** Gives the core an input. Its frames travel when the links are next drained. */
  void step(Input input) {
    world.links.carry(this, core.step(input, world.instant()));
    world.links.carry(this, core.step(new Input.BatchEnded(), world.instant()));
  }

  /** Whether this node accepts another one's certificate. If so, the core hears of it. */
  boolean accepts(RunningNode peer) {
    boolean accepted =
        machine.hostile
            || rules.judge(List.of(peer.certificate), World.NETWORK) instanceof Admission.Admitted;
    if (accepted) {
      Duration left = Duration.between(world.instant(), peer.certificate.getNotAfter().toInstant());
      step(new Input.Vouched(peer.id, Roles.DEFAULT, left));
    }
    return accepted;
  }

  /** A refusal carries the signed removal of the caller's key, if there is one. */
  void onRefusedBy(RunningNode peer) throws IOException {
    statements.addRemovals(peer.statements.roster().removalOf(id).stream().toList());
  }

  /**
   * Stores the statements of a frame, as the peer port does before the core gets it. Their
   * signatures were verified when they were signed, and are verified again at every start.
   */
  boolean takes(Frame frame) throws IOException {
    if (machine.hostile) {
      return !(frame instanceof Frame.Members);
    }
    if (frame instanceof Frame.Members.Statements(var page)) {
      statements.receive(page.statements());
    } else if (frame instanceof Frame.Members.Removed(var removals)) {
      statements.receive(removals.stream().map(Statement::of).toList());
    }
    return true;
  }

  /** Does what a node does every few seconds. */
  void tick() throws IOException {
    rules.refresh().forEach(peer -> step(new Input.Vouched(peer, Roles.DEFAULT, Duration.ZERO)));
    member.maintain();
    member.renewIfDue();
    step(new Input.TimerFired(new Timer.LinksDue()));
  }

  @Override
  public void onCertificate(X509Certificate before, X509Certificate renewed) {
    certificate = renewed;
    world.links.peersOf(this).forEach(peer -> peer.accepts(this));
    world.note("  " + machine + " renews");
  }

  @Override
  public void onKeyChanged(PeerId next) {
    mustRestart = true;
    world.note("  " + machine + " completes its change of key");
  }
}
