package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about bans. */
public final class BanJson {

  public static final String LIST_SCHEMA = "bans/v1";
  public static final String BAN_SCHEMA = "ban/v1";
  public static final String LIFTED_SCHEMA = "unban/v1";

  private BanJson() {}

  public record Listed(String schema, List<Row> bans) {}

  /**
   * One ban. Times are Unix milliseconds.
   *
   * @param address last known address of the peer, or empty
   * @param until end of the ban, or null for a permanent one
   * @param byOperator true if an operator banned the peer, false after a protocol violation
   * @param number counts successive bans for violations, from 1; 0 for an operator's ban
   * @param range network whose new peers are banned at their first violation, or empty
   * @param name the peer's name, or empty; untrusted text
   * @param nameCertified whether the network's authority signed the name
   */
  public record Row(
      String id,
      String address,
      String reason,
      long since,
      @Nullable Long until,
      boolean byOperator,
      int number,
      String range,
      String name,
      boolean nameCertified) {

    public static Row of(Ban ban, PeerNames names) {
      return new Row(
          ban.peer().hex(),
          ban.address().map(Object::toString).orElse(""),
          ban.reason(),
          NodeClock.shownMillis(ban.since()),
          ApiJson.millis(ban.until()),
          ban.isByOperator(),
          ban.number(),
          ban.range().map(NetGroup::name).orElse(""),
          names.text(ban.peer()),
          names.isCertified(ban.peer()));
    }
  }

  public record Made(String schema, Row ban) {}

  public record Lifted(String schema, String id) {}
}
