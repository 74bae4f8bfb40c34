package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.ordering.WaitingStrand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows operators which messages wait for earlier ones, and ends such waits. */
public final class TopicWaits {
  public static final int DEFAULT_LIMIT = 100;
  public static final int MAX_LIMIT = 1_000;
  private static final int MIN_ID_PREFIX = 6;

  private final Backend backend;
  private final Topics topics;
  private final NodeMonitor monitor;

  public TopicWaits(Backend backend, Topics topics, NodeMonitor monitor) {
    this.backend = backend;
    this.topics = topics;
    this.monitor = monitor;
  }

  /** Lists the selected waits, the longest without progress first. */
  public List<WaitingStrand> list(MessageSelection selection, int max) {
    return backend.await(Backend.write(topics.waiting(selection, max)));
  }

  /** Returns a sequence that covers all envelopes that have been listed. */
  public long through() {
    return backend.store().lastSequence();
  }

  /**
   * Gives up what the selected streams lack, and returns the number of messages that this frees.
   * Returns after the fsync.
   *
   * @param origin a member's name, its ID or the start of that; empty for all origins
   * @param through an earlier result of {@link #through}, which leaves later waits as they are
   */
  public long release(MessageSelection selection, Optional<String> origin, long through) {
    Optional<PeerId> id = origin.map(text -> resolve(text, selection));
    long messages = backend.await(Backend.write(topics.release(selection, id, through)));
    monitor.recordAction(
        "release-messages",
        messages + id.map(it -> " of " + it.hex()).orElse("") + " in " + selection.topics());
    // No position is this high, so this waits for the next save.
    backend.await(Backend.write(backend.await(topics.index()).saved(Long.MAX_VALUE)));
    return messages;
  }

  private PeerId resolve(String text, MessageSelection selection) {
    if (text.matches("[0-9a-f]{64}")) {
      return topics.originOf(new PeerId(text)).id();
    }
    List<PeerId> matches =
        Stream.concat(
                list(selection, MAX_LIMIT).stream().map(WaitingStrand::origin),
                monitor.names().all().keySet().stream().map(topics::originOf))
            .filter(origin -> isMeant(origin, text))
            .map(Origin::id)
            .distinct()
            .toList();
    if (matches.size() != 1) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "origin: the given name or ID matches "
              + matches.size()
              + " nodes (expected: exactly one)");
    }
    return matches.getFirst();
  }

  private static boolean isMeant(Origin origin, String text) {
    return (!text.isEmpty() && origin.name().equals(text))
        || (text.length() >= MIN_ID_PREFIX && origin.id().hex().startsWith(text));
  }
}
