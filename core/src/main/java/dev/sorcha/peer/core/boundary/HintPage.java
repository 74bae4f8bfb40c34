package dev.sorcha.peer.core.boundary;

import java.util.List;

/**
 * Envelopes of priority topics from the topic index, within the limits of {@link
 * Frame.History.Hints}.
 *
 * @param next the position in the index up to which there are no others
 * @param isLast whether the index ends there
 */
public record HintPage(List<Entry> entries, long next, boolean isLast) {
  public HintPage {
    entries = List.copyOf(entries);
  }

  /**
   * One envelope, with its position in the index.
   *
   * @param sequence its place in this node's log
   * @param isOwn whether this member has published it, so that it may be in the outbox
   */
  public record Entry(
      Announcement what, String topic, long position, long sequence, boolean isOwn) {}
}
