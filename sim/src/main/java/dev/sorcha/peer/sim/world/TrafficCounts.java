package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import java.util.LinkedHashMap;

/**
 * Data that nodes received to spread transactions, in numbers and bytes (see {@link WireSize}).
 * Hellos and peer lists count separately, because they are necessary even without transactions.
 */
public final class TrafficCounts {

  private long bodies;
  private long announcements;
  private long gossipBytes;
  private long otherBytes;
  private long historyBodies;
  private long summaryBytes;

  /** Bytes in both directions, by the number of the link. */
  private final LinkedHashMap<Long, Long> reconByLink = new LinkedHashMap<>();

  private long dials;
  private long calls;

  /** A frame arrived. Returns its bytes on the wire. */
  int onFrame(LinkId at, Frame frame, boolean ours) {
    int bytes = WireSize.of(frame, ours);
    switch (frame) {
      case Frame.Announce(var entries, var custody, _) -> {
        announcements += entries.size();
        gossipBytes += bytes;
      }
      case Frame.Body body -> {
        bodies++;
        gossipBytes += bytes;
      }
      case Frame.Push push -> {
        bodies += push.entries().size();
        gossipBytes += bytes;
      }
      case Frame.Credit _, Frame.Get _, Frame.NotFound _, Frame.Stored _, Frame.Declined _ ->
          gossipBytes += bytes;
      case Frame.Hello _,
          Frame.AskPeers _,
          Frame.Peers _,
          Frame.Ping _,
          Frame.Pong _,
          Frame.AskReach _,
          Frame.Reach _,
          Frame.AskDialBack _,
          Frame.DialedBack _,
          Frame.Goodbye _,
          Frame.Members _ ->
          otherBytes += bytes;
      case Frame.Recon recon -> reconByLink.merge(at.value() / 2, (long) bytes, Long::sum);
      case Frame.Large large -> gossipBytes += bytes;
      case Frame.History.Bodies(var sent) -> historyBodies += sent.size();
      case Frame.History history -> {}
      case Frame.Linked _, Frame.Condition _, Frame.Tunnel _ -> otherBytes += bytes;
      case Frame.Summary summary -> summaryBytes += bytes;
      case Frame.Trace trace -> otherBytes += bytes;
    }
    return bytes;
  }

  void onRequest(Request request) {
    int bytes = WireSize.of(request);
    switch (request) {
      case Request.Notify notify -> {
        announcements++;
        gossipBytes += bytes;
      }
      case Request.Get _, Request.Stream _, Request.GetPart _ -> gossipBytes += bytes;
      case Request.ListPeers _, Request.Register _, Request.Ping _, Request.Statements _ ->
          otherBytes += bytes;
    }
  }

  void onResponse(Response response) {
    int bytes = WireSize.of(response);
    switch (response) {
      case Response.Ack ack -> gossipBytes += bytes;
      case Response.Found found -> {
        bodies++;
        gossipBytes += bytes;
      }
      case Response.NotFound _, Response.Contents _ -> gossipBytes += bytes;
      case Response.Part _, Response.NoPart _, Response.Later _ -> gossipBytes += bytes;
      case Response.Peers _, Response.Registered _, Response.Pong _, Response.Statements _ ->
          otherBytes += bytes;
    }
  }

  /** A node dials. */
  void onDial() {
    dials++;
  }

  /** A node makes a unary call. */
  void onCall() {
    calls++;
  }

  /** Dials of all nodes. */
  public long dials() {
    return dials;
  }

  /** Unary calls of all nodes. */
  public long calls() {
    return calls;
  }

  /** Bodies received by all nodes. */
  public long bodies() {
    return bodies;
  }

  /** Announced ids received by all nodes. */
  public long announcements() {
    return announcements;
  }

  /** Bytes of announcements, requests, bodies, refusals and custody received by all nodes. */
  public long gossipBytes() {
    return gossipBytes;
  }

  /** Most bytes of reconciliation on one link since the last {@link #forgetLinks}. */
  public long maxReconOnALink() {
    return reconByLink.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  /** Mean bytes of reconciliation on a link that had any, since the last {@link #forgetLinks}. */
  public long meanReconOnALink() {
    return (long) reconByLink.values().stream().mapToLong(Long::longValue).average().orElse(0);
  }

  /** Resets the counters per link. */
  public void forgetLinks() {
    reconByLink.clear();
  }

  /** Bodies that archive nodes sent as a part of the history. */
  public long historyBodies() {
    return historyBodies;
  }

  /** Bytes of summaries received by all nodes. */
  public long summaryBytes() {
    return summaryBytes;
  }

  /** All other bytes. */
  public long otherBytes() {
    return otherBytes;
  }
}
