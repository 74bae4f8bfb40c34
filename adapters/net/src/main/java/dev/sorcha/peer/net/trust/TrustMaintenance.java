package dev.sorcha.peer.net.trust;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.loop.ClockSteps;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.AuthorityKey;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.network.MemberListener;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.RestoreWait;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.network.calls.PeerContacts;
import dev.sorcha.peer.net.network.calls.ServedMember;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.net.tls.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changed security files to a running node. In a private network it also drives the {@link
 * LocalMember}, and connects it to the core and the peer port.
 */
public final class TrustMaintenance implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(TrustMaintenance.class);

  /** The pause between two runs of each task. */
  private static final long INTERVAL_SECONDS = 2;

  /** How long a stop waits for a task that is writing to the data folder. */
  private static final long STOP_TIMEOUT_SECONDS = 2;

  private final Parts parts;
  private final Optional<LocalMember> member;
  private final Optional<CertificateRenewal> ownCertificate;
  private final ScheduledExecutorService timer;

  private record Parts(
      Path dataDir,
      NetworkSetup setup,
      SecuritySettings security,
      PeerTls tls,
      PeerPort port,
      Mailbox mailbox,
      Supplier<List<BootstrapNode>> bootstrap,
      Runnable reconfigure,
      Runnable restart,
      InstantSource clock,
      ClockSteps steps) {}

  private interface Task {
    void run() throws IOException;
  }

  private TrustMaintenance(Parts parts) throws IOException {
    this.parts = parts;
    Optional<PrivateNetwork> network = parts.setup().network();
    this.member = network.isPresent() ? Optional.of(open(network.get())) : Optional.empty();
    this.ownCertificate =
        network.isEmpty() && parts.security().certificate().isPresent()
            ? Optional.of(new CertificateRenewal(parts.dataDir(), parts.security(), parts.setup()))
            : Optional.empty();
    // A member has a second thread, because calls to other nodes must not delay the other tasks.
    this.timer =
        Executors.newScheduledThreadPool(
            member.isPresent() ? 2 : 1, Thread.ofPlatform().daemon().name("network").factory());
  }

  private LocalMember open(PrivateNetwork network) throws IOException {
    StatementStore store = parts.setup().rules().statements().orElseThrow();
    SecuritySettings security = parts.security();
    LocalMember opened =
        LocalMember.open(
            new LocalMember.Parts(
                parts.dataDir(),
                network,
                store,
                new AuthorityKey(network, security.join().authorityKey(), security.caPassphrase()),
                new PeerContacts(
                    parts.setup().identity().id(),
                    parts.tls(),
                    parts.port().connector(),
                    parts.port().tunnels(),
                    parts.mailbox(),
                    parts.bootstrap()),
                new Changes(parts),
                parts.clock(),
                KeyFiles::newKey,
                new SecureRandom()));
    // The first call has the statements of earlier runs.
    AtomicBoolean isFirst = new AtomicBoolean(true);
    store.subscribe(
        known -> parts.mailbox().put(new Input.StatementsKnown(known, isFirst.getAndSet(false))));
    store.shown().subscribe(opened::onCertificate);
    parts.port().serveMemberships(new ServedMember(opened, network));
    return opened;
  }

  /**
   * Starts the periodic tasks. The port must be open, and the core must be running.
   *
   * @param bootstrap returns the bootstrap nodes in the current settings
   * @param reconfigure passes the bootstrap addresses to the core again
   */
  public static TrustMaintenance start(
      StartContext context,
      Path dataDir,
      NetworkSetup setup,
      PeerTls tls,
      PeerPort port,
      Supplier<List<BootstrapNode>> bootstrap,
      Runnable reconfigure)
      throws IOException {
    TrustMaintenance tasks =
        new TrustMaintenance(
            new Parts(
                dataDir,
                setup,
                context.settings().security(),
                tls,
                port,
                context.mailbox(),
                bootstrap,
                reconfigure,
                context.stop()::restart,
                context.wallClock(),
                new ClockSteps(context.clock(), context.wallClock())));
    context.parts().add(tasks);
    tasks.repeat(INTERVAL_SECONDS, tasks::reviewPeers);
    tasks.member.ifPresent(member -> {
      tasks.repeat(0, member::maintain);
      tasks.repeat(0, member::renewIfDue);
      tasks.repeat(0, () -> tasks.compareStatements(member.restoreWait()));
    });
    return tasks;
  }

  /** Runs a task again and again. A lasting failure is logged once. */
  private void repeat(long delaySeconds, Task task) {
    Runnable logged =
        new Runnable() {
          private String lastProblem = "";

          @Override
          public void run() {
            try {
              task.run();
              lastProblem = "";
            } catch (IOException failed) {
              String problem = String.valueOf(failed.getMessage());
              if (!problem.equals(lastProblem) && !timer.isShutdown()) {
                LOG.warn("network-unwritten reason=\"{}\"", problem);
              }
              lastProblem = problem;
            } catch (RuntimeException defect) {
              LOG.error("network-keeper", defect);
            }
          }
        };
    var _ = timer.scheduleWithFixedDelay(logged, delaySeconds, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  private void compareStatements(RestoreWait wait) throws IOException {
    if (wait.awaited().isEmpty()) {
      return;
    }
    try {
      var answer = parts.mailbox().<Report.Agreement>ask(Input.AgreementAsked::new);
      Optional<PeerId> member = answer.get(INTERVAL_SECONDS, TimeUnit.SECONDS).member();
      if (member.isPresent()) {
        wait.onConfirmed();
        LOG.info("restore-confirmed by={}", member.get());
      }
    } catch (ExecutionException | TimeoutException _) {
      // The core is busy, and the next run asks again.
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** The full members of which a restored node must meet one; empty if it need not. */
  public List<String> awaitedMembers() {
    return member.map(it -> it.restoreWait().awaited()).orElse(List.of());
  }

  private void onClockStepped(Duration step) {
    LOG.info("clock-stepped seconds={}", step.toSeconds());
    parts.setup().rules().onClockStepped();
    member.ifPresent(LocalMember::onClockStepped);
    redial(parts.mailbox());
  }

  /** Ends the long pauses between dials that refused certificates have caused. */
  private static void redial(Mailbox mailbox) {
    var _ = mailbox.<Report.Refreshing>ask(Input.RefreshAsked::new);
  }

  private void reviewPeers() throws IOException {
    parts.steps().poll().ifPresent(this::onClockStepped);
    // The list that is read next may revoke the certificate that this one replaces.
    Optional<List<X509Certificate>> renewed = ownCertificate.flatMap(CertificateRenewal::poll);
    if (renewed.isPresent()) {
      parts.setup().rules().onOwnCertificate(renewed.get());
      show(parts, renewed.get());
      redial(parts.mailbox());
      LOG.info("certificate-renewed until={}", parts.tls().certificateUntil());
    }
    for (PeerId peer : parts.setup().rules().refresh()) {
      parts.mailbox().put(new Input.Vouched(peer, Roles.DEFAULT, Duration.ZERO));
    }
    parts.port().offerRevocationLists();
  }

  private static void show(Parts parts, List<X509Certificate> chain) throws IOException {
    parts.tls().renew(parts.setup().identity().with(chain));
    parts.port().showCertificates(chain);
  }

  /** Returns this node as a member, which it is only in a private network. */
  public Optional<LocalMember> member() {
    return member;
  }

  /** Returns this node as a member, and refuses the request outside private networks. */
  public LocalMember requireMember() throws Issuer.RefusedException {
    return member.orElseThrow(() ->
        new Issuer.RefusedException(
            parts.security().trustedCas().isPresent()
                ? "your own authority admits the members of this network: it issues their"
                    + " certificates, and revokes them with a list in Security.RevocationList"
                    + " ('sorcha-peer members' shows both)"
                : "this node belongs to no private network ('sorcha-peer network create NAME')"));
  }

  /** Gets a certificate for a new key, which is in force from the next start on. */
  public PeerId changeKey() throws IOException, Issuer.RefusedException {
    if (member.isEmpty()) {
      throw new Issuer.RefusedException(
          "this node belongs to no private network: its key is its identity");
    }
    if (parts.setup().keyInSettings()) {
      throw new Issuer.RefusedException(
          "Security.CertificatePath names this node's key: join with another data folder and"
              + " without that setting to get another key");
    }
    return member.get().changeKey();
  }

  /** Describes the unusable files among those that decide who belongs to the network. */
  public List<String> fileProblems() {
    return Stream.concat(
            parts.setup().rules().fileProblems().stream(),
            member
                .flatMap(LocalMember::keyProblem)
                .or(() -> ownCertificate.flatMap(CertificateRenewal::problem))
                .stream())
        .toList();
  }

  /** Returns the state of a member's certificate renewal. */
  public Optional<Facts.Renewal> renewal() {
    return member.map(one -> new Facts.Renewal(one.status().renewalProblem()));
  }

  @Override
  public void close() {
    timer.shutdownNow();
    parts.setup().rules().verifier().close();
    try {
      var _ = timer.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** Applies and logs the changes of the membership. */
  private record Changes(Parts parts) implements MemberListener {

    @Override
    public void onCertificate(X509Certificate before, X509Certificate renewed) throws IOException {
      show(parts, List.of(renewed));
      if (!MemberCertificate.isValidAt(before, parts.clock().instant())) {
        redial(parts.mailbox());
      }
      LOG.info(
          "certificate-renewed from={} until={}",
          before.getNotBefore().toInstant(),
          renewed.getNotAfter().toInstant());
    }

    @Override
    public void onNotRenewed(Instant until, String reason) {
      LOG.warn("certificate-not-renewed until={} reason=\"{}\"", until, reason);
    }

    @Override
    public void onRoot(X509Certificate root) {
      LOG.info("root-renewed until={}", root.getNotAfter().toInstant());
    }

    @Override
    public void onAuthority(PeerId before, PeerId present) {
      parts.reconfigure().run();
      boolean wasThisNode = before.equals(parts.setup().identity().id());
      if (wasThisNode
          && !before.equals(present)
          && parts.security().join().authorityKey().isEmpty()) {
        LOG.warn("authority-moved from=this-node to={}", present);
      } else if (!before.equals(present)) {
        LOG.info("authority-moved from={} to={}", before, present);
      }
    }

    @Override
    public void onKeyChanged(PeerId next) {
      LOG.info("key-changed next={}", next);
      parts.restart().run();
    }
  }
}
