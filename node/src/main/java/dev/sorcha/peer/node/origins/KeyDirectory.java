package dev.sorcha.peer.node.origins;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.SigningKeyStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.order.Origin;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Says who is behind a signing key and when it was valid, for every way to restrict membership. It
 * knows of a certificate or a removal before any transaction that arrives afterwards. Thread-safe.
 */
public final class KeyDirectory implements TrustRules.Watcher {
  private final NetworkSetup setup;
  private final InstantSource clock;
  private final SigningKeyStore rows;
  private final RetiredKeys retired;
  private final AdmittedKeys admitted;
  private final PeerId ownKey;
  private volatile BooleanSupplier hasCaughtUp = () -> false;

  /** Guarded by this, as are the keys that it has last been told. */
  private Consumer<List<PeerId>> revocationListener = _ -> {};

  private List<PeerId> revoked = List.of();

  private KeyDirectory(NetworkSetup setup, TransactionStore store, InstantSource clock) {
    this.setup = setup;
    this.clock = clock;
    rows = store.signingKeys();
    Map<String, byte[]> saved = load(rows);
    ownKey = setup.identity().id();
    retired =
        new RetiredKeys(
            new KeyTable("retired", rows, saved),
            new KeyTable("former", rows, saved),
            store,
            ownKey);
    admitted =
        new AdmittedKeys(new KeyTable("admitted", rows, saved), store, setup.rules(), ownKey);
  }

  /** Begins to follow the rules of trust. No peer may have connected yet. */
  public static KeyDirectory open(NetworkSetup setup, TransactionStore store, InstantSource clock) {
    var keys = new KeyDirectory(setup, store, clock);
    TrustRules rules = setup.rules();
    rules.statements().ifPresent(it -> keys.retired.watch(it, clock.instant()));
    keys.onRefreshed(true);
    List<X509Certificate> own = setup.identity().chain();
    if (setup.network().isEmpty()
        && keys.admitted.judgeKnown(own, clock.instant())
            instanceof Admission.Admitted(var member)) {
      member.ifPresent(it -> keys.onCertified(own, it));
    }
    rules.watch(keys);
    return keys;
  }

  /** A node starts without the rows, too: the rules alone keep a retired key from being valid. */
  private static Map<String, byte[]> load(SigningKeyStore rows) {
    try {
      return rows.load();
    } catch (StoreException unreadable) {
      LoggerFactory.getLogger(KeyDirectory.class)
          .warn("signing-keys-unread reason=\"{}\"", unreadable.getMessage());
      return Map.of();
    }
  }

  /** Sets how it learns that the node has everything of its linked neighbours. */
  public void learnOfCatchingUpFrom(BooleanSupplier source) {
    hasCaughtUp = source;
  }

  /** Tells the only listener all revoked keys, at once and after each change. It must not block. */
  public synchronized void reportRevokedTo(Consumer<List<PeerId>> listener) {
    revocationListener = listener;
    revoked = List.of();
    reportRevoked();
  }

  private synchronized void reportRevoked() {
    List<PeerId> now = admitted.revoked();
    if (!now.equals(revoked)) {
      revoked = now;
      revocationListener.accept(now);
    }
  }

  /** The names that the operator's own authority has given to this node and to former peers. */
  public Map<PeerId, String> names() {
    return admitted.names();
  }

  /**
   * Looks a key up.
   *
   * @param roster the member list of a private network
   */
  public Origin originOf(PeerId key, Optional<Roster> roster) {
    boolean hasStrangers = setup.network().isPresent() && setup.isClosed();
    Origin origin = Origin.of(key, roster, hasStrangers && !key.equals(ownKey));
    if (origin.standing() == Origin.Standing.UNKNOWN) {
      KeyRecord known = admitted.of(key);
      origin =
          new Origin(
                  key, roster.isEmpty() ? known.name() : "", origin.standing(), origin.isTrusted())
              .with(known.validity());
    }
    return roster.isEmpty()
        ? origin
        : origin.with(retired.limit(origin.validity(), key, roster.get()));
  }

  /** The keys to which the operator's own authority is known to have given one of these names. */
  public List<PeerId> keysNamed(Set<String> names) {
    return setup.network().isEmpty() ? admitted.named(names) : List.of();
  }

  @Override
  public void onCertified(List<X509Certificate> chain, Member member) {
    // In a private network, the member list decides.
    if (setup.network().isEmpty()) {
      boolean wasRevoked = revokedChainOf(PeerIds.of(chain.getFirst())).isPresent();
      admitted.onCertified(chain, member);
      if (wasRevoked) {
        reportRevoked();
      }
    }
  }

  @Override
  public Optional<List<X509Certificate>> revokedChainOf(PeerId key) {
    return admitted.revokedChainOf(key);
  }

  @Override
  public void onRefreshed(boolean haveRulesChanged) {
    admitted.review(haveRulesChanged, clock.instant());
    if (haveRulesChanged) {
      reportRevoked();
    }
    retired.endGraceIf(hasCaughtUp);
    rows.saveChanges();
  }
}
