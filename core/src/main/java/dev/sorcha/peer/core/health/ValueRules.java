package dev.sorcha.peer.core.health;

import java.util.ArrayList;
import java.util.List;

/** The findings about tables of values. */
final class ValueRules {

  private ValueRules() {}

  static List<Finding> of(ValueFacts facts) {
    List<Finding> found = new ArrayList<>();
    if (!facts.problem().isEmpty()) {
      found.add(new Finding(FindingCode.VALUES_FAILING, Text.plain(facts.problem())));
    }
    if (!facts.paused().isEmpty()) {
      found.add(paused(facts));
    }
    if (!facts.oversized().isEmpty()) {
      found.add(naming(FindingCode.VALUES_TOO_LARGE, "does not fit", facts.oversized()));
    }
    if (!facts.unrepeated().isEmpty()) {
      found.add(naming(FindingCode.VALUES_UNREPEATED, "was not repeated", facts.unrepeated()));
    }
    return found;
  }

  private static Finding paused(ValueFacts facts) {
    String topic = facts.paused().getFirst();
    return new Finding(
        FindingCode.VALUES_PAUSED,
        "the node does not publish its table " + topic + others(facts.paused().size() - 1),
        ("check the values, then run 'sorcha-peer values list %1$s --origin %2$s --output json |"
                + " sorcha-peer values replace %1$s -'. If another node has a newer version, run"
                + " the first command there")
            .formatted(topic, facts.ownName()));
  }

  private static Finding naming(FindingCode code, String what, List<ValueFacts.Problem> tables) {
    ValueFacts.Problem first = tables.getFirst();
    return new Finding(
        code,
        "the table %s of %s %s (%s)%s"
            .formatted(
                first.topic(),
                first.origin(),
                what,
                Text.plain(first.detail()),
                others(tables.size() - 1)));
  }

  private static String others(int count) {
    return count == 0 ? "" : "; the same holds for " + Text.count(count, "other table");
  }
}
