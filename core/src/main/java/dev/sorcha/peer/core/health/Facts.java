package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The facts behind findings: a snapshot of a node and its surroundings.
 *
 * @param status the last known state, which is old if the event loop is stuck
 * @param address the node's own address; empty before the first look-up
 * @param membership empty unless the node is a member of a private network
 * @param carriers the carrier of this node's last dial of each peer
 * @param unread what each member that reads this node's log has yet to read
 */
public record Facts(
    Instant now,
    Settings settings,
    NodeStatus status,
    Optional<AddressView> address,
    Storage storage,
    Machine machine,
    Sightings sightings,
    Gaps gaps,
    Optional<MembershipFacts> membership,
    PeerNames names,
    Map<PeerId, String> carriers,
    List<Unread> unread,
    Messages messages,
    ValidationFacts validation) {

  public Facts {
    unread = List.copyOf(unread);
  }

  /**
   * The state of topics, tables and rejections.
   *
   * @param rejected the number of kept rejections, for each subscriber that has any
   * @param counted the rejections that subscribers chose to have only counted, the most first
   */
  public record Messages(
      TopicFacts topics,
      ValueFacts values,
      SortedMap<String, Integer> rejected,
      List<Counted> counted) {}

  /** The number of items of one origin that a subscriber has rejected without a copy. */
  public record Counted(String subscriber, Optional<PeerId> origin, long count) {}

  /**
   * The records after a member's cursor in this node's log. The member may have some of them.
   *
   * @param retentionShare their share of the tightest limit of retention; at least 1 once some are
   *     pruned
   * @param isLeaf whether the member is a leaf, for which the figure counts messages in its topics
   * @param since when this node stored the first of them, by its wall clock; empty if unknown
   */
  public record Unread(
      PeerId member,
      long transactions,
      double retentionShare,
      boolean isLeaf,
      Optional<Instant> since) {

    /** What a leaf has yet to read. A log can exceed its limit, so the share proves no loss. */
    public static Unread ofLeaf(PeerId leaf, long messages, double share, boolean areSomePruned) {
      return new Unread(
          leaf,
          messages,
          areSomePruned ? Math.max(1, share) : Math.min(0.99, share),
          true,
          Optional.empty());
    }

    /** The same records with the time of the first. */
    public Unread withSince(Optional<Instant> time) {
      return new Unread(member, transactions, retentionShare, isLeaf, time);
    }

    /** Whether the figure may be too low, because a leaf's pruned messages are not counted. */
    boolean isUndercounted() {
      return isLeaf && retentionShare >= 1;
    }
  }

  /** The time for comparisons with the dates of certificates. */
  Instant wallTime() {
    return machine.clock().now();
  }

  /** The age of a time. One from before the start was read from disk, and is of the wall clock. */
  Duration ageOf(Instant time) {
    Duration age = Duration.between(time, time.isBefore(settings.startedAt()) ? wallTime() : now);
    return age.isNegative() ? Duration.ZERO : age;
  }

  /** Whether this node is a leaf. */
  boolean isLeaf() {
    return leaves().contains(status.self());
  }

  /** The current members that are leaves. */
  public List<PeerId> leaves() {
    return membership.map(MembershipFacts::leaves).orElse(List.of());
  }

  /**
   * What applications have missed lately, described for people.
   *
   * @param certain the gaps in which transactions are missing, in the order of delivery
   * @param possible the gaps in which transactions may be missing
   * @param cursorProblem why cursors had to be recovered since the start; otherwise empty
   * @param dismissed the losses of catching up that an operator has dealt with
   * @param acceptsIncompleteHistory whether an operator has dismissed that finding
   */
  public record Gaps(
      List<String> certain,
      List<String> possible,
      String cursorProblem,
      List<Loss> dismissed,
      boolean acceptsIncompleteHistory) {
    public Gaps(
        List<String> certain, List<String> possible, String cursorProblem, List<Loss> dismissed) {
      this(certain, possible, cursorProblem, dismissed, false);
    }

    public Gaps {
      certain = List.copyOf(certain);
      possible = List.copyOf(possible);
      dismissed = List.copyOf(dismissed);
    }
  }

  /**
   * The relevant configuration of the node.
   *
   * @param startedAt time of the last start
   * @param minHealthyPeers reachable peers that the operator wants; 0 if that is not configured
   * @param refreshInterval longest pause between two discovery rounds
   * @param fanout peers that get an announcement per round; 0: the node chooses
   * @param streamsPreferred whether streams are the preferred transport
   * @param notInForce lines about configured keys without effect
   * @param maxLinks the number of links at which the node stops dialling
   */
  public record Settings(
      Instant startedAt,
      int minHealthyPeers,
      Duration refreshInterval,
      int fanout,
      boolean streamsPreferred,
      List<String> notInForce,
      int maxLinks) {
    public Settings {
      notInForce = List.copyOf(notInForce);
    }
  }

  /**
   * The state of the database.
   *
   * @param alive whether its writer thread runs
   * @param failed whether writes fail
   * @param low whether submissions are refused for lack of disk space
   * @param suspended number of suspended subscribers
   * @param backlogs of subscribers that are neither suspended nor up to date
   * @param filterRate estimated share of new IDs that the duplicate filter sends to the database in
   *     vain, 0 to 1
   * @param displaced the file that was deleted or replaced while the node runs; otherwise empty
   * @param lostThrough the last sequence of a database that was missing at the start; otherwise 0
   * @param damaged the number of transactions whose bytes await their repair
   * @param repaired the number of transactions and files that were damaged but no longer are
   */
  public record Storage(
      boolean alive,
      boolean failed,
      boolean low,
      int suspended,
      List<Backlog> backlogs,
      double filterRate,
      Disk disk,
      String displaced,
      long lostThrough,
      long damaged,
      long repaired,
      Databases databases) {
    public Storage {
      backlogs = List.copyOf(backlogs);
    }
  }

  /**
   * The paths of the node's databases of transactions.
   *
   * @param configured the one that the settings name, which is usually the one in use
   * @param unused others that hold transactions
   */
  public record Databases(String used, String configured, List<String> unused) {
    public Databases {
      unused = List.copyOf(unused);
    }
  }

  /**
   * The deliveries that a subscriber has not acknowledged, and its progress.
   *
   * @param since time for which one of these transactions has waited, or longer
   * @param stalled time for which it has had a backlog and acknowledged nothing
   * @param perSecond its recent rate of acknowledged transactions
   * @param readsTopics whether the figures count messages instead of transactions
   */
  public record Backlog(
      String subscriber,
      long transactions,
      Duration since,
      Duration stalled,
      double perSecond,
      boolean suspended,
      boolean readsTopics) {

    /**
     * Far longer than a working application takes between two acknowledgements. Health checks,
     * summaries and the dashboard add up to 6 s, and other nodes should show it within 15 s.
     */
    private static final Duration MAX_STALLED = Duration.ofSeconds(7);

    /** The threshold of the alert for a lagging subscriber. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(15);

    /** Returns the backlog of a subscriber that is up to date. */
    public static Backlog none(String subscriber) {
      return new Backlog(subscriber, 0, Duration.ZERO, Duration.ZERO, 0, false, false);
    }

    /**
     * Whether the subscriber has stopped acknowledging, or has left a transaction waiting for too
     * long. A suspended subscriber is not stuck, because the node sends it nothing.
     */
    public boolean isStuck() {
      return transactions > 0
          && !suspended
          && (stalled.compareTo(MAX_STALLED) >= 0 || since.compareTo(MAX_WAIT) > 0);
    }
  }

  /**
   * The state of the disk with the database.
   *
   * @param folder the data folder
   * @param totalBytes 0 before the first look
   * @param neededBytes free space below which submissions are refused
   */
  public record Disk(String folder, long freeBytes, long totalBytes, long neededBytes) {}

  /**
   * The state of the machine and the process.
   *
   * @param loopSilence time since the event loop last worked
   * @param accepting whether submissions are accepted
   * @param certificateUntil end of the certificate's validity
   * @param apiCertificateUntil the same for the APIs; empty if they use no TLS
   * @param renewal renewals of the certificate; empty for a node that issues its own
   * @param awaitedMembers the names of the full members of which a restored node must meet one
   * @param fileProblems why files of tokens, certificates or accepted peers could not be read again
   * @param outdatedLists one line for each revocation list that should have been replaced by now
   * @param fleeting kind of file system, if the data folder is on a temporary one; otherwise empty
   * @param exposed some files with secrets that other users may read
   */
  public record Machine(
      Duration loopSilence,
      boolean accepting,
      Instant certificateUntil,
      Optional<Instant> apiCertificateUntil,
      Optional<Renewal> renewal,
      List<String> awaitedMembers,
      List<String> fileProblems,
      List<String> outdatedLists,
      OwnAuthority ownAuthority,
      String fleeting,
      List<String> exposed,
      ClockFacts clock) {
    public Machine {
      awaitedMembers = List.copyOf(awaitedMembers);
      fileProblems = List.copyOf(fileProblems);
      outdatedLists = List.copyOf(outdatedLists);
      exposed = List.copyOf(exposed);
    }
  }

  /**
   * What a node has from a company's own authority.
   *
   * @param certificateFile the file of its certificate; empty if it has none from there
   * @param lists the revocation lists that it passes on, the newest first
   */
  public record OwnAuthority(
      Optional<String> certificateFile, List<NodeSummary.RevocationList> lists) {
    public OwnAuthority {
      lists = List.copyOf(lists);
    }
  }

  /**
   * Renewals by the authority of a private network, which a member asks for in time.
   *
   * @param problem why the last one failed; empty if it succeeded or none was due
   */
  public record Renewal(String problem) {}

  /**
   * Recent observations.
   *
   * @param ownAgent product and version of this node
   * @param agents products and versions of linked peers, with their number of peers; untrusted text
   * @param clockOffset lead of this machine's clock over the median of its peers' clocks
   * @param clocks number of clocks behind that median
   * @param addressChange last change of the node's own address
   * @param refusedKeys addresses at which a handshake failed or another key answered, in the last
   *     ten minutes
   * @param lastRefusal detail of the newest of them
   * @param failedHandshakes addresses at which all TLS handshakes have failed for a minute or more
   * @param lastHandshake detail of the newest of them
   * @param removed the statement with which the network's authority removed this node
   * @param otherNetwork the newest peer of another network in the last 15 minutes, or empty
   * @param refusedBy peers that refused this node's certificate or key in that time
   * @param refusal the newest of these refusals
   * @param passedOver ignored announcements and protocol violations in the last minute
   * @param oversized the newest announcement above this node's size limit
   * @param proxyProblem how this node's proxy has failed since the last successful dial, or empty
   * @param failedDial the address and the failure of the last dial, or empty if that succeeded
   * @param tooOld the peers whose links this node has refused for their version in the last 15
   *     minutes, the latest last
   */
  public record Sightings(
      String ownAgent,
      SortedMap<String, Integer> agents,
      Optional<Duration> clockOffset,
      int clocks,
      Optional<AddressChange> addressChange,
      int refusedKeys,
      String lastRefusal,
      int failedHandshakes,
      String lastHandshake,
      Optional<Removal> removed,
      String otherNetwork,
      int refusedBy,
      Optional<NodeEvent.Excluded> refusal,
      int passedOver,
      Optional<Oversized> oversized,
      String proxyProblem,
      String failedDial,
      List<OldPeer> tooOld) {

    public Sightings {
      agents = new TreeMap<>(agents);
      tooOld = List.copyOf(tooOld);
    }
  }

  /** A peer whose version is too old, with its agent, which is untrusted text. */
  public record OldPeer(PeerId id, String agent, Instant refusedAt) {}

  /** An announcement above the size limit, and when it arrived. */
  public record Oversized(Instant at, NodeEvent.TransactionTooLarge event) {}

  /** A change of the node's own address. */
  public record AddressChange(Instant at, String address) {}
}
