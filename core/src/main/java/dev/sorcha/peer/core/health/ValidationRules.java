package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.List;

/** The findings about the validator. */
final class ValidationRules {

  private ValidationRules() {}

  static List<Finding> of(ValidationFacts facts, PeerNames names) {
    List<Finding> found = new ArrayList<>();
    facts
        .absence()
        .ifPresent(it -> found.add(new Finding(FindingCode.VALIDATOR_ABSENT, describe(it))));
    if (facts.setAside() > 0) {
      found.add(
          new Finding(
              FindingCode.VALIDATOR_FAILED,
              "the validator has failed on " + Text.count(facts.setAside(), "transaction")));
    }
    if (!facts.senders().isEmpty()) {
      ValidationFacts.Sender latest = facts.senders().getLast();
      int others = facts.senders().size() - 1;
      found.add(
          new Finding(
              FindingCode.VALIDATOR_DISAGREES,
              "rejected %s from %s%s; the latest reason: %s"
                  .formatted(
                      Text.count(latest.count(), "transaction"),
                      names.label(latest.peer()),
                      others == 0 ? "" : ", and more from " + Text.count(others, "other peer"),
                      Text.plain(latest.reason()))));
    }
    return found;
  }

  private static String describe(ValidationFacts.Absence absence) {
    String oldest = absence.oldest().map(TxId::shortHex).orElse("");
    return switch (absence.cause()) {
      case NO_CALL ->
          "no validator is calling" + (oldest.isEmpty() ? "" : "; the first to wait was " + oldest);
      case NO_VERDICT -> "the validator gives no verdict on " + oldest;
      case NO_ROOM -> "the validator fails on " + oldest + ", and no further copy can be set aside";
    };
  }
}
