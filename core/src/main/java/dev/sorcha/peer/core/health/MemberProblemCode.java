package dev.sorcha.peer.core.health;

import java.util.Arrays;
import java.util.Optional;

/** The problems that a node reports about other members, in addition to their own findings. */
public enum MemberProblemCode {
  NO_SUMMARY(
      "member.no-summary",
      Severity.INFO,
      "Shares no summary",
      "The member is online, but its health and figures are unknown.",
      "upgrade it, set ShareSummary to true on it, and let gRPC streams through to it"),
  SILENT(
      "member.silent",
      Severity.CRITICAL,
      "Cut off or frozen",
      "No reachable member has heard from it lately. Its figures are the last that it sent.",
      "check its machine and its connection, and run 'sorcha-peer health' there"),
  GONE(
      "member.gone",
      Severity.CRITICAL,
      "Down or unreachable",
      "No member hears from it, and this node knows of no clean stop. It may have crashed, or been"
          + " stopped before this node's last start.",
      "start it again; if it is lost, run 'sorcha-peer network remove NAME' on the authority"),
  LEFT(
      "member.left",
      Severity.WARNING,
      "Shut down",
      "The member was stopped cleanly.",
      "start it again; if it is retired, run 'sorcha-peer network remove NAME' on the authority"),
  REVOKED(
      "member.revoked",
      Severity.INFO,
      "Revoked",
      "A revocation list has the member's certificate, so the other nodes refuse it.",
      "nothing, unless it should return; it then needs a new certificate"),
  UNVERIFIED(
      "member.unverified",
      Severity.WARNING,
      "Not heard from",
      "The member was admitted, but has given no sign of life since this node started.",
      "start it, or run 'sorcha-peer health' there if it is running"),
  LEAF_AWAY(
      "member.leaf-away",
      Severity.INFO,
      "Leaf is away",
      "The leaf is switched off or reaches no hub. Its hubs keep its messages, and report"
          + " history.retention-filling before they run out of space.",
      "if it should be online, start it, or run 'sorcha-peer health' there"),
  ARCHIVE_DIFFERS(
      "archive.differs",
      Severity.WARNING,
      "The archive lacks transactions",
      "Another archive has transactions that this one lacks, although neither has stored any for 30"
          + " seconds.",
      "run 'sorcha-peer health' on that member, and import an export of the other archive there"),
  SUBSCRIBER_STUCK(
      "subscriber.stuck",
      Severity.WARNING,
      "A subscriber is stuck",
      "Transactions are waiting for an application or sink that acknowledges nothing. The member's"
          + " own health check reports this about a minute later, as subscriber.lagging.",
      "run 'sorcha-peer subscribers' on that member, then start the application or read its log");

  private final String word;
  private final Severity severity;
  private final String title;
  private final String meaning;
  private final String remedy;

  MemberProblemCode(String word, Severity severity, String title, String meaning, String remedy) {
    this.word = word;
    this.severity = severity;
    this.title = title;
    this.meaning = meaning;
    this.remedy = remedy;
  }

  public static Optional<MemberProblemCode> of(String word) {
    return Arrays.stream(values()).filter(code -> code.word.equals(word)).findFirst();
  }

  /** The code in JSON and in commands. */
  public String word() {
    return word;
  }

  public Severity severity() {
    return severity;
  }

  public String title() {
    return title;
  }

  public String meaning() {
    return meaning;
  }

  public String remedy() {
    return remedy;
  }

  /** The remedy in a network that has no member list from which to remove somebody. */
  public String remedyWithoutMemberList() {
    return this == GONE || this == LEFT
        ? "start it again; to forget it instead, run 'sorcha-peer peers rm ID'"
        : remedy;
  }

  MemberHealth.Problem problem(String detail) {
    return problem(severity, detail);
  }

  MemberHealth.Problem problem(Severity shown, String detail) {
    return new MemberHealth.Problem(word, shown, title, detail);
  }
}
