package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a transaction is now, by the answer of each node.
 *
 * @param here has, lacks, pruned or invalid
 * @param reason an explanation of {@code here}, or empty
 * @param peers the linked peers, the leaves that may receive its topic, and other known peers
 * @param topic the topic of an envelope that is stored here, or null
 * @param otherLeaves number of linked leaves that were not asked
 */
public record WhereJson(
    String here, String reason, List<Peer> peers, @Nullable String topic, int otherLeaves) {

  /**
   * One other node.
   *
   * @param state has, lacks, pruned, invalid or unknown
   * @param reason an explanation, or empty
   */
  public record Peer(String id, boolean leaf, boolean linked, String state, String reason) {}

  public static WhereJson of(Whereabouts where) {
    return new WhereJson(
        where.here().state().word(),
        where.here().reason(),
        where.peers().stream()
            .map(it ->
                new Peer(
                    it.id().hex(),
                    it.isLeaf(),
                    it.isLinked(),
                    it.place().state().word(),
                    it.place().reason()))
            .toList(),
        where.topic().orElse(null),
        where.otherLeaves());
  }
}
