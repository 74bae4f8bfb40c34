package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Instant;
import java.util.List;

/**
 * Facts that do not change while a node runs.
 *
 * @param name display name, not an identity
 * @param version of this program
 * @param peerAddress address for peers, {@code host:port}
 * @param roles roles of the node in the network
 * @param failureThreshold consecutive failures after which a peer is removed
 * @param dataDir absolute path of the data folder
 * @param telemetry URL of metrics and probes
 * @param configuration every key, in the order of the reference; empty if no configuration was read
 */
public record NodeFacts(
    String name,
    PeerId id,
    String version,
    Instant startedAt,
    String peerAddress,
    Roles roles,
    boolean isLeaf,
    int failureThreshold,
    String dataDir,
    String telemetry,
    List<Setting> configuration) {

  public NodeFacts {
    configuration = List.copyOf(configuration);
  }

  /** Returns the roles as in JSON: full, read-only or leaf, and bootstrap. */
  public List<String> roleWords() {
    String distribution = Member.role(!roles.distributes(), isLeaf);
    return roles.registers() ? List.of(distribution, "bootstrap") : List.of(distribution);
  }
}
