package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PrintableText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a node says about itself to the operators of other nodes. The constructor limits every text,
 * list and figure, and replaces characters that could control a terminal.
 *
 * @param name chosen by the node; only an admission certifies it
 * @param health the word of the node's verdict
 * @param findings its worst findings, the worst first
 * @param stuckSubscribers the names of some subscribers that do not work off their backlog
 * @param lags what members without a link to the node have yet to read of its log
 * @param sizeLimit a size of transaction that the node and all its peers accept; 0 if unknown
 * @param contents empty unless it is an archive that has counted its transactions
 * @param revocations what it knows from the lists of a company's own authorities
 * @param tables the tables of values that it keeps
 */
public record NodeSummary(
    String name,
    String version,
    boolean readOnly,
    boolean archive,
    Instant certificateUntil,
    String health,
    List<Problem> findings,
    List<String> stuckSubscribers,
    Figures figures,
    List<Lag> lags,
    int sizeLimit,
    Optional<ArchiveContents> contents,
    Revocations revocations,
    Tables tables) {

  public static final int MAX_FINDINGS = 3;
  public static final int MAX_SUBSCRIBERS = 5;
  public static final int MAX_LAGS = 128;

  /** The longest name of a node or a subscriber. */
  private static final int MAX_NAME = 64;

  private static final int MAX_WORD = 40;
  private static final int MAX_DETAIL = 160;

  public NodeSummary {
    name = PrintableText.of(name, MAX_NAME);
    version = PrintableText.of(version, MAX_WORD);
    health = PrintableText.of(health, MAX_WORD);
    findings = findings.stream().limit(MAX_FINDINGS).toList();
    stuckSubscribers =
        stuckSubscribers.stream()
            .limit(MAX_SUBSCRIBERS)
            .map(subscriber -> PrintableText.of(subscriber, MAX_NAME))
            .toList();
    sizeLimit = Math.max(0, sizeLimit);
    lags = lags.stream().limit(MAX_LAGS).toList();
  }

  /** The summary of a node without revocation lists that does not report its tables. */
  public NodeSummary(
      String name,
      String version,
      boolean readOnly,
      boolean archive,
      Instant certificateUntil,
      String health,
      List<Problem> findings,
      List<String> stuckSubscribers,
      Figures figures,
      List<Lag> lags,
      int sizeLimit,
      Optional<ArchiveContents> contents) {
    this(
        name,
        version,
        readOnly,
        archive,
        certificateUntil,
        health,
        findings,
        stuckSubscribers,
        figures,
        lags,
        sizeLimit,
        contents,
        new Revocations(List.of(), List.of()),
        Tables.UNKNOWN);
  }

  public NodeSummary with(Tables other) {
    return new NodeSummary(
        name,
        version,
        readOnly,
        archive,
        certificateUntil,
        health,
        findings,
        stuckSubscribers,
        figures,
        lags,
        sizeLimit,
        contents,
        revocations,
        other);
  }

  /**
   * Some of a node's tables of values.
   *
   * @param listsAll whether it keeps no others
   */
  public record Tables(List<TableVersion> listed, boolean listsAll) {

    public static final int MAX = 16;
    public static final Tables NONE = new Tables(List.of(), true);
    public static final Tables UNKNOWN = new Tables(List.of(), false);

    public Tables {
      listsAll &= listed.size() <= MAX;
      listed = listed.stream().limit(MAX).toList();
    }
  }

  /**
   * A node's copy of a table.
   *
   * @param table a hash of its topic and origin
   */
  public record TableVersion(long table, long version, boolean isComplete) {
    public TableVersion {
      version = Math.clamp(version, 0, Figures.MAX);
    }
  }

  /**
   * The revocation lists of a node, and their effect.
   *
   * @param lists the newest first
   * @param peers the {@link SharedSummary#linkTo} of its former peers that are revoked
   */
  public record Revocations(List<RevocationList> lists, List<Integer> peers) {

    public static final int MAX_LISTS = 8;
    public static final int MAX_PEERS = 32;

    public Revocations {
      lists = lists.stream().limit(MAX_LISTS).toList();
      peers = peers.stream().limit(MAX_PEERS).toList();
    }
  }

  /** The name of a revocation list's issuer, and its date. */
  public record RevocationList(String issuer, Instant issuedAt) {
    public RevocationList {
      issuer = PrintableText.of(issuer, MAX_NAME);
    }
  }

  /**
   * What an archive holds.
   *
   * @param isIdle whether it has stored nothing for a while, and is fetching nothing
   * @param sameThrough the count through which it has matched every other archive that is online
   */
  public record ArchiveContents(Inventory inventory, boolean isIdle, long sameThrough) {
    public ArchiveContents {
      inventory =
          new Inventory(Math.clamp(inventory.transactions(), 0, Figures.MAX), inventory.digest());
      sameThrough = Math.clamp(sameThrough, 0, inventory.transactions());
    }
  }

  /**
   * The number of records after a member's cursor.
   *
   * @param member its {@link SharedSummary#linkTo}
   */
  public record Lag(int member, long transactions) {

    public Lag {
      transactions = Math.clamp(transactions, 0, Figures.MAX);
    }
  }

  /** A finding as text, because the reader may run a version that does not know its code. */
  public record Problem(String code, String severity, String title, String detail) {
    public Problem {
      code = PrintableText.of(code, MAX_WORD);
      severity = PrintableText.of(severity, MAX_WORD);
      title = PrintableText.of(title, MAX_NAME);
      detail = PrintableText.of(detail, MAX_DETAIL);
    }
  }

  /**
   * The figures that change while a node works. None is negative, or too large for JavaScript.
   *
   * @param outbox accepted transactions that are not in custody
   * @param behind transactions that the node knows of and has not fetched yet
   * @param historyRemaining positions of an archive's log that it has yet to read
   * @param traffic empty if the node has not reported it
   */
  public record Figures(
      long outbox,
      long deadLetters,
      long diskFreeBytes,
      long diskTotalBytes,
      long behind,
      long historyRemaining,
      Optional<Traffic> traffic) {

    private static final long MAX = 1L << 53;

    public Figures {
      outbox = Math.clamp(outbox, 0, MAX);
      deadLetters = Math.clamp(deadLetters, 0, MAX);
      diskFreeBytes = Math.clamp(diskFreeBytes, 0, MAX);
      diskTotalBytes = Math.clamp(diskTotalBytes, 0, MAX);
      behind = Math.clamp(behind, 0, MAX);
      historyRemaining = Math.clamp(historyRemaining, 0, MAX);
    }
  }

  /**
   * What a node has exchanged with all its peers since its start, and what it has yet to send.
   *
   * @param outboxBytes the size of the outbox and the dead letters
   * @param outboxWaitSeconds the wait of the oldest entry. It is limited to the uptime, because
   *     only the wall clock, which may be wrong, could measure the time before the start
   */
  public record Traffic(
      long uptimeSeconds,
      long sentBytes,
      long receivedBytes,
      long outboxBytes,
      long outboxWaitSeconds) {

    public Traffic {
      uptimeSeconds = Math.clamp(uptimeSeconds, 0, Integer.MAX_VALUE);
      sentBytes = Math.clamp(sentBytes, 0, Figures.MAX);
      receivedBytes = Math.clamp(receivedBytes, 0, Figures.MAX);
      outboxBytes = Math.clamp(outboxBytes, 0, Figures.MAX);
      outboxWaitSeconds = Math.clamp(outboxWaitSeconds, 0, uptimeSeconds);
    }
  }
}
