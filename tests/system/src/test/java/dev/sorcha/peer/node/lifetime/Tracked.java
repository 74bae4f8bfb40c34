package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A transaction that an application has submitted, and what the ledger knows about it. */
final class Tracked {
  final int number;
  final Transaction transaction;

  /** When a node first accepted it; negative before that. */
  long acceptedAt = -1;

  /** Whether every submission of it was refused with a code that promises that nothing is kept. */
  boolean isRefused;

  boolean wasDeadLetter;

  /** The nodes that have given it up with good cause, and have not released it since. */
  final Set<Node> deadLetterAt = new HashSet<>();

  int submissions;

  /** Whether validators reject it. No node is owed it. */
  boolean isForged;

  /** Its topic, if it is a genuine envelope. */
  Optional<String> topic = Optional.empty();

  /** The nodes that have accepted it and have not reported custody, with the time of acceptance. */
  final Map<Node, Long> pending = new LinkedHashMap<>();

  /** The nodes that have reported custody since they were last given it. */
  final Set<Node> releasedAt = new HashSet<>();

  /** When a peer last acknowledged it, by the node that was told and then by that peer. */
  final Map<Node, Map<PeerId, Long>> acknowledgements = new HashMap<>();

  Tracked(int number, Transaction transaction) {
    this.number = number;
    this.transaction = transaction;
  }

  TxId id() {
    return transaction.id();
  }

  Map<PeerId, Long> acknowledgementsTo(Node node) {
    return acknowledgements.computeIfAbsent(node, _ -> new HashMap<>());
  }

  @Override
  public String toString() {
    return "#" + number + " (" + id().shortHex() + ")";
  }
}
