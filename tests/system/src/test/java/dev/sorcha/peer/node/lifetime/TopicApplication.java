package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.Acknowledgements;
import dev.sorcha.peer.api.service.subscribers.LiveSubscribers;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.order.Placement;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** An application that reads some topics of one node, and checks every message. */
final class TopicApplication {

  private static final String NAME = "stock";

  /** It resumes its subscriber itself, so that it sees each refusal. */
  private static final Gate EVERY_MESSAGE =
      new Gate(EnumSet.complementOf(EnumSet.of(Gate.Accept.LOSS)), false);

  private final World world;
  private final Messaging messaging;
  final Node node;
  final ReaderRecord record;

  /** Each message at its first delivery, such as "4", "4 late" or "4 after 2 missing". */
  final Map<Messaging.Sent, String> deliveries = new LinkedHashMap<>();

  private final boolean isNamed;
  private final ReaderFilter filter;
  private final Gate gate;

  /** The newest message of each series that the node's present process has delivered in order. */
  private final Map<Messaging.Series, Messaging.Sent> newest = new HashMap<>();

  private @Nullable NodeRun connectedTo;
  private long cursor;
  private int rollbacks;
  private int indexLosses;

  TopicApplication(World world, Node node, boolean isNamed, ReaderFilter filter) {
    this.world = world;
    this.messaging = world.messaging;
    this.node = node;
    this.isNamed = isNamed;
    this.filter = filter;
    this.gate =
        isNamed && !messaging.isScripted() && world.random.nextBoolean()
            ? Gate.DEFAULT
            : EVERY_MESSAGE;
    this.record = new ReaderRecord(world, node, filter, toString());
  }

  /** A subscriber's bookmark passes the other origins in its topics without an acknowledgement. */
  boolean skipsInItsBookmark(Messaging.Series series) {
    return isNamed && filter.hasTopicOf(series) && !filter.selects(series);
  }

  /** Reads until it gets no further. A single read ends at the first gap, or with its page. */
  void readToTheEnd() {
    long before;
    do {
      before = record.progress();
      read();
    } while (record.progress() > before);
  }

  void read() {
    NodeRun run = node.running().orElse(null);
    if (run == null) {
      return;
    }
    if (connectedTo != run) {
      // After a crash or a rebuild, the node repeats messages in their order.
      connectedTo = run;
      newest.clear();
    }
    if (rollbacks != node.history.rollbacks) {
      // The application's state went back with the machine, so it reads everything again.
      rollbacks = node.history.rollbacks;
      cursor = 0;
      deliveries.clear();
      record.rollBack();
    }
    DeliveryReader log = new DeliveryReader(run.backend, ApiCallObserver.NOBODY);
    MessageReader reader = new MessageReader(run.backend, log, run.topics, run::wallTime);
    var live = new LiveSubscribers(run.backend);
    var subscribers = new StoredSubscribers(run.backend, log, run.topics, (_, _) -> {}, List::of);
    try {
      try {
        read(
            run,
            reader,
            new Subscriptions(run.backend, log, subscribers, live),
            new Acknowledgements(run.backend, subscribers, live));
      } catch (ApiException refusal) {
        onRefused(refusal, subscribers);
      }
    } catch (NodeRun.DiedException | ApiException interrupted) {
      connectedTo = null;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void read(
      NodeRun run,
      MessageReader reader,
      Subscriptions subscriptions,
      Acknowledgements acknowledgements)
      throws InterruptedException {
    var query =
        new MessageQuery(
                MessageSelection.parse(messaging.sabotage.termsOf(filter)),
                new StartPoint.After(isNamed ? 0 : cursor, ""),
                Optional.of(NAME).filter(_ -> isNamed),
                Optional.empty())
            .through(gate);
    try (Feed feed = subscriptions.read(ShareOwner.EMBEDDED, reader, query).feed();
        MessageOpener opener = reader.opener()) {
      List<Delivered> rows = feed.next(Duration.ofNanos(1));
      GateCheck gateCheck = new GateCheck(world, run, NAME);
      for (Delivered row : rows) {
        if (isNamed && messaging.indexOf(node).repeatsAcknowledged(row.sequence())) {
          world.transcript.violated(
              Promise.CURSOR_CONTINUES,
              "%s gets an acknowledged message again at %d",
              this,
              row.sequence());
        }
        Optional<OpenedMessage> delivered = opener.next(feed, row);
        // The record counts a message that is set aside as received.
        OpenedMessage message = delivered.or(() -> opener.open(row, 0)).orElseThrow();
        if (gate.equals(Gate.DEFAULT)) {
          gateCheck.onOpened(message, delivered.isPresent());
        }
        if (!messaging.sabotage.withholds(message)) {
          check(message);
        }
        cursor = row.sequence();
        if (!isNamed) {
          messaging.indexOf(node).onHandedOut(cursor);
        }
      }
      feed.pendingGap().ifPresent(record::onGap);
      gateCheck.finish(feed);
      if (isNamed) {
        record.onSubscribed();
      }
      if (!rows.isEmpty()) {
        if (isNamed) {
          acknowledgements.acknowledge(NAME, cursor, OptionalLong.empty());
          rows.forEach(row -> messaging.indexOf(node).onAcknowledged(row.sequence()));
        }
        record.onConfirmed(cursor);
      }
    }
  }

  private void onRefused(ApiException refusal, StoredSubscribers subscribers) {
    if (refusal.gap().isPresent()) {
      record.onGap(refusal.gap().get());
      record.onRefused();
      cursor = refusal.gap().get().through();
      if (isNamed) {
        subscribers.resume(NAME);
      }
    } else if (refusal.code() != ErrorCode.BUSY) {
      world.transcript.violated(
          Promise.CURSOR_CONTINUES, "%s is refused: %s", this, refusal.detail());
    }
    // What it has read without an acknowledgement comes again.
    newest.clear();
  }

  private void check(OpenedMessage message) {
    message.row().gap().ifPresent(record::onGap);
    Messaging.Sent sent =
        messaging
            .sentOf(
                message.idempotencyKey(),
                new MessageContent(
                    message.content().payload().readAll(), message.content().headers()))
            .orElse(null);
    if (sent == null || !sent.series.origin().firstId().equals(message.origin().id())) {
      world.transcript.violated(
          Promise.ORIGIN_IS_TRUE,
          "%s gets %s from %s",
          this,
          String.valueOf(sent),
          message.origin().name());
      return;
    }
    noteSituations(sent.series.origin());
    sent.id = sent.id.or(() -> Optional.of(message.id()));
    if (!sent.id.get().equals(message.id())) {
      world.transcript.violated(
          Promise.RETRY_MAKES_NO_SECOND, "%s gets %s under a second ID", this, sent);
    }
    deliveries.putIfAbsent(sent, describe(sent, message));
    record.onMessage(sent, message.row().sequence());
    if (message.entry().placement().kind() == Placement.Kind.NEXT) {
      checkOrder(sent, message.entry());
    }
  }

  private static String describe(Messaging.Sent sent, OpenedMessage message) {
    Placement.Kind kind = message.entry().placement().kind();
    long missing = message.missing().stream().mapToLong(it -> it.last() - it.first() + 1).sum();
    return sent.number
        + (kind == Placement.Kind.NEXT ? "" : " " + kind.word())
        + (missing == 0 ? "" : " after " + missing + " missing");
  }

  private void noteSituations(Node origin) {
    if (origin == node) {
      return;
    }
    Transcript transcript = world.transcript;
    transcript.reachedIf(node.isLeaf, Situation.MESSAGE_TO_A_LEAF);
    transcript.reachedIf(origin.isLeaf, Situation.MESSAGE_FROM_A_LEAF);
    transcript.reachedIf(
        !origin.isDialable && !node.isDialable, Situation.MESSAGE_BETWEEN_BRANCHES_OF_A_HUB);
    transcript.reachedIf(
        world.scenario.isMetered(node) && world.network.linksOf(node) == 1,
        Situation.MESSAGE_OVER_A_METERED_LINE);
    transcript.reachedIf(world.scenario.hasThinLine(node), Situation.MESSAGE_OVER_A_THIN_LINE);
    transcript.reachedIf(!node.history.destroyedAt.isEmpty(), Situation.MESSAGE_AFTER_DAMAGE);
    transcript.reachedIf(node.history.wasRestored, Situation.MESSAGE_AFTER_A_RESTORE_OR_ROLLBACK);
  }

  private void checkOrder(Messaging.Sent sent, IndexEntry entry) {
    if (indexLosses != messaging.indexOf(node).losses) {
      // A running node rebuilds its index when it finds the damage of an earlier fault.
      indexLosses = messaging.indexOf(node).losses;
      newest.clear();
    }
    Messaging.Sent before = newest.put(sent.series, sent);
    boolean beginsBranch = entry.placement().timeline() == entry.sequence();
    if (before != null
        && before.number >= sent.number
        && !(beginsBranch && arrivedByASlowClock(before))) {
      world.transcript.violated(Promise.ORDER_IS_KEPT, "%s gets %s after %s", this, sent, before);
    }
  }

  /** An older branch of the stream then seems to be signed after this message's arrival. */
  private boolean arrivedByASlowClock(Messaging.Sent message) {
    return world.holdings.copies(node).stream()
        .filter(it -> message.envelopes.contains(it.tracked.id()))
        .anyMatch(it -> node.clock.errorAt(it.storedAt).isNegative());
  }

  @Override
  public String toString() {
    return (isNamed ? "the topic subscriber of " : "the topic reader of ")
        + node
        + " ("
        + filter
        + ")";
  }
}
