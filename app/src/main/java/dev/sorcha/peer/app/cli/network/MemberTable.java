package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.core.model.PeerName;
import java.time.Instant;
import java.util.List;

/** Formats the member list of a private network, the document {@code members/v1}. */
final class MemberTable {

  /** Leaves room for the longest values of the other columns. */
  private static final int NAME_WIDTH = 22;

  private static final int MIN_NAME_WIDTH = 11;

  /** What the role, the ID and an expiry in days leave of 80 columns. */
  private static final int NAME_AND_STATE_WIDTH = 46;

  private final NetworkJson.Members list;
  private final Instant now;

  MemberTable(NetworkJson.Members list, Instant now) {
    this.list = list;
    this.now = now;
  }

  /** Returns a line of at most 80 columns for each member, without the keys that were replaced. */
  List<String> narrow() {
    List<NetworkJson.Row> members =
        list.members().stream().filter(member -> !isReplaced(member)).toList();
    // Names give way to the state of a member, but not to the free text of a removal.
    List<NetworkJson.Row> present = members.stream().filter(member -> !isRemoved(member)).toList();
    int stateWidth = present.stream().mapToInt(member -> state(member).length()).max().orElse(0);
    int nameWidth =
        Math.clamp(NAME_AND_STATE_WIDTH - (long) stateWidth, MIN_NAME_WIDTH, NAME_WIDTH);
    return Formats.table(
            List.of("NAME", "ROLE", "ID", "EXPIRES", "STATE"),
            members,
            member ->
                List.of(
                    name(member).shown(nameWidth),
                    Cells.text(member.role()),
                    Formats.shortId(Cells.text(member.id())),
                    expires(member),
                    state(member)))
        .stream()
        .map(Layout::cut)
        .toList();
  }

  /** Returns a line for each key, with nothing shortened. */
  List<String> wide() {
    return Formats.table(
        List.of("NAME", "ROLE", "ID", "JOINED", "INVITED BY", "EXPIRES", "STATE"),
        list.members(),
        member ->
            List.of(
                name(member).shown(Integer.MAX_VALUE),
                Cells.text(member.role()),
                Cells.text(member.id()),
                Cells.relative(member.joined(), now),
                Cells.orDash(member.invitedBy()),
                expires(member),
                state(member)));
  }

  private static PeerName name(NetworkJson.Row member) {
    return new PeerName(member.name(), true, member.displayName());
  }

  static String shortName(String name) {
    return Layout.shorten(Cells.text(name), NAME_WIDTH);
  }

  private static boolean isRemoved(NetworkJson.Row member) {
    return member.removed() != null;
  }

  private static boolean isReplaced(NetworkJson.Row member) {
    return isRemoved(member) && Cells.text(member.reason()).matches("replaced by [0-9a-f]{64}");
  }

  private String expires(NetworkJson.Row member) {
    return isRemoved(member) ? "-" : Cells.relative(member.until(), now);
  }

  private String state(NetworkJson.Row member) {
    if (isRemoved(member)) {
      String reason = Cells.text(member.reason());
      return isReplaced(member) ? reason : "removed" + (reason.isEmpty() ? "" : ": " + reason);
    }
    return (member.id().equals(list.authority()) ? "authority, " : "") + presence(member);
  }

  private String presence(NetworkJson.Row member) {
    if (member.id().equals(list.self())) {
      return "this node";
    }
    String status = Cells.text(member.status());
    return member.connected() || status.equals("online")
        ? status
        : status
            + Cells.time(member.lastSeen())
                .map(seen -> ", seen " + Formats.relative(seen, now))
                .orElse("");
  }
}
