package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.LeafRights;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The statements about a leaf's rights in a life without an authority. All nodes know them at once.
 */
final class AssertedGrants {
  private final List<Statement> statements = new ArrayList<>();
  private final Map<String, Claim.WithdrawnRight> withdrawals = new LinkedHashMap<>();
  private LeafGrants grants;

  AssertedGrants(Node leaf, Duration validity) {
    var admission =
        new Claim.Admission(
            leaf.id,
            leaf.id,
            leaf.name,
            false,
            Simulation.EPOCH,
            "admin",
            "",
            Optional.empty(),
            Simulation.EPOCH.plus(validity));
    statements.add(new Statement(1, admission.asLeaf(leaf.rights.first()), "admission of " + leaf));
    grants =
        new LeafGrants(
            leaf.id, Simulation.EPOCH, leaf.rights.first(), Optional.empty(), List.of(), List.of());
  }

  void change(LeafRights rights, Instant now) {
    for (Claim claim : grants.changeTo(rights, LeafRights.NONE, UnaryOperator.identity(), now)) {
      int version = statements.size() + 1;
      statements.add(
          new Statement(version, claim, "statement " + version + " about " + grants.member()));
      if (claim instanceof Claim.WithdrawnRight withdrawal) {
        withdrawals.put(withdrawal.id(), withdrawal);
      } else if (claim instanceof Claim.Rights change) {
        grants =
            new LeafGrants(
                grants.member(),
                grants.joined(),
                rights,
                Optional.of(change),
                List.copyOf(withdrawals.values()),
                List.of());
      }
    }
  }

  LeafGrants grants() {
    return grants;
  }

  List<Statement> statements() {
    return statements;
  }
}
