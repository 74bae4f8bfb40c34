package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings about topics. */
public final class TopicRules {
  /** Keys are refused from 94%, and strands are forgotten at 100%. */
  private static final int WARNING_PERCENT = 75;

  /** An origin with this much of the retention shortens it noticeably for all others. A guess. */
  private static final int DOMINANT_PERCENT = 25;

  /** More than one leaf can have, so that it cannot hide the others. */
  private static final int MAX_NAMED_STRANDS = 6;

  private TopicRules() {}

  static List<Finding> of(Facts node) {
    TopicFacts facts = node.messages().topics();
    boolean isDiskLow = node.storage().low();
    List<Finding> found = new ArrayList<>();
    unready(facts).ifPresent(found::add);
    if (!facts.isRebuilding() && !facts.damage().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.TOPIC_INDEX_REBUILT,
              "topics.db was damaged: " + Text.plain(facts.damage())));
    }
    facts.stall().ifPresent(stall -> found.add(stalled(stall, node)));
    if (!facts.unrecovered().isEmpty()) {
      found.add(unrecovered(facts.unrecovered()));
    }
    nearlyFull(FindingCode.STRANDS_NEARLY_FULL, "pairs of origin and topic", facts.strandShare())
        .map(full ->
            new Finding(
                full.code(),
                full.cause()
                    + facts
                        .origins()
                        .strands()
                        .map(it -> "; " + it.origin() + " alone takes " + it.percent() + "%")
                        .orElse("")))
        .ifPresent(found::add);
    facts
        .origins()
        .retention()
        // A low disk leaves no room, so even a single message can take a large share.
        .filter(it -> !isDiskLow && it.isOtherLeaf() && it.percent() >= DOMINANT_PERCENT)
        .ifPresent(it -> found.add(new Finding(FindingCode.LEAF_FILLS_RETENTION, describe(it))));

    nearlyFull(FindingCode.RETRY_KEYS_NEARLY_FULL, "idempotency keys", facts.retryKeyShare())
        .ifPresent(found::add);
    return found;
  }

  /** Returns why applications cannot use topics now; empty if they can. */
  public static Optional<Finding> unready(TopicFacts facts) {
    if (!facts.indexProblem().isEmpty()) {
      return Optional.of(new Finding(FindingCode.TOPIC_INDEX_FAILING, facts.indexProblem()));
    }
    return facts.isRebuilding()
        ? Optional.of(
            new Finding(
                FindingCode.TOPIC_INDEX_REBUILDING,
                "the node is rebuilding topics.db from its log"))
        : Optional.empty();
  }

  /** Names the origin that fills the retention, if there is one. */
  static Optional<String> dominantOrigin(TopicFacts facts) {
    return facts
        .origins()
        .retention()
        .filter(it -> it.percent() >= DOMINANT_PERCENT)
        .map(TopicRules::describe);
  }

  private static String describe(OriginFacts.Share retention) {
    return "the messages of %s take %d%% of what this node can keep"
        .formatted(retention.origin(), retention.percent());
  }

  private static Finding stalled(TopicFacts.Stall stall, Facts node) {
    int waitingStrands = node.messages().topics().waitingStrands();
    String cause =
        "the node holds back %s of %s in %s, and has waited %s for %s%s"
            .formatted(
                Text.count(stall.messages(), "message"),
                stall.origin(),
                stall.topic(),
                Text.span(stall.duration()),
                stall.lacking().isEmpty()
                    ? "earlier ones"
                    : "number " + String.join(", ", stall.lacking()),
                waitingStrands > 1
                    ? "; " + waitingStrands + " pairs of origin and topic are waiting"
                    : "");
    String remedy =
        "%s. To go on without the missing messages, run 'sorcha-peer topics release %s'. 'sorcha-peer topics waiting' lists all waits"
            .formatted(advice(stall, node), stall.topic());
    return new Finding(FindingCode.MESSAGES_STALLED, cause, remedy);
  }

  /** Asks for a connection only if it is missing. On a thin line, a message can take minutes. */
  private static String advice(TopicFacts.Stall stall, Facts node) {
    NodeStatus status = node.status();
    if (stall.awaitsArchive()) {
      return status.history().phase() == NodeStatus.HistoryPhase.FETCHING
          ? "wait, because this node is still fetching the older history from an archive node"
          : "connect this node to an archive node, from which it expects the older history";
    }
    if (isConnected(stall.origin(), node)) {
      return "wait, because %s is connected, and the missing messages may still be on their way"
          .formatted(stall.origin());
    }
    if (status.catchingUp().backlog().isPresent()) {
      return "wait, because this node is still catching up";
    }
    return "if %s is online elsewhere, wait for its messages. Otherwise, connect it or a member that has them"
        .formatted(stall.origin());
  }

  /** Compares names, because an origin may be linked under a newer key. */
  private static boolean isConnected(String origin, Facts node) {
    PeerNames names = node.names();
    return Stream.concat(
            node.status().leaves().stream(),
            node.status().peers().stream()
                .filter(it -> it.reachable() && it.presence() != NodeStatus.Presence.SILENT)
                .map(it -> it.info().id()))
        .anyMatch(id ->
            origin.equals(id.shortHex())
                || (names.isCertified(id) && origin.equals(names.text(id))));
  }

  private static Finding unrecovered(List<TopicFacts.Unrecovered> strands) {
    List<String> named =
        strands.stream()
            .limit(MAX_NAMED_STRANDS)
            .map(it ->
                "of %s in %s (%s)"
                    .formatted(
                        it.origin(),
                        it.topic(),
                        it.isGranted() ? "the leaf cannot supply them" : "its right has ended"))
            .toList();
    int others = strands.size() - named.size();
    return new Finding(
        FindingCode.LEAF_MESSAGES_UNRECOVERED,
        "the node lacks messages "
            + String.join(", ", named)
            + (others > 0 ? ", and in at least " + Text.count(others, "other case") : ""));
  }

  private static Optional<Finding> nearlyFull(FindingCode code, String subject, double share) {
    long percent = Math.round(100 * share);
    return percent < WARNING_PERCENT
        ? Optional.empty()
        : Optional.of(new Finding(code, subject + " take " + percent + "% of their limit"));
  }
}
