package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.Issuer.Issued;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Renews this node's certificate after two thirds of its lifetime, and changes this node's key. It
 * verifies every certificate before it replaces the present one. Only {@link #problem} and {@link
 * #clockLead} are thread-safe.
 */
final class Renewer {

  /** The longest pause between two attempts. */
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  /** The same for a member that its peers may refuse, because it can do nothing else. */
  private static final Duration MAX_PAUSE_CUT_OFF = Duration.ofMinutes(1);

  /** Its first pause, which then doubles. A clock is usually corrected soon after a boot. */
  private static final Duration FIRST_PAUSE_CUT_OFF = Duration.ofSeconds(5);

  private final MemberState state;
  private final Issuer issuer;
  private final AuthoritySearch search;
  private final AuthorityKey authorityKey;
  private final MemberClient contacts;
  private final MemberListener listener;
  private final Path dataDir;
  private final InstantSource clock;
  private final Supplier<KeyPair> newKeys;
  private final RetryTimer retry = new RetryTimer();
  private Duration shortPause = FIRST_PAUSE_CUT_OFF;
  private volatile String problem = "";
  private volatile Optional<Duration> clockLead = Optional.empty();

  /** The lead that the present attempt has found. */
  private Optional<Duration> foundLead = Optional.empty();

  /** Whether a certificate is needed whatever the dates of the present one say. */
  private boolean urgent;

  /** Whether the next key is ready, so that the node is about to restart. */
  private boolean keyChanged;

  Renewer(MemberState state, Issuer issuer, AuthoritySearch search, LocalMember.Parts parts) {
    this.state = state;
    this.issuer = issuer;
    this.search = search;
    this.authorityKey = parts.key();
    this.contacts = parts.contacts();
    this.listener = parts.listener();
    this.dataDir = parts.dataDir();
    this.clock = parts.clock();
    this.newKeys = parts.newKeys();
    // The stored certificate may be from a wrong key, or a key change was cut off.
    this.urgent =
        !KeyFiles.hasSigned(state.root(), state.certificate()) || NextKey.isDrafted(dataDir);
  }

  /** Why the last renewal failed, or empty. */
  String problem() {
    return problem;
  }

  /** How far this clock was ahead of the authority's, if that made the last renewal fail. */
  Optional<Duration> clockLead() {
    return clockLead;
  }

  /** Ends the pause after a failure, because there is a new reason to hope. */
  void retryNow() {
    retry.reset();
  }

  void renewIfDue() {
    Instant now = clock.instant();
    X509Certificate own = state.certificate();
    Instant end = own.getNotAfter().toInstant();
    Duration lifetime = state.about().lifetime();
    boolean mayBeCutOff = urgent || isReplaced() || !MemberCertificate.isValidAt(own, now);
    boolean due = mayBeCutOff || !now.isBefore(end.minus(lifetime.dividedBy(3)));
    if (!due) {
      shortPause = FIRST_PAUSE_CUT_OFF;
      // An earlier attempt may have been due only by a wrong clock.
      problem = "";
      clockLead = Optional.empty();
    }
    if (!due || keyChanged || !retry.isOver(now)) {
      return;
    }
    retry.pause(now, lifetime.dividedBy(100), mayBeCutOff ? nextShortPause() : MAX_PAUSE);
    foundLead = Optional.empty();
    try {
      renewOrFinishKeyChange();
      urgent = false;
      problem = "";
    } catch (IOException | RefusedException failed) {
      problem = String.valueOf(failed.getMessage());
      listener.onNotRenewed(end, problem);
    }
    clockLead = foundLead;
  }

  private Duration nextShortPause() {
    Duration pause = shortPause;
    shortPause = Collections.min(List.of(pause.multipliedBy(2), MAX_PAUSE_CUT_OFF));
    return pause;
  }

  /**
   * The authority refuses the present key if it has made a change whose response was lost. One that
   * has forgotten the change would renew that key, which the peers refuse.
   */
  private void renewOrFinishKeyChange() throws IOException, RefusedException {
    if (isReplaced()) {
      if (!NextKey.isDrafted(dataDir) || isDraftRetired()) {
        throw new RefusedException(
            "this node's key was replaced by one that it does not have: "
                + (issuer.issues()
                    ? "run 'sorcha-peer network change-key'"
                    : "join again with a new invitation"));
      }
      listener.onKeyChanged(changeToDraft());
      return;
    }
    try {
      renew();
    } catch (RefusedException refused) {
      if (!NextKey.isDrafted(dataDir)) {
        throw refused;
      }
      listener.onKeyChanged(changeToDraft());
    }
  }

  private boolean isReplaced() {
    return state.roster().removalOf(state.self()).flatMap(Removal::successor).isPresent();
  }

  private void renew() throws IOException, RefusedException {
    X509Certificate own = state.certificate();
    Issued issued = ask(Optional.empty());
    accept(issued);
    X509Certificate renewed = issued.certificate();
    Instant end = renewed.getNotAfter().toInstant();
    boolean cutShort = end.equals(state.root().getNotAfter().toInstant());
    if (cutShort && !urgent && end.equals(own.getNotAfter().toInstant())) {
      throw new IOException(
          "the root certificate ends at %s: upgrade the authority's node, which then renews it"
              .formatted(end));
    }
    state.install(renewed);
  }

  /** Gets a certificate for a new key, which the node uses from its next start on. */
  PeerId changeKey() throws IOException, RefusedException {
    // The key is on disk before the authority hears of it, so a crash cannot lose the membership.
    // An earlier draft is kept, because some authority may have registered it without a response.
    if (!NextKey.isDrafted(dataDir) || isDraftRetired()) {
      NextKey.draft(dataDir, newKeys.get());
    }
    return changeToDraft();
  }

  /** A restore can bring back a draft that has been used and replaced since. */
  private boolean isDraftRetired() throws IOException {
    return state.roster().removalOf(PeerIds.of(NextKey.drafted(dataDir).getPublic())).isPresent();
  }

  private PeerId changeToDraft() throws IOException, RefusedException {
    KeyPair next = NextKey.drafted(dataDir);
    PeerId successor = PeerIds.of(next.getPublic());
    Issued issued;
    try {
      issued = ask(Optional.of(next));
    } catch (IOException unanswered) {
      // A renewal shows whether the authority has made the change.
      urgent = true;
      retry.limitTo(FIRST_PAUSE_CUT_OFF);
      throw unanswered;
    }
    accept(issued);
    Removal retired =
        state
            .roster()
            .removalOf(state.self())
            .filter(one -> one.successor().isPresent())
            .orElseThrow(() -> new IOException("the response does not retire the present key"));
    NextKey.prepare(dataDir, issued.certificate(), retired);
    keyChanged = true;
    return successor;
  }

  private void accept(Issued issued) throws IOException {
    state.adoptRoot(issued.root());
    state.learn(issued.removals());
    state.learn(issued.statements());
  }

  /** Returns a verified certificate, from this node's own key if it can. */
  private Issued ask(Optional<KeyPair> next) throws IOException, RefusedException {
    X509Certificate own = state.certificate();
    PublicKey key = next.map(KeyPair::getPublic).orElse(own.getPublicKey());
    if (issuer.issues() || (next.isEmpty() && authorityKey.isPresent())) {
      try {
        return verified(issuer.renewOwn(key), key);
      } catch (IOException unusableKey) {
        if (state.isAuthority()) {
          throw unusableKey;
        }
      }
    }
    String admission = state.signed(state.roster().admissionOf(state.self())).orElse("");
    if (next.isPresent()) {
      // Retiring the present key ends its links, and a tunnel on them would lose the response.
      return dial(next, key, admission);
    }
    try {
      Optional<Issued> relayed = contacts.renewOverLinks(state.authority(), admission);
      if (relayed.isPresent()) {
        return verified(relayed.get(), key);
      }
    } catch (IOException | RefusedException failed) {
      try {
        return dial(next, key, admission);
      } catch (IOException notDialable) {
        // The operator needs to know what the authority said.
        throw failed;
      }
    }
    return dial(next, key, admission);
  }

  private Issued dial(Optional<KeyPair> next, PublicKey key, String admission)
      throws IOException, RefusedException {
    X509Certificate own = state.certificate();
    AuthoritySearch.Reached<Issued> reached =
        search.call(target -> verified(contacts.renew(target, next, admission), key), true);
    if (!MemberCertificate.isValidAt(own, clock.instant())) {
      accept(reached.response());
      rejoinAt(reached.address());
    }
    return reached.response();
  }

  /** After a long absence, the address that answered may be the only one that still works. */
  private void rejoinAt(PeerAddress address) throws IOException {
    state.followAuthority();
    List<PeerAddress> known = state.about().addresses();
    if (!known.contains(address)) {
      state.moveAddresses(
          Stream.concat(Stream.of(address), known.stream())
              .limit(Invitation.MAX_ADDRESSES)
              .toList());
    }
  }

  private Issued verified(Issued issued, PublicKey key) throws IOException {
    X509Certificate certificate = issued.certificate();
    String network = state.about().name();
    if (!KeyFiles.hasSigned(state.root(), certificate)) {
      throw new IOException(
          "the new certificate is not signed with the key of network '%s': give the authority the right ca.key"
              .formatted(network));
    }
    if (!certificate.getPublicKey().equals(key)
        || !Authority.read(certificate).network().equals(network)) {
      throw new IOException("the new certificate is for another key or network");
    }
    Instant now = clock.instant();
    if (!MemberCertificate.isValidAt(certificate, now)) {
      // A certificate that was never valid says nothing about the clocks.
      foundLead =
          Optional.of(Duration.between(Authority.issuedAt(certificate), now))
              .filter(
                  _ -> MemberCertificate.isValidAt(certificate, Authority.issuedAt(certificate)));
      throw new IOException(
          "the new certificate is valid from %s to %s, but this clock says %s: correct the clock here or at the authority"
              .formatted(
                  certificate.getNotBefore().toInstant(),
                  certificate.getNotAfter().toInstant(),
                  now.truncatedTo(ChronoUnit.SECONDS)));
    }
    return issued;
  }
}
