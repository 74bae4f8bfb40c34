package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * One member of the network, as this node sees it.
 *
 * @param silence the time since its last sign of life; empty if this node knows of none
 * @param summary its last summary; empty if it shares none
 * @param problems the worst first
 */
public record MemberHealth(
    PeerId id,
    State state,
    Optional<Duration> silence,
    Optional<SharedSummary.Aged> summary,
    List<Problem> problems,
    boolean isLeaf) {

  public MemberHealth {
    problems =
        problems.stream().sorted(Comparator.comparing(Problem::severity).reversed()).toList();
  }

  public enum State {
    ONLINE,
    /** Nobody has heard of it lately. */
    SILENT,
    /** It is silent, and this node's link to it broke. */
    GONE,
    /** It said goodbye. */
    LEFT,
    /** Its certificate is revoked, so it is no member any more. */
    REVOKED,
    /** It was admitted, but this node has not heard of it since its own start. */
    UNVERIFIED;

    /** The name in JSON and in commands. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A finding of the member, or this node's finding about it. */
  public record Problem(String code, Severity severity, String title, String detail) {}

  /**
   * Derives the problems. Those of a member that is away are the last ones that it reported.
   *
   * @param sharing whether this node exchanges summaries, and so can expect news
   */
  static MemberHealth of(
      PeerId id,
      State state,
      Optional<Duration> silence,
      Optional<SharedSummary.Aged> summary,
      boolean sharing) {
    List<Problem> problems = new ArrayList<>();
    String since = silence.map(time -> " for " + Text.span(time)).orElse("");
    switch (state) {
      case ONLINE -> {
        if (summary.isEmpty() && sharing) {
          problems.add(
              MemberProblemCode.NO_SUMMARY.problem("it has ShareSummary off, or has no stream"));
        }
      }
      case SILENT -> problems.add(MemberProblemCode.SILENT.problem("no sign of life" + since));
      case GONE -> problems.add(MemberProblemCode.GONE.problem("no sign of life" + since));
      case LEFT -> problems.add(MemberProblemCode.LEFT.problem("stopped" + since));
      case REVOKED ->
          problems.add(
              MemberProblemCode.REVOKED.problem("its authority has revoked its certificate"));
      case UNVERIFIED ->
          problems.add(
              MemberProblemCode.UNVERIFIED.problem(
                  sharing ? Severity.WARNING : Severity.INFO,
                  "no sign of life since this node started"));
    }
    summary.ifPresent(aged -> problems.addAll(reported(aged.shared().summary(), state)));
    return new MemberHealth(id, state, silence, summary, problems, false);
  }

  /** The same for a leaf. Nothing depends on it, so its absence is only a note. */
  static MemberHealth ofLeaf(
      PeerId id, State state, Optional<Duration> silence, Optional<SharedSummary.Aged> summary) {
    List<Problem> problems = new ArrayList<>();
    if (state != State.ONLINE) {
      String since = silence.map(time -> "for " + Text.span(time)).orElse("lately");
      problems.add(
          MemberProblemCode.LEAF_AWAY.problem(
              (state == State.LEFT ? "stopped " : "no sign of life ") + since));
    }
    summary.ifPresent(aged -> problems.addAll(reported(aged.shared().summary(), state)));
    return new MemberHealth(id, state, silence, summary, problems, true);
  }

  private static List<Problem> reported(NodeSummary summary, State state) {
    List<Problem> problems = new ArrayList<>();
    for (NodeSummary.Problem finding : summary.findings()) {
      Severity severity = state == State.ONLINE ? severity(finding.severity()) : Severity.INFO;
      problems.add(new Problem(finding.code(), severity, finding.title(), finding.detail()));
    }
    List<String> stuck = summary.stuckSubscribers();
    if (!stuck.isEmpty()) {
      MemberProblemCode code = MemberProblemCode.SUBSCRIBER_STUCK;
      problems.add(
          new Problem(
              code.word(),
              state == State.ONLINE ? code.severity() : Severity.INFO,
              stuck.size() == 1 ? code.title() : "Subscribers are stuck",
              "deliveries wait for " + String.join(", ", stuck)));
    }
    return problems;
  }

  /** A later version may know more words, which count as warnings. */
  private static Severity severity(String word) {
    return Arrays.stream(Severity.values())
        .filter(severity -> severity.word().equals(word))
        .findFirst()
        .orElse(Severity.WARNING);
  }

  MemberHealth with(Problem further) {
    return new MemberHealth(
        id,
        state,
        silence,
        summary,
        Stream.concat(problems.stream(), Stream.of(further)).toList(),
        isLeaf);
  }

  public boolean isOnline() {
    return state == State.ONLINE;
  }

  /**
   * What the member says that it lacks; empty if it is away. It is also empty if it cannot tell.
   */
  OptionalLong reportedBehind() {
    if (!isOnline()
        || summary.isEmpty()
        || reports(FindingCode.TRANSACTION_TOO_LARGE)
        || problems.stream().anyMatch(it -> OwnSummary.hidesLag(it.code()))) {
      return OptionalLong.empty();
    }
    NodeSummary.Figures figures = summary.get().shared().summary().figures();
    // The two overlap, because an archive node's log also lists the recent transactions.
    return OptionalLong.of(Math.max(figures.behind(), figures.historyRemaining()));
  }

  /** Whether its last summary has this finding. */
  boolean reports(FindingCode code) {
    return problems.stream().anyMatch(it -> it.code().equals(code.word()));
  }

  /** The severity of the worst problem; empty if there is none. */
  public Optional<Severity> severity() {
    return problems.stream().findFirst().map(Problem::severity);
  }

  public boolean needsAttention() {
    return severity().filter(worst -> worst != Severity.INFO).isPresent();
  }

  /**
   * The {@link SharedSummary#linkTo} of the peers that it last reported; none for an absent leaf.
   */
  List<Integer> links() {
    return summary
        .filter(_ -> !isLeaf || isOnline())
        .map(aged -> aged.shared().links())
        .orElse(List.of());
  }
}
