package dev.sorcha.peer.core.health;

import java.util.ArrayList;
import java.util.List;

/** The findings about tables of values. */
final class ValueRules {

  private static final int MAX_NAMED = 5;

  private ValueRules() {}

  /**
   * @param isCatchingUp whether a snapshot may be among what the node has yet to read
   */
  static List<Finding> of(ValueFacts facts, boolean isCatchingUp) {
    List<Finding> found = new ArrayList<>();
    if (!facts.problem().isEmpty()) {
      found.add(new Finding(FindingCode.VALUES_FAILING, Text.plain(facts.problem())));
    }
    if (!facts.paused().isEmpty()) {
      found.add(paused(facts.paused()));
    }
    ValueFacts.Copies copies = facts.copies();
    copies
        .oversized()
        .map(it -> naming(FindingCode.VALUES_TOO_LARGE, "does not fit", it))
        .ifPresent(found::add);
    if (!isCatchingUp) {
      copies
          .incomplete()
          .map(it -> naming(FindingCode.VALUES_INCOMPLETE, "is incomplete", it))
          .ifPresent(found::add);
      copies
          .overdue()
          .map(it -> naming(FindingCode.VALUES_OVERDUE, "is overdue", it))
          .ifPresent(found::add);
    }
    List<ValueFacts.Problem> unrepeated = facts.unrepeated();
    if (!unrepeated.isEmpty()) {
      var tables = new ValueFacts.Affected(unrepeated.getFirst(), unrepeated.size());
      found.add(naming(FindingCode.VALUES_UNREPEATED, "was not repeated", tables));
    }
    return found;
  }

  /** A table that needs the operator comes first. */
  private static Finding paused(List<ValueFacts.Paused> tables) {
    ValueFacts.Paused table =
        tables.stream()
            .filter(it -> it.uncompared().isEmpty())
            .findFirst()
            .orElse(tables.getFirst());
    String cause = "the node does not publish its table " + table.topic();
    String others = tables.size() == 1 ? "" : "; " + tables.size() + " tables are paused in all";
    String replace = "run 'sorcha-peer values replace %s FILE'".formatted(table.topic());
    if (!table.ahead().isEmpty()) {
      return new Finding(
          FindingCode.VALUES_PAUSED,
          cause + " until it has the newer messages that are at " + names(table.ahead()) + others,
          "wait while the node catches up. If those messages are pruned or too large, take the"
              + " values from such a member, and "
              + replace);
    }
    if (!table.uncompared().isEmpty()) {
      return new Finding(
          FindingCode.VALUES_PAUSED,
          cause + " until it has been compared with " + names(table.uncompared()) + others,
          "connect those members, upgrade any that run 0.5.0, or remove those that will not return."
              + " To give up the changes that only they may have, "
              + replace);
    }
    return new Finding(
        FindingCode.VALUES_PAUSED,
        cause + ", and cannot tell whether it has the newest values" + others,
        "put the right values into a file, and " + replace);
  }

  private static String names(List<String> members) {
    int more = members.size() - MAX_NAMED;
    return String.join(", ", members.stream().limit(MAX_NAMED).toList())
        + (more > 0 ? " and " + Text.count(more, "other member") : "");
  }

  private static Finding naming(FindingCode code, String what, ValueFacts.Affected tables) {
    ValueFacts.Problem first = tables.first();
    return new Finding(
        code,
        "the table %s of %s %s (%s)%s"
            .formatted(
                first.topic(),
                first.origin(),
                what,
                Text.plain(first.detail()),
                others(tables.count() - 1)));
  }

  private static String others(int count) {
    return count == 0 ? "" : "; the same holds for " + Text.count(count, "other table");
  }
}
