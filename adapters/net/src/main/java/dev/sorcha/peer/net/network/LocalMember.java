package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.network.upgrade.Register;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * This node as a member of a private network. It has no threads or sockets of its own: the caller
 * runs {@link #maintain} and {@link #renewIfDue} every few seconds. It is thread-safe.
 */
public final class LocalMember {

  /**
   * What a member needs.
   *
   * @param statements the one instance that this node uses
   * @param newKeys makes the key for a change of key
   * @param random draws the secrets of invitations
   */
  public record Parts(
      Path dataDir,
      PrivateNetwork network,
      StatementStore statements,
      AuthorityKey key,
      MemberClient contacts,
      MemberListener listener,
      InstantSource clock,
      Supplier<KeyPair> newKeys,
      SecureRandom random) {}

  private final Parts parts;
  private final MemberState state;
  private final Adoptions adoptions;
  private final RestoreMark restore;
  private final RestoreWait restoreWait;
  private final AuthorityTasks upkeep;
  private final Issuer issuer;
  private final AuthorityWatch watch;

  /** Its lock covers all calls to other nodes, and also guards the watch and the next field. */
  private final Renewer renewer;

  private PeerId lastAuthority;

  private final AtomicBoolean hasClockStepped = new AtomicBoolean();

  private LocalMember(Parts parts) throws IOException {
    this.parts = parts;
    this.state = new MemberState(parts.network(), parts.statements(), parts.listener());
    this.adoptions = new Adoptions(state);
    this.restore = RestoreMark.read(parts.network(), state.roster(), parts.clock().instant());
    this.restoreWait = new RestoreWait(parts.network(), state);
    this.upkeep =
        new AuthorityTasks(
            state, parts.key(), adoptions, Register.read(parts.network().registerFile()), restore);
    this.issuer =
        new Issuer(
            state,
            parts.key(),
            adoptions,
            upkeep,
            restore,
            restoreWait,
            parts.clock(),
            parts.random());
    AuthoritySearch search =
        new AuthoritySearch(state, parts.contacts(), parts.network().contactsFile());
    this.watch = new AuthorityWatch(state, parts.contacts(), search);
    this.renewer = new Renewer(state, issuer, search, parts);
    this.lastAuthority = state.authority();
    adoptions.onCertificate(state.certificate());
  }

  /** Reads the membership. It signs nothing and calls nobody. */
  public static LocalMember open(Parts parts) throws IOException {
    return new LocalMember(parts);
  }

  /** The operations that need the network's key. They refuse on nodes that may not do them. */
  public Issuer issuer() {
    return issuer;
  }

  /**
   * The members and invitations. Besides the signed ones, it lists peers that have shown a valid
   * certificate, and a register whose migration waits for the key.
   */
  public Roster roster() {
    return upkeep.preview(parts.clock().instant());
  }

  public MemberStatus status() {
    PeerId authority = state.authority();
    boolean issues = issuer.issues();
    Optional<AuthorityWatch.Outage> outage = watch.outage().filter(_ -> !issues);
    return new MemberStatus(
        authority,
        state.about().addresses(),
        issues,
        state.isRemoved(authority),
        outage.map(AuthorityWatch.Outage::since),
        outage.map(AuthorityWatch.Outage::reason).orElse(""),
        state.root().getNotAfter().toInstant(),
        state.certificate().getNotAfter().toInstant(),
        renewer.problem());
  }

  /**
   * When this node was restored from a backup, if members that joined after that backup may still
   * be unknown. Within the lifetime of a certificate, every working member has to renew.
   */
  public Optional<Instant> recentRestore() {
    return restore
        .restoredAt()
        .filter(at ->
            Duration.between(at, parts.clock().instant()).compareTo(state.about().lifetime()) < 0);
  }

  public RestoreWait restoreWait() {
    return restoreWait;
  }

  /** How far this clock was ahead of the authority's, if that made the last renewal fail. */
  public Optional<Duration> clockLead() {
    return renewer.clockLead();
  }

  /** Notes that the wall clock was set, or that the machine has slept. It does not block. */
  public void onClockStepped() {
    hasClockStepped.set(true);
  }

  /** Notes the certificate of a peer, whose admission may be missing. It does not block. */
  public void onCertificate(X509Certificate shown) {
    adoptions.onCertificate(shown);
  }

  /**
   * Applies new statements, and signs whatever is due if the key is here. It calls nobody.
   *
   * @throws IOException if a file cannot be written, or the key that is here is unusable
   */
  public void maintain() throws IOException {
    restoreWait.review();
    state.followRoot();
    state.followAuthority();
    if (issuer.issues()) {
      parts.key().check(state.about().name(), state.root(), parts.clock().instant());
    }
    issuer.maintain();
  }

  /**
   * Why this node cannot use the key that it has and needs. A key that is offline is no problem.
   */
  public Optional<String> keyProblem() {
    return parts.key().problem().filter(_ -> issuer.issues());
  }

  /**
   * Renews this node's certificate and checks the authority, as far as either is due. It may block
   * for calls to other nodes. A failed renewal shows in {@link #status}.
   */
  public void renewIfDue() throws IOException {
    synchronized (renewer) {
      if (!lastAuthority.equals(state.authority())) {
        lastAuthority = state.authority();
        renewer.retryNow();
      }
      if (hasClockStepped.getAndSet(false)) {
        watch.onClockStepped();
        renewer.retryNow();
      }
      renewer.renewIfDue();
      if (!state.isRemoved(state.self()) && watch.check(issuer.issues(), parts.clock().instant())) {
        renewer.retryNow();
      }
    }
  }

  /** Prepares a new key for the next start and returns its ID. The present key is retired. */
  public PeerId changeKey() throws IOException, RefusedException {
    synchronized (renewer) {
      return renewer.changeKey();
    }
  }

  /** Tells a member, whose certificate may have expired, which node is the authority. */
  public AuthorityLocation locate(X509Certificate shown) throws RefusedException {
    Roster roster = state.roster();
    if (!adoptions.isKnown(shown) || state.isRemoved(PeerIds.of(shown))) {
      throw new RefusedException("only members may ask for the authority");
    }
    PeerId authority = state.authority();
    List<String> replacements =
        roster.member(authority).stream()
            .flatMap(one -> one.keys().stream())
            .flatMap(key -> roster.removalOf(key).stream())
            .map(Removal::signed)
            .distinct()
            .toList();
    Optional<PeerAddress> address =
        state.isAuthority()
            ? Optional.empty()
            : parts.contacts().peers().stream()
                .filter(one -> one.id().equals(authority))
                .flatMap(one -> one.address().stream())
                .findFirst();
    boolean renews = parts.key().isPresent() && !state.isRemoved(state.self());
    return new AuthorityLocation(state.authorityStatements(), replacements, address, renews);
  }
}
