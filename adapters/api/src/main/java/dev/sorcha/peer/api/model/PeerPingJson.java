package dev.sorcha.peer.api.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about pinging a peer. */
public final class PeerPingJson {

  public static final String SCHEMA = "ping/v1";

  private PeerPingJson() {}

  /**
   * Result of a ping.
   *
   * @param reply whether the peer answered
   * @param latencyMs round-trip time, or null
   * @param path transport in use, or empty
   * @param failure reason for the missing answer, or empty; untrusted text
   * @param why failures of better transports when this one was chosen, or empty
   * @param ways transports tried since the node's start
   * @param name the peer's name, or empty; untrusted text
   * @param nameCertified whether the network's authority signed the name
   */
  public record Result(
      String schema,
      String id,
      String address,
      boolean reply,
      @Nullable Double latencyMs,
      String path,
      String failure,
      String why,
      List<PeerJson.Way> ways,
      String name,
      boolean nameCertified) {}
}
