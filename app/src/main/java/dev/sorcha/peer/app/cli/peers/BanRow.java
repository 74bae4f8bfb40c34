package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.BanJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerName;
import java.time.Instant;
import java.util.List;

/** One ban as a row of a table. */
record BanRow(Document<BanJson.Row> document) {

  static final List<String> COLUMNS =
      List.of("BANNED PEER", "NAME", "ADDRESS", "SINCE", "UNTIL", "REASON");

  String id() {
    return Cells.text(document.value().id());
  }

  PeerTargets.Target target() {
    BanJson.Row ban = document.value();
    return new PeerTargets.Target(
        id(), Cells.orDash(ban.address()), new PeerName(ban.name(), ban.nameCertified()));
  }

  /** Returns the cells, with the name and the address shortened to about this width. */
  List<String> cells(Instant now, int width) {
    BanJson.Row ban = document.value();
    Long until = ban.until();
    return List.of(
        Formats.shortId(id()),
        Cells.name(ban.name(), ban.nameCertified(), width),
        PeerRow.shortAddress(Cells.orDash(ban.address()), width),
        Formats.relative(Instant.ofEpochMilli(ban.since()), now),
        until != null ? Formats.relative(Instant.ofEpochMilli(until), now) : "forever",
        Cells.orDash(ban.reason()));
  }
}
