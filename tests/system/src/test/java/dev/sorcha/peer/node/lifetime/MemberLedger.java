package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the operators did, kept outside the nodes. It never asks a roster which keys belong
 * together.
 *
 * <p>A statement is lost if every disk that holds it is destroyed or restored, or belongs to a
 * removed member. So the ledger distinguishes machines that must be members, machines that a given
 * node must refuse, and the rest, about which nothing is promised.
 */
final class MemberLedger {

  /** The member that each key was ever used by. */
  private final Map<PeerId, PeerId> memberOfKey = new HashMap<>();

  private final Map<PeerId, Long> removedAt = new HashMap<>();
  private final Set<PeerId> keysToReplace = new HashSet<>();

  void onKey(PeerId key, PeerId member) {
    memberOfKey.put(key, member);
  }

  /** A change of this key was requested, whether or not it was answered. */
  void onChangeRequested(PeerId key) {
    keysToReplace.add(key);
  }

  void onRemoved(Removal removal, long nanos) {
    removedAt.putIfAbsent(memberOfKey.get(removal.peer()), nanos);
  }

  long removedAt(PeerId member) {
    return removedAt.getOrDefault(member, Holdings.NEVER);
  }

  boolean mayBeReplaced(PeerId key) {
    return keysToReplace.contains(key);
  }

  /** Whether nobody has ever removed this machine's member, or replaced the key that it has. */
  boolean mustBeMember(Member machine) {
    return !machine.destroyed && !machine.hasReplacedKey && !removedAt.containsKey(machine.id);
  }

  /** Whether a node holds a removal of any key of this machine's member, or of its present key. */
  boolean mustRefuse(MemberRun node, Member machine) {
    List<Removal> held = Statement.removalsIn(node.statements.all());
    return held.stream()
        .anyMatch(removal ->
            removal.peer().equals(machine.node().id())
                || (removal.successor().isEmpty()
                    && machine.id.equals(memberOfKey.get(removal.peer()))));
  }
}
