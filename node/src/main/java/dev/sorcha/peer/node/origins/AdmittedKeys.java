package dev.sorcha.peer.node.origins;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.tls.CertifiedName;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The keys that an allow list or the operator's own authority admits. An envelope carries no
 * certificate, so this class keeps those that peers have shown, and judges them again when the
 * rules change.
 */
final class AdmittedKeys {
  private final KeyTable table;
  private final TransactionStore log;
  private final TrustRules rules;
  private final PeerId self;

  AdmittedKeys(KeyTable table, TransactionStore log, TrustRules rules, PeerId self) {
    this.table = table;
    this.log = log;
    this.rules = rules;
    this.self = self;
  }

  /** A listed key is valid even if the table has no room for it. */
  KeyRecord of(PeerId key) {
    return table
        .get(key)
        .orElseGet(() -> new KeyRecord(isListed(key) ? KeyValidity.VALID : KeyValidity.UNKNOWN));
  }

  List<PeerId> named(Set<String> names) {
    return table.all().entrySet().stream()
        .filter(it -> names.contains(it.getValue().name()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The certified name of each key that has ever shown one. */
  Map<PeerId, String> names() {
    Map<PeerId, String> names = new LinkedHashMap<>();
    table.all().forEach((key, known) -> names.put(key, known.name()));
    names.values().removeIf(String::isEmpty);
    return names;
  }

  /** The keys whose certificates are revoked, and that have shown no valid one since. */
  List<PeerId> revoked() {
    return table.all().entrySet().stream()
        .filter(it -> isRevoked(it.getValue()))
        // A read-only certificate admits a key without ending its retirement.
        .filter(it -> rules.judge(it.getValue().chain()) instanceof Admission.Refused)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  Optional<List<X509Certificate>> revokedChainOf(PeerId key) {
    return table.get(key).filter(AdmittedKeys::isRevoked).map(KeyRecord::chain);
  }

  private static boolean isRevoked(KeyRecord known) {
    return !known.chain().isEmpty() && known.validity().current() == KeyStatus.RETIRED;
  }

  /** A node need not be on its own list. */
  private boolean isListed(PeerId key) {
    return rules.listedKeys().contains(key)
        || (rules.mode() == TrustRules.Mode.LIST && key.equals(self));
  }

  /** Keeps an accepted chain, unless another node's key has a valid one that lasts longer. */
  void onCertified(List<X509Certificate> chain, Member member) {
    PeerId key = PeerIds.of(chain.getFirst());
    String name = CertifiedName.of(chain.getFirst(), member).map(PeerName::text).orElse("");
    var shown =
        new KeyRecord(
            member.readOnly() ? KeyValidity.UNKNOWN : KeyValidity.VALID,
            name,
            chain,
            member.until());
    table.add(key, shown);
    table.update(
        key,
        known ->
            !key.equals(self)
                    && known.validity().current() == KeyStatus.VALID
                    && known.until().isAfter(shown.until())
                ? known
                : shown.with(continued(known, shown.validity().current())));
  }

  /** Judges the keys whose certificates have expired, or all keys after a change of the rules. */
  void review(boolean haveRulesChanged, Instant now) {
    if (haveRulesChanged) {
      rules.listedKeys().forEach(key -> table.add(key, new KeyRecord(KeyValidity.VALID)));
    }
    table
        .all()
        .forEach((key, known) -> {
          boolean hasExpired =
              !known.chain().isEmpty() && !key.equals(self) && now.isAfter(known.until());
          if (haveRulesChanged
              || (hasExpired && known.validity().current() == KeyStatus.VALID && !isListed(key))) {
            // Handshakes must not wait for this validation, and one of them may bring a newer
            // chain.
            KeyStatus status = judge(key, known.chain(), now);
            table.update(
                key, it -> it.chain().equals(known.chain()) ? it.with(continued(it, status)) : it);
          } else if (hasExpired && isUnknownInWholeLog(known.validity())) {
            table.remove(key, known);
          }
        });
  }

  private boolean isUnknownInWholeLog(KeyValidity validity) {
    return validity.current() == KeyStatus.UNKNOWN
        && validity.transitions().stream().allMatch(it -> it.afterSequence() < log.firstSequence());
  }

  /** Only an admission ends a retirement, since revocation lists drop expired certificates. */
  private KeyValidity continued(KeyRecord known, KeyStatus status) {
    return status == KeyStatus.UNKNOWN && known.validity().current() == KeyStatus.RETIRED
        ? known.validity()
        : known.validity().then(log.lastSequence(), status);
  }

  /**
   * Judges a chain that was accepted before, or this node's own. Readers skip for good what arrives
   * while its key is not valid, so a wrong clock must count as little as possible: an accepted
   * chain has begun, and the node's own does not expire here.
   */
  Admission judgeKnown(List<X509Certificate> chain, Instant now) {
    Admission present = rules.judgeAt(chain, now);
    if (present instanceof Admission.Admitted(var member) && member.isPresent()) {
      return present;
    }
    Instant start = rules.startOf(chain);
    return now.isBefore(start) || PeerIds.of(chain.getFirst()).equals(self)
        ? rules.judgeAt(chain, start)
        : present;
  }

  private KeyStatus judge(PeerId key, List<X509Certificate> chain, Instant now) {
    if (chain.isEmpty()) {
      KeyStatus unlisted =
          rules.mode() == TrustRules.Mode.LIST ? KeyStatus.RETIRED : KeyStatus.UNKNOWN;
      return isListed(key) ? KeyStatus.VALID : unlisted;
    }
    return switch (judgeKnown(chain, now)) {
      case Admission.Admitted(var member) ->
          member.map(it -> !it.readOnly()).orElse(isListed(key))
              ? KeyStatus.VALID
              : KeyStatus.UNKNOWN;
      case Admission.Refused refused ->
          refused.why() == Exclusion.REVOKED ? KeyStatus.RETIRED : KeyStatus.UNKNOWN;
    };
  }
}
