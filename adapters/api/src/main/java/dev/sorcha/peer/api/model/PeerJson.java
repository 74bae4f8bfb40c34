package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.admin.PeerPage;
import dev.sorcha.peer.api.service.admin.PeerState;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about the peer table. */
public final class PeerJson {

  public static final String LIST_SCHEMA = "peers/v1";
  public static final String REFRESH_SCHEMA = "peers-refresh/v1";
  public static final String REMOVAL_SCHEMA = "peer-removal/v1";

  /** The specification shows a peer with 45 ms as online, and one with 120 ms as slow. */
  private static final Duration SLOW = Duration.ofMillis(100);

  /** The first round trips to a new peer include the warm-up of both nodes. A guess. */
  private static final Duration WARM_UP = Duration.ofMinutes(1);

  private PeerJson() {}

  /** Returns the one word for a peer of the table. */
  public static String status(PeerState state, PeerView peer) {
    boolean isSlow =
        state == PeerState.ONLINE
            && peer.presence() == NodeStatus.Presence.ANSWERS
            && peer.signs().latency().filter(time -> time.compareTo(SLOW) > 0).isPresent()
            && peer.signs()
                .measuredAt()
                .filter(at -> at.isAfter(peer.firstSeen().plus(WARM_UP)))
                .isPresent();
    return isSlow ? "slow" : status(state.word(), peer.presence().word());
  }

  /** Combines a peer's state in the table and its presence into the one word that people see. */
  public static String status(String state, String presence) {
    return switch (presence) {
      case "silent", "gone", "left", "revoked", "refused" -> presence;
      default -> state;
    };
  }

  /**
   * A page of the peer table.
   *
   * @param absent peers lost within the last 72 hours, newest first; only on the first page of an
   *     unfiltered list
   */
  public record Page(
      String schema,
      int total,
      int failureThreshold,
      List<Peer> peers,
      @Nullable String next,
      List<Peer> absent) {

    public static Page of(PeerPage page, int failureThreshold, PeerNames names) {
      return new Page(
          LIST_SCHEMA,
          page.total(),
          failureThreshold,
          page.entries().stream().map(peer -> Peer.of(peer, names)).toList(),
          page.next().map(PeerId::hex).orElse(null),
          page.absent().stream().map(peer -> Peer.of(peer, names)).toList());
    }
  }

  /**
   * One peer. Times are Unix milliseconds, or null.
   *
   * @param verified whether this node has reached the peer at its address
   * @param distributes whether the peer relays transactions, so is not read-only
   * @param source net group of the peer that first reported this one
   * @param latencyMs lowest of the last five round-trip times, in milliseconds with three decimals
   * @param failures consecutive failed checks; the node removes the peer when they exceed
   *     failureThreshold
   * @param lastFailure reason of the last failure, or empty
   * @param presence one of answers, silent, gone, left, revoked, refused, unlinked
   * @param since last contact with a peer that is silent, gone or has left
   * @param latencyAt time of the last measurement of latencyMs
   * @param score 10 for good standing, 0 for a new peer, less after protocol violations
   * @param limits limits that the peer met in the last minute, as in the configuration
   * @param name the peer's name, or empty; untrusted text
   * @param nameCertified whether the network's authority signed the name
   * @param status the word that commands and the dashboard show: online, slow, silent, failing,
   *     gone, left, revoked, refused or unverified
   * @param displayName what a member calls itself, or empty; show it only beside the name
   * @param linked whether the peer has a stream, which the path rest may carry too, and polled
   *     always does
   */
  public record Peer(
      String id,
      String address,
      String state,
      String path,
      boolean bootstrap,
      boolean verified,
      boolean distributes,
      String source,
      long firstSeen,
      @Nullable Long lastSeen,
      @Nullable Long reachedAt,
      @Nullable Double latencyMs,
      int failures,
      String lastFailure,
      @Nullable Long nextCheck,
      List<Way> ways,
      String presence,
      @Nullable Long since,
      @Nullable Long latencyAt,
      @Nullable Integer score,
      List<String> limits,
      String name,
      boolean nameCertified,
      String status,
      String displayName,
      boolean linked) {

    /** Converts a lost peer, which may be absent from the table. */
    public static Peer of(NodeStatus.Absent absent, PeerNames names) {
      long since = NodeClock.shownMillis(absent.since());
      return new Peer(
          absent.info().id().hex(),
          absent.info().address().map(Object::toString).orElse(""),
          absent.presence().word(),
          "",
          false,
          true,
          absent.info().capabilities().distribution(),
          "",
          NodeClock.shownMillis(absent.firstSeen()),
          since,
          null,
          null,
          absent.tries(),
          absent.lastFailure(),
          ApiJson.millis(absent.nextTry()),
          List.of(),
          absent.presence().word(),
          since,
          null,
          null,
          List.of(),
          names.text(absent.info().id()),
          names.isCertified(absent.info().id()),
          absent.presence().word(),
          names.displayName(absent.info().id()),
          false);
    }

    public static Peer of(PeerPage.Entry entry, PeerNames names) {
      PeerView view = entry.peer();
      return new Peer(
          view.info().id().hex(),
          view.info().address().map(Object::toString).orElse(""),
          entry.state().word(),
          view.path(),
          view.bootstrap(),
          view.tried(),
          view.info().capabilities().distribution(),
          view.source(),
          NodeClock.shownMillis(view.firstSeen()),
          ApiJson.millis(view.lastSeen()),
          ApiJson.millis(view.reachedAt()),
          ApiJson.fractionalMillis(view.signs().latency()),
          view.failures(),
          view.lastFailure(),
          ApiJson.millis(view.nextCheck()),
          view.transports().stream().map(Way::of).toList(),
          view.presence().word(),
          ApiJson.millis(view.signs().since()),
          ApiJson.millis(view.signs().measuredAt()),
          view.score(),
          entry.limits().stream().map(Limit::word).toList(),
          names.text(entry.id()),
          names.isCertified(entry.id()),
          PeerJson.status(entry.state(), view),
          names.displayName(entry.id()),
          view.connection().isLinked());
    }
  }

  /** One transport to a peer, under its name in the original services. */
  public record Way(String protocol, long tries, long worked, @Nullable Double latencyMs) {

    public static Way of(NodeStatus.TransportTries tried) {
      return new Way(
          tried.transport().wireName(),
          tried.tries(),
          tried.worked(),
          ApiJson.fractionalMillis(tried.latency()));
    }
  }

  public record Refresh(String schema, int checks, int bootstrapDials) {}

  public record Removal(String schema, String id) {}
}
