package dev.sorcha.peer.values;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.publishing.PublishResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that this node has the right and the room for a write, before its message is built. */
final class WriteLimits {

  /** What a message takes beside its payload: its marks, header, application and key. */
  private static final int MESSAGE_OVERHEAD_BYTES = 256;

  /** The room that a write takes from an application's share. */
  record Charge(String application, long bytes) {

    /** A table is charged to the first named application that writes it. */
    static Charge of(Table table, Table.Totals after, String writer) {
      String charged = table.notes().application();
      return new Charge(charged.isEmpty() ? writer : charged, Room.of(after) - Room.of(table));
    }
  }

  private final Topics topics;
  private final ValueFile file;

  WriteLimits(Topics topics, ValueFile file) {
    this.topics = topics;
    this.file = file;
  }

  /**
   * Returns the limit that an own table would exceed with other rows.
   *
   * @param flying the charges of the writes that are not yet committed
   */
  Optional<String> excess(Table table, Table.Totals totals, Charge charge, List<Charge> flying)
      throws StoreException {
    Optional<String> ofTable =
        ValueRule.tableExcess(totals, topics.maxMessageBytes() - MESSAGE_OVERHEAD_BYTES);
    if (ofTable.isPresent() || charge.bytes() <= 0) {
      return ofTable;
    }
    Map<String, Long> used = file.query(rows -> rows.roomByApplication(table.id().origin()));
    // A table that is not yet charged to anyone moves to its writer.
    used.merge(table.notes().application(), -Room.of(table), Long::sum);
    used.merge(charge.application(), Room.of(table), Long::sum);
    flying.forEach(it -> used.merge(it.application(), Math.max(0, it.bytes()), Long::sum));
    return Room.ownExcess(used, charge.application(), charge.bytes());
  }

  /** Returns what publishing would answer for lack of a right, so that a dry run shows it too. */
  Optional<PublishResult> refusalIn(String topic) {
    TopicContext context = topics.context();
    Origin self = context.origins().apply(context.signer().id());
    if (self.standing() == Origin.Standing.READ_ONLY
        || self.standing() == Origin.Standing.REMOVED) {
      return Optional.of(
          new PublishResult.Refused(
              Report.Refusal.READ_ONLY,
              "this node may not publish, because it is " + self.standing().word()));
    }
    return self.leaf().flatMap(rights -> PublishResult.refusalOfLeaf(rights, topic));
  }
}
