package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.Contents;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The JSON document about the health of all members. Every age is measured at the response. */
public final class NetworkStatusJson {

  public static final String SCHEMA = "network-status/v1";

  private NetworkStatusJson() {}

  /**
   * The whole network as this node sees it.
   *
   * @param sharing whether this node exchanges summaries; if not, it knows only its own peers
   * @param attention the number of members with a warning or a critical problem
   * @param groups the number of different groups of members; 1 if all are online
   * @param members those that need attention first, and otherwise in the order of their names
   * @param archives null unless two archive nodes are online
   * @param tables at most 64 tables of values that this node writes
   */
  public record Overview(
      String schema,
      String network,
      String self,
      boolean sharing,
      String headline,
      int attention,
      int groups,
      List<Member> members,
      List<Link> links,
      @Nullable Archives archives,
      List<OwnTable> tables) {

    public Overview {
      // A node of 0.5.0 leaves them out.
      tables = Objects.requireNonNullElse(tables, List.of());
    }
  }

  /** A table of this node, and what the other members last reported about their copies. */
  public record OwnTable(String topic, long version, List<Sites> sites) {}

  /**
   * The members whose copies of a table are alike.
   *
   * @param state compared with this node's version: one of newer, older, missing, unknown, same
   * @param version null if the state is missing or unknown
   * @param members their indexes
   */
  public record Sites(
      String state, @Nullable Long version, boolean incomplete, List<Integer> members) {}

  /**
   * Whether the archive nodes that are online hold the same transactions.
   *
   * @param state one of same, different, unknown
   * @param sameThrough the number of transactions at their last match
   */
  public record Archives(String state, long sameThrough) {}

  /**
   * The transactions that an archive node has.
   *
   * @param digest 16 hexadecimal digits, which do not depend on their order
   */
  public record Inventory(long transactions, String digest) {}

  /**
   * One member.
   *
   * @param state one of online, silent, gone, left, revoked, unverified
   * @param severity that of the worst problem: one of ok, info, warning, critical
   * @param group 0 if it is online, revoked or a leaf; members that were linked and fell silent
   *     together share another
   * @param heardAgeMillis the time since its last sign of life
   * @param role full, read-only or leaf; empty if it is unknown
   * @param certificateUntil Unix milliseconds
   * @param summary null if it shares none
   * @param behind an upper bound for the transactions that it lacks, also while it is away; null if
   *     unknown. For a leaf, it counts the messages in its topics
   * @param displayName what a member calls itself, or empty; show it only beside the name
   * @param retentionShare the share of this node's tightest retention limit that is taken by what
   *     the member has not read; above 1 once some of that is pruned, and null if unknown
   * @param behindContents an upper bound for what it lacks, in messages and other transactions;
   *     null if this node has not counted them
   * @param behindAgeMillis for how long this node has had the oldest of what the member may lack;
   *     null if it lacks nothing, or if this node cannot tell
   */
  public record Member(
      String id,
      String name,
      boolean nameCertified,
      boolean self,
      boolean authority,
      String state,
      String severity,
      List<Problem> problems,
      int group,
      @Nullable Long heardAgeMillis,
      String role,
      @Nullable Long certificateUntil,
      @Nullable Summary summary,
      @Nullable Long behind,
      String displayName,
      @Nullable Double retentionShare,
      @Nullable Contents behindContents,
      @Nullable Long behindAgeMillis) {}

  /** A problem of a member. Its texts may come from that member. */
  public record Problem(String code, String severity, String title, String detail, String remedy) {}

  /**
   * What a member last said about itself.
   *
   * @param ageMillis the age of all these values
   * @param behind transactions that it knows of and has not fetched yet
   * @param historyRemaining positions of an archive's log that it has yet to read
   * @param traffic null if the member has not reported it
   * @param inventory null unless it is an archive node that has counted its transactions
   * @param revocationLists at most 8 of the lists that it passes on, the newest first
   */
  public record Summary(
      long ageMillis,
      String version,
      boolean archive,
      String health,
      long outbox,
      long deadLetters,
      long diskFreeBytes,
      long diskTotalBytes,
      long behind,
      long historyRemaining,
      List<String> stuckSubscribers,
      @Nullable Traffic traffic,
      @Nullable Inventory inventory,
      List<RevocationList> revocationLists) {

    public Summary {
      // A node of 0.5.0 leaves them out.
      revocationLists = Objects.requireNonNullElse(revocationLists, List.of());
    }
  }

  /**
   * A revocation list of a company's own authority.
   *
   * @param issuer its common name; untrusted text
   * @param issuedAt Unix milliseconds
   */
  public record RevocationList(String issuer, long issuedAt) {}

  /**
   * A member's traffic when it made its summary. Its wall clock has no part in these times.
   *
   * @param sentBytes bytes sent to all peers during the uptime, without HTTP/2, TLS and TCP
   * @param receivedBytes the same for the other direction
   * @param outboxBytes the size of its outbox and dead letters
   * @param outboxAgeMillis for how long the oldest entry had waited; null for an empty outbox. If
   *     it equals the uptime, the entry may be older
   */
  public record Traffic(
      long uptimeMillis,
      long sentBytes,
      long receivedBytes,
      long outboxBytes,
      @Nullable Long outboxAgeMillis) {}

  /**
   * A link between the members at two indexes.
   *
   * @param state up if both are online, broken if one is, and otherwise unknown
   */
  public record Link(int from, int to, String state) {}
}
