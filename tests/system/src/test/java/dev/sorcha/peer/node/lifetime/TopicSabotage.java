package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.IndexWriter;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.assertj.core.util.introspection.FieldSupport;

/** Plants a {@link Messaging.Bug} from outside, in a node's envelopes, files, index or frames. */
final class TopicSabotage {
  /** Most of the bugs strike only one in this many envelopes. */
  private static final int RARITY = 10;

  private final World world;
  private final Messaging.Bug bug;

  /** How far the bug has gone through the index of each process. */
  private final Map<NodeRun, Long> changedThrough = new HashMap<>();

  TopicSabotage(World world, Messaging.Bug bug) {
    this.world = world;
    this.bug = bug;
  }

  /** Changes the files of a stopped node, which the test's record does not learn. */
  void beforeStart(Node node) throws IOException {
    if (bug == Messaging.Bug.REBUILDS_AT_EVERY_START) {
      Database.delete(node.disk.folder.resolve(FileNames.TOPICS));
    }
    Path queueFile = node.disk.folder.resolve(FileNames.QUEUE);
    if (bug == Messaging.Bug.FORGETS_REQUEST_IDS && Files.exists(queueFile)) {
      try (Connection on = Database.connect(queueFile, false)) {
        Sql.execute(on, "DELETE FROM publication_keys");
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }
  }

  /** Returns what is submitted in place of an envelope, if the bug changes that. */
  Optional<Transaction> replace(Envelope envelope, EnvelopeSigner signer) {
    EnvelopeHeader header = envelope.header();
    List<MessageBatch> batches = envelope.batches();
    if (bug == Messaging.Bug.FORGETS_THE_ORDER) {
      int published = world.messaging.all.size();
      header =
          new EnvelopeHeader(header.topic(), published, 1, 0, 0, Integer.MAX_VALUE - published, 0);
    } else if (bug == Messaging.Bug.FORGETS_REQUEST_IDS) {
      batches = batches.stream().map(it -> new MessageBatch("", "", it.messages())).toList();
    } else {
      return Optional.empty();
    }
    return Optional.of(Transaction.owning(Envelope.seal("", header, batches, signer).bytes()));
  }

  /** Changes what the indexer has just written, before any reader or check sees it. */
  void afterIndexing(NodeRun run) {
    switch (bug) {
      case HUB_TAKES_LEAVES_FOR_UP_TO_DATE ->
          run.topics
              .leaves()
              .setCursors(
                  world.nodes.stream()
                      .filter(it -> it.isLeaf)
                      .collect(Collectors.toMap(it -> it.id, _ -> run.topics.lastPosition())));
      case SUBSCRIBERS_HOLD_NOTHING -> run.store.holdForTopics(Long.MAX_VALUE);
      case DISCARDS_AS_PRUNED, INVENTS_GAPS -> {
        try {
          changeNewEntries(run);
        } catch (StoreException e) {
          throw new IllegalStateException(e);
        }
      }
      default -> {}
    }
  }

  private void changeNewEntries(NodeRun run) throws StoreException {
    // The product has no way to do this, and should not get one for a test.
    IndexWriter writer =
        FieldSupport.extraction()
            .fieldValue("indexer.run.tables.entries", IndexWriter.class, run.topics);
    TopicIndex.Page page =
        run.topics
            .index()
            .resultNow()
            .read(MessageSelection.parse("*"), changedThrough.getOrDefault(run, 0L));
    changedThrough.put(run, page.scannedThrough());
    for (IndexEntry entry : page.entries()) {
      if (entry.sequence() % RARITY != 0) {
        continue;
      }
      if (bug == Messaging.Bug.DISCARDS_AS_PRUNED) {
        writer.delete(List.of(entry), true);
      } else {
        writer.addNotice(Gap.Cause.ABSENT, run.wallTime().toEpochMilli());
      }
    }
  }

  /** Returns the filter that a node applies in place of a reader's. */
  String termsOf(ReaderFilter filter) {
    return switch (bug) {
      case FILTER_IGNORES_THE_ORIGIN -> filter.patterns();
      case PATTERN_MATCHES_NOTHING -> filter.terms().replace(".*", ".none");
      default -> filter.terms();
    };
  }

  boolean withholds(OpenedMessage message) {
    return bug == Messaging.Bug.DROPS_THE_END_OF_AN_ENVELOPE
        && message.index() == Messaging.MAX_BATCH - 1;
  }

  /** Returns the rights that a hub applies in place of a leaf's. */
  LeafRights change(LeafRights rights) {
    return bug == Messaging.Bug.HUB_IGNORES_THE_RIGHTS ? LeafRights.parse("*", "*") : rights;
  }

  /** Returns the frame that is sent in place of the intended one. */
  Frame change(Frame frame, Node to) {
    if (bug == Messaging.Bug.LEAF_OFFERS_NOTHING
        && frame instanceof Frame.History.Compared(var number, Comparison.Offer _)) {
      return new Frame.History.Compared(number, new Comparison.Offer(List.of(), 0));
    }
    if (!to.isLeaf) {
      return frame;
    }
    return switch (frame) {
      case Frame.History.More() when bug == Messaging.Bug.HUB_WAKES_NO_LEAF ->
          new Frame.History.Unavailable(List.of(), List.of());
      case Frame.History.Page page when bug == Messaging.Bug.HUB_LEAVES_ENVELOPES_OUT ->
          new Frame.History.Page(
              page.after(),
              thinned(page.old()),
              thinned(page.recent()),
              page.next(),
              page.end(),
              page.details());
      default -> frame;
    };
  }

  private List<Announcement> thinned(List<Announcement> entries) {
    return entries.stream()
        .filter(it -> world.ledger.tracked(it.id()).number % RARITY != 0)
        .toList();
  }
}
