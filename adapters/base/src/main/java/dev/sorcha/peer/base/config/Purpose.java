package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.config.SecuritySettings.Trust;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A property of a node that must not disappear by accident, because the node would then delete its
 * transactions, give them to strangers or accept forgeries. The data folder remembers it.
 */
public enum Purpose {
  ARCHIVE(
      "an archive node, but Retention.Archive is not set: the node would delete its history",
      "set Retention.Archive to true"),
  PRIVATE_NETWORK(
      "a member of a private network, but network/ is missing: the node would give the"
          + " network's transactions to any peer",
      "put network/ back from a backup, or join again with 'network join'"),
  MEMBERS_ONLY(
      "a node that accepts only members of its private network, but it would now accept any peer",
      "remove Security.Trust: open, or run 'sorcha-peer network close'"),
  ALLOW_LIST(
      "a node with an allow list, but Security.AllowedPeers is not in force: the node would accept"
          + " peers that are not listed",
      "set Security.AllowedPeers"),
  TRUSTED_CAS(
      "a node that requires certificates, but Security.TrustedCAs is not in force: the node would"
          + " accept peers without one",
      "set Security.TrustedCAs"),
  VALIDATION(
      "a validating node, but TransactionDistribution.Validate is not set: the node would store and"
          + " forward invalid transactions",
      "set TransactionDistribution.Validate to true");

  private final String danger;
  private final String remedy;

  Purpose(String danger, String remedy) {
    this.danger = danger;
    this.remedy = remedy;
  }

  /** The purposes that these settings give a node. Membership is not a setting. */
  public static Set<Purpose> of(NodeSettings settings) {
    Set<Purpose> purposes = EnumSet.noneOf(Purpose.class);
    SecuritySettings security = settings.security();
    if (settings.retention().archive()) {
      purposes.add(ARCHIVE);
    }
    if (settings.gossip().validates()) {
      purposes.add(VALIDATION);
    }
    Trust trust =
        security.trust().orElse(security.trustedCas().isPresent() ? Trust.CA : Trust.LIST);
    if (trust == Trust.LIST && security.allowedPeers().isPresent()) {
      purposes.add(ALLOW_LIST);
    }
    if (trust == Trust.CA && security.trustedCas().isPresent()) {
      purposes.add(TRUSTED_CAS);
    }
    return purposes;
  }

  /** The name in the data folder and on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The purpose with this {@link #word}. */
  public static Optional<Purpose> named(String word) {
    return Arrays.stream(values()).filter(purpose -> purpose.word().equals(word)).findFirst();
  }

  /** The words of all purposes, for messages. */
  public static String words() {
    return Arrays.stream(values()).map(Purpose::word).collect(Collectors.joining(", "));
  }

  /** The message that refuses a start or a reload without this purpose. */
  public String refusal() {
    return "the data folder belongs to %s (%s; if the change is intended, start once with --drop %s)"
        .formatted(danger, remedy, word());
  }
}
