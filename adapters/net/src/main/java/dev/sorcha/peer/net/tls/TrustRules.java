package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Admitted;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.net.keys.KeyStrength;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import dev.sorcha.peer.net.network.authority.ReceivedStatements;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.network.authority.VerifierThread;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which peers belong to this node's network, by their certificate and the network that they
 * name. Both ends of every connection decide, before either sends anything else.
 *
 * <p>A certificate of the network's authority admits its holder in every mode, so that a network
 * can become private node by node.
 */
public class TrustRules {

  /** The peers that may take part without a certificate of a trusted authority. */
  public enum Mode {
    /** Any key. */
    OPEN,
    /** Keys in a file. */
    LIST,
    /** Nobody. */
    CA
  }

  private static final int MAX_CERTIFICATES = 4;

  private final String network;
  private final VerifierThread verifier = new VerifierThread();
  private final String certified;
  private final Mode mode;
  private final Optional<Authorities> authorities;
  private final Optional<AllowedPeers> allowed;
  private final Optional<Revocations> revocations;
  private final Optional<StatementStore> statements;
  private final InstantSource clock;
  private final AdmittedPeers admitted = new AdmittedPeers();
  private final ClaimedNames claimedNames = new ClaimedNames();
  private volatile Optional<Watcher> watcher = Optional.empty();

  /** Follows the decisions of the rules. */
  public interface Watcher {
    /**
     * An authority's certificate has admitted a peer, which has yet to be served. Must not block.
     */
    void onCertified(List<X509Certificate> chain, Member member);

    /** Returns the revoked chain that a key is known by, if there is one. Must not block. */
    Optional<List<X509Certificate>> revokedChainOf(PeerId key);

    /** The periodic {@link TrustRules#refresh} has read the files. */
    void onRefreshed(boolean haveRulesChanged);
  }

  /**
   * Sources of the rules.
   *
   * @param network name that this node tells its peers; empty for the unnamed network
   * @param certified name in the certificates of the network's authority. While a network becomes
   *     private, this name differs from the other one
   * @param authorities trusted authorities
   * @param allowed file of the peers that mode {@code list} accepts
   * @param revocations file with revocation lists of the authorities
   * @param statements the membership of a private network
   * @param sharedLists folder for the revocation lists that nodes pass on; empty to pass none on
   */
  public record Sources(
      String network,
      String certified,
      Mode mode,
      List<X509Certificate> authorities,
      Optional<Path> allowed,
      Optional<Path> revocations,
      Optional<StatementStore> statements,
      Optional<Path> sharedLists) {
    public Sources {
      authorities = List.copyOf(authorities);
    }

    /** Sources of a node that passes no revocation lists on. */
    public Sources(
        String network,
        String certified,
        Mode mode,
        List<X509Certificate> authorities,
        Optional<Path> allowed,
        Optional<Path> revocations,
        Optional<StatementStore> statements) {
      this(
          network,
          certified,
          mode,
          authorities,
          allowed,
          revocations,
          statements,
          Optional.empty());
    }

    /** An open network. */
    public static Sources open(String network) {
      return new Sources(
          network,
          network,
          Mode.OPEN,
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }
  }

  /** Only tests extend this class: the control of a defence needs rules that admit every key. */
  TrustRules(
      Sources sources,
      Optional<AllowedPeers> allowed,
      Optional<Revocations> revocations,
      InstantSource clock) {
    this.network = sources.network();
    this.certified = sources.certified();
    this.mode = sources.mode();
    this.authorities = authorities(sources);
    this.allowed = allowed;
    this.revocations = revocations;
    this.statements = sources.statements();
    this.clock = clock;
  }

  private static Optional<Authorities> authorities(Sources sources) {
    if (sources.authorities().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        sources.statements().isPresent()
            ? Authorities.ofNetwork(sources.authorities().getFirst())
            : Authorities.ofCompany(sources.authorities()));
  }

  /**
   * Reads the files that the rules come from.
   *
   * @throws IOException if one cannot be read; the message names it
   */
  public static TrustRules of(Sources sources, InstantSource clock) throws IOException {
    Optional<AllowedPeers> allowed = Optional.empty();
    if (sources.allowed().isPresent()) {
      allowed = Optional.of(new AllowedPeers(sources.allowed().get()));
    }
    Optional<SharedLists> shared = Optional.empty();
    if (sources.sharedLists().isPresent()) {
      shared =
          Optional.of(new SharedLists(sources.sharedLists().get(), sources.authorities(), clock));
    }
    Optional<Revocations> revocations =
        Optional.of(new Revocations(sources.revocations(), sources.authorities(), shared));
    return new TrustRules(sources, allowed, revocations, clock);
  }

  /** The rules of an open network. */
  public static TrustRules open(String network) {
    return new TrustRules(
        Sources.open(network), Optional.empty(), Optional.empty(), InstantSource.system());
  }

  /** The name of this node's network; empty for the unnamed one. */
  public String network() {
    return network;
  }

  /** The wall clock by which certificates are judged. */
  public InstantSource clock() {
    return clock;
  }

  /** Lets the watcher judge its certificates again. Call it on the thread of {@link #refresh}. */
  public void onClockStepped() {
    watcher.ifPresent(it -> it.onRefreshed(true));
  }

  /** Sets the only watcher. */
  public void watch(Watcher next) {
    watcher = Optional.of(next);
  }

  /** The keys that the allow list admits; empty unless the mode is {@code list}. */
  public Set<PeerId> listedKeys() {
    return allowed.filter(_ -> mode == Mode.LIST).map(AllowedPeers::all).orElse(Set.of());
  }

  /** The names in the certificates of a trusted authority, for as long as these are accepted. */
  public Map<PeerId, PeerName> certifiedNames() {
    return admitted.names();
  }

  /** The revocation lists that nodes pass on; empty without a company's own authority. */
  public Optional<SharedLists> sharedLists() {
    return revocations.flatMap(Revocations::shared);
  }

  /** Whether a linked peer is more than a stranger in an open network. */
  public boolean isKnown(PeerId linked) {
    return mode != Mode.OPEN || admitted.contains(linked);
  }

  /** Tells the watcher that this node shows another certificate. */
  public void onOwnCertificate(List<X509Certificate> chain) {
    if (judge(chain) instanceof Admitted(var member)) {
      member.ifPresent(own -> watcher.ifPresent(it -> it.onCertified(chain, own)));
    }
  }

  /** The names that this node and its peers give themselves. No decision depends on them. */
  public ClaimedNames claimedNames() {
    return claimedNames;
  }

  /** The mode in force. */
  public Mode mode() {
    return mode;
  }

  /** The signed membership, in a private network. */
  public Optional<StatementStore> statements() {
    return statements;
  }

  /**
   * Decides about a certificate alone, while its connection is being made.
   *
   * @param chain the peer's own certificate first
   */
  public Admission judge(List<X509Certificate> chain) {
    return judgeAt(chain, clock.instant());
  }

  /** Decides about a certificate by the present rules, as if the clock showed this time. */
  public Admission judgeAt(List<X509Certificate> chain, Instant time) {
    X509Certificate own = chain.getFirst();
    if (chain.size() > MAX_CERTIFICATES) {
      return new Refused(
          Exclusion.BROKEN_CHAIN,
          "certificate chain: " + chain.size() + " (expected: <= " + MAX_CERTIFICATES + ")");
    }
    if (!KeyStrength.suffices(own.getPublicKey())) {
      return new Refused(
          Exclusion.WEAK_KEY,
          "certificate key: "
              + KeyStrength.describe(own.getPublicKey())
              + " (expected: "
              + KeyStrength.EXPECTED
              + ")");
    }
    PeerId peer = PeerIds.of(own);
    Optional<Removal> removal = statements.flatMap(all -> all.removalOf(own));
    if (removal.isPresent()) {
      return removed(removal.get());
    }
    if (authorities.isEmpty()) {
      return withoutCertificate(peer);
    }
    return switch (authorities.get().check(chain, revocations, time)) {
      case Authorities.Valid(var until) -> byUri(own, until);
      case Authorities.Invalid(var refusal) ->
          mode == Mode.CA || refusal.why() == Exclusion.REVOKED
              ? refusal
              : withoutCertificate(peer);
    };
  }

  /** The earliest time at which a chain and one of its authorities have both begun. */
  public Instant startOf(List<X509Certificate> chain) {
    return authorities
        .flatMap(it -> it.startOf(chain))
        .orElse(chain.getFirst().getNotBefore().toInstant());
  }

  private Admission withoutCertificate(PeerId peer) {
    return mode == Mode.OPEN || (mode == Mode.LIST && isListed(peer))
        ? new Admitted(Optional.empty())
        : new Refused(Exclusion.NOT_LISTED, "the file of allowed peers does not contain " + peer);
  }

  private boolean isListed(PeerId peer) {
    return allowed.filter(list -> list.contains(peer)).isPresent();
  }

  /** Decides about a valid certificate. One without a Sorcha URI gives the full role. */
  private Admission byUri(X509Certificate own, Instant until) {
    List<Member> memberships;
    try {
      memberships = MemberCertificate.memberships(own);
    } catch (CertificateParsingException malformed) {
      return new Refused(Exclusion.WRONG_USAGE, String.valueOf(malformed.getMessage()));
    }
    List<Member> here = memberships.stream().filter(it -> it.network().equals(certified)).toList();
    if (here.isEmpty() && !memberships.isEmpty()) {
      return otherNetwork(memberships.getFirst().network());
    }
    String name = here.isEmpty() ? own.getSubjectX500Principal().getName() : here.getFirst().name();
    boolean readOnly = here.stream().anyMatch(Member::readOnly);
    boolean isLeaf = memberships.stream().anyMatch(Member::isLeaf);
    if (isLeaf && statements.isEmpty()) {
      return new Refused(
          Exclusion.WRONG_USAGE,
          "certificate role: leaf (expected: full or read-only, because only a private network has"
              + " leaves)");
    }
    return new Admitted(Optional.of(new Member(certified, name, readOnly, until, isLeaf)));
  }

  private Refused removed(Removal removal) {
    return new Refused(
        Exclusion.REMOVED,
        "removed from network '%s' at %s".formatted(certified, removal.describe()));
  }

  /**
   * Decides about a peer.
   *
   * @param named the network that the peer names; empty if it names none
   */
  public Admission judge(List<X509Certificate> chain, String named) {
    long version = admitted.version();
    Admission admission = compareNetworks(chain, named);
    if (admission instanceof Admitted verdict
        && (verdict.member().isPresent() || mode == Mode.LIST)) {
      admitted.add(chain, named, verdict, version);
      verdict.member().ifPresent(member -> watcher.ifPresent(it -> it.onCertified(chain, member)));
    }
    return admission;
  }

  private Admission compareNetworks(List<X509Certificate> chain, String named) {
    Admission admission = judge(chain);
    if (admission instanceof Admitted && precedesRevoked(chain.getFirst())) {
      return new Refused(
          Exclusion.REVOKED,
          "the authority revoked a later certificate of "
              + chain.getFirst().getSubjectX500Principal().getName());
    }
    if (!(admission instanceof Admitted(var member)) || named.equals(network)) {
      return admission;
    }
    X509Certificate own = chain.getFirst();
    boolean hasUri = member.isPresent() && MemberCertificate.read(own).isPresent();
    // Legacy peers cannot name a network. Their certificate or the allow list does it for them.
    boolean fits =
        named.isEmpty()
            ? hasUri || (mode != Mode.OPEN && isListed(PeerIds.of(own)))
            : hasUri && named.equals(certified);
    return fits ? admission : otherNetwork(named);
  }

  /**
   * A list names certificates, but a member is its key. Whoever has stolen that may also have the
   * certificate from before a renewal, which the authority may have forgotten.
   */
  private boolean precedesRevoked(X509Certificate shown) {
    Instant start = shown.getNotBefore().toInstant();
    return watcher
        .flatMap(it -> it.revokedChainOf(PeerIds.of(shown)))
        .filter(revoked -> revoked.getFirst().getNotBefore().toInstant().isAfter(start))
        .filter(revoked -> judge(revoked) instanceof Refused it && it.why() == Exclusion.REVOKED)
        .isPresent();
  }

  private Refused otherNetwork(String named) {
    return new Refused(
        Exclusion.OTHER_NETWORK,
        "one end belongs to %s, the other to %s: correct the bootstrap address or the network name"
            .formatted(nameOf(network), nameOf(named)));
  }

  private static String nameOf(String name) {
    return name.isEmpty() ? "the unnamed network" : "network '" + name + "'";
  }

  /** Returns the signed removal of a key, which proves to its holder why it is refused. */
  public Optional<String> removalOf(PeerId key) {
    return statements.flatMap(all -> all.roster().removalOf(key)).map(Removal::signed);
  }

  /** The thread on which to call {@link #acceptStatements}. */
  public VerifierThread verifier() {
    return verifier;
  }

  /**
   * Verifies and stores a peer's statements. A node outside private networks ignores them all.
   *
   * @return the statements for the core; empty if one has no valid signature
   */
  public Optional<List<Statement>> acceptStatements(List<String> signed) {
    return statements.isEmpty()
        ? Optional.of(List.of())
        : ReceivedStatements.statements(statements.get(), signed);
  }

  /** One line for each file that could not be read again or written. */
  public List<String> fileProblems() {
    List<String> problems = new ArrayList<>();
    allowed.flatMap(AllowedPeers::fileProblem).ifPresent(problems::add);
    revocations.map(Revocations::fileProblems).ifPresent(problems::addAll);
    statements.flatMap(StatementStore::writeProblem).ifPresent(problems::add);
    return problems;
  }

  /**
   * Reads changed files again, and reviews the admitted peers.
   *
   * @return the peers whose connections must end, because their admission no longer holds
   */
  public List<PeerId> refresh() {
    boolean listChanged = allowed.filter(AllowedPeers::refresh).isPresent();
    boolean removalsChanged = statements.filter(StatementStore::review).isPresent();
    boolean changed =
        revocations.filter(Revocations::refresh).isPresent() || listChanged || removalsChanged;
    watcher.ifPresent(it -> it.onRefreshed(changed));
    return admitted.review(changed, clock.instant(), this::compareNetworks);
  }

  /** Returns one line for each revocation list that should have been replaced by now. */
  public List<String> outdatedRevocationLists() {
    return revocations.map(lists -> lists.outdated(clock.instant())).orElse(List.of());
  }
}
