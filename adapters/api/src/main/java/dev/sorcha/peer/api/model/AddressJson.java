package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.FoundAddress;
import dev.sorcha.peer.core.boundary.NatBehaviour;
import dev.sorcha.peer.core.health.PeerRoute;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The JSON documents about the node's public address. */
public final class AddressJson {

  public static final String SCHEMA = "address/v1";

  private AddressJson() {}

  /**
   * Times are Unix milliseconds, or null.
   *
   * @param advertised address that peers on the Internet receive, or empty
   * @param verdict one of unknown, public, private
   * @param advice the verdict as a sentence
   * @param fix remedy, or empty
   * @param asking whether an answer of a source or a peer is pending
   * @param routes how each connected peer is reached
   * @param branch whether peers need not dial this node: it has a hub to dial, has no configured
   *     external address, and is not the authority
   */
  public record Address(
      String schema,
      String listening,
      String advertised,
      String source,
      String verdict,
      String reason,
      String advice,
      String fix,
      boolean good,
      List<Findings> sources,
      List<DialBack> dialBacks,
      @Nullable Long lookedUpAt,
      boolean asking,
      List<PeerConnection> routes,
      boolean branch) {}

  /**
   * How a connected peer is reached.
   *
   * @param path the transport, as in the list of peers
   * @param carrier direct, proxy, websocket or websocket+proxy; empty if the peer has dialled
   * @param fix what would improve the route, or empty
   * @param linked whether the peer has a stream, which the path rest may carry too, and polled
   *     always does
   */
  public record PeerConnection(
      String peer, String path, String carrier, String words, String fix, boolean linked) {

    public static PeerConnection of(PeerRoute route, boolean streamsPreferred) {
      return new PeerConnection(
          route.peer().hex(),
          route.path(),
          route.carrier(),
          route.words(),
          route.fix(streamsPreferred),
          route.isLinked());
    }
  }

  /** Answers of one source: interfaces, mapping, stun or http. */
  public record Findings(
      String source, List<Found> found, List<String> failures, @Nullable Nat nat) {

    public static Findings of(AddressFindings told) {
      return new Findings(
          word(told.source()),
          told.found().stream().map(Found::of).toList(),
          told.failures(),
          told.nat().map(Nat::of).orElse(null));
    }
  }

  public record Found(String address, String by) {

    public static Found of(FoundAddress found) {
      return new Found(found.toString(), found.by());
    }
  }

  /**
   * The behaviour of the NAT in front of the node.
   *
   * @param hairpin whether the node can reach its own public address through the router, or null
   * @param classic name of this type of NAT in RFC 3489
   */
  public record Nat(String mapping, String filtering, @Nullable Boolean hairpin, String classic) {

    public static Nat of(NatBehaviour nat) {
      return new Nat(
          nat.mapping().words(),
          nat.filtering().words(),
          nat.hairpin().orElse(null),
          nat.classicName());
    }
  }

  /**
   * A peer's attempt to dial this node.
   *
   * @param outcome one of reached, unreachable, another_key, elsewhere, busy
   * @param seenAt address from which the peer sees this node connect, or empty
   */
  public record DialBack(String peer, String outcome, String words, String seenAt, long at) {

    public static DialBack of(AddressView.DialBack answer) {
      return new DialBack(
          answer.peer().hex(),
          word(answer.outcome()),
          answer.outcome().words(),
          answer.seenAt(),
          NodeClock.shownMillis(answer.at()));
    }
  }

  public static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
