package dev.sorcha.peer.core.health;

import java.util.ArrayList;
import java.util.List;

/** Derives the current findings from the facts. */
public final class Rules {

  private Rules() {}

  /** The current findings, in the order of {@link FindingCode}, each code at most once. */
  public static List<Finding> findings(Facts facts) {
    List<Finding> found = new ArrayList<>();
    found.addAll(MachineRules.of(facts));
    found.addAll(NetworkRules.of(facts));
    found.addAll(MembershipRules.of(facts));
    found.addAll(TransactionRules.of(facts));
    found.addAll(ValidationRules.of(facts.validation(), facts.names()));
    found.addAll(TopicRules.of(facts));
    found.addAll(
        ValueRules.of(facts.messages().values(), CatchUpRules.progress(facts).isPresent()));
    found.addAll(CatchUpRules.of(facts));
    found.sort((a, b) -> a.code().compareTo(b.code()));
    return found;
  }
}
