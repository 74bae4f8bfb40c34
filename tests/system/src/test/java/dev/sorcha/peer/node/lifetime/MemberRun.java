package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.AuthorityKey;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.network.MemberListener;
import dev.sorcha.peer.net.network.NextKey;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.tls.TrustRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The membership of a node between a start and a stop: the real files, trust rules and issuer. It
 * stands between the network and the core, as the peer port does.
 */
final class MemberRun implements MemberListener {

  final Member machine;
  final PrivateNetwork network;
  final StatementStore statements;
  final LocalMember member;

  /** Whether a change of key is ready, which takes effect at the next start. */
  boolean mustRestart;

  final TrustRules rules;

  private final Members members;
  private final PeerId id;
  private X509Certificate certificate;

  MemberRun(Members members, Member machine) throws IOException {
    this.members = members;
    this.machine = machine;
    Path dataDir = machine.host.disk.mounted();
    NextKey.apply(dataDir);
    id = NodeIdentity.loadOrCreate(dataDir).id();
    network = PrivateNetwork.of(dataDir).orElseThrow();
    certificate = network.own().getFirst();

    statements = network.statements();
    rules =
        TrustRules.of(
            new TrustRules.Sources(
                Members.NETWORK,
                Members.NETWORK,
                TrustRules.Mode.CA,
                List.of(network.authority()),
                Optional.empty(),
                Optional.empty(),
                Optional.of(statements)),
            this::wallTime);
    member =
        LocalMember.open(
            new LocalMember.Parts(
                dataDir,
                network,
                statements,
                new AuthorityKey(network, Optional.empty(), ""),
                new MemberCalls(members, this),
                this,
                this::wallTime,
                members::newKey,
                members.secrets));
    statements.shown().subscribe(member::onCertificate);
  }

  /** Passes the statements on to the core, which has just started. */
  void onStarted() {
    statements.subscribe(known -> {
      if (!machine.hostile) {
        tell(new Input.StatementsKnown(known));
      }
    });
  }

  /** {@link Fault#WRONG_CLOCK} is left out, because nobody corrects it and the node must link. */
  private Instant wallTime() {
    return members.instant().plus(machine.host.clock.bootError());
  }

  PeerId id() {
    return id;
  }

  X509Certificate certificate() {
    return certificate;
  }

  boolean hasValidCertificate() {
    return members.instant().isBefore(certificate.getNotAfter().toInstant());
  }

  private void tell(Input input) {
    machine.host.running().ifPresent(run -> run.mailbox.put(input));
  }

  /**
   * Whether both nodes accept each other. A refusal carries the signed removal of the other's key,
   * if there is one.
   */
  boolean shakeHands(MemberRun peer) {
    boolean accepts = accepts(peer);
    boolean isAccepted = peer.accepts(this);
    // Both sides dial sooner or later, so either can be the one that gets the refusal.
    if (accepts != isAccepted) {
      (accepts ? this : peer).onRefusedBy(accepts ? peer : this);
    }
    return accepts && isAccepted;
  }

  /** Whether this node accepts another one's certificate. If so, the core hears of it. */
  boolean accepts(MemberRun peer) {
    boolean accepted =
        machine.hostile
            || rules.judge(List.of(peer.certificate), Members.NETWORK)
                instanceof Admission.Admitted;
    if (accepted) {
      Duration left = Duration.between(wallTime(), peer.certificate.getNotAfter().toInstant());
      tell(Leaves.vouchedFor(peer.machine.host, left));
    }
    return accepted;
  }

  private void onRefusedBy(MemberRun peer) {
    receive(peer.statements.roster().removalOf(id).stream().map(Statement::of).toList());
  }

  /**
   * Stores the statements in a message, and returns whether the core gets it. A thief's core gets
   * none.
   */
  boolean takes(Input input) {
    List<Statement> sent =
        switch (input) {
          case Input.FrameArrived(_, Frame.Members.Statements(var page), _) -> page.statements();
          case Input.Answered(_, Response.Statements response) -> response.page().statements();
          default -> List.of();
        };
    return sent.isEmpty() || receive(sent);
  }

  void onCalled(Request request) {
    if (request instanceof Request.Statements call) {
      receive(call.offered());
    }
  }

  /** The signatures were verified when they were made, and are verified again at every start. */
  private boolean receive(List<Statement> sent) {
    if (machine.hostile) {
      return false;
    }
    try {
      statements.receive(sent);
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Does what a node does every few seconds. */
  void tick() throws IOException {
    rules.refresh().forEach(peer -> tell(new Input.Vouched(peer, Roles.DEFAULT, Duration.ZERO)));
    member.maintain();
    member.renewIfDue();
  }

  @Override
  public void onCertificate(X509Certificate before, X509Certificate renewed) {
    certificate = renewed;
    members.peersOf(machine).forEach(peer -> peer.node().accepts(this));
    members.note("  " + machine + " renews");
  }

  @Override
  public void onKeyChanged(PeerId next) {
    mustRestart = true;
    members.note("  " + machine + " completes its change of key");
  }
}
