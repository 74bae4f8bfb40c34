package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.util.Optional;

/**
 * What a reader of messages asks for.
 *
 * @param subscriber the name under which the node keeps the cursor; empty if the reader keeps it
 * @param sharing present if several streams share the subscriber's messages
 * @param window the limit of unacknowledged messages of a subscriber that is not shared
 */
public record MessageQuery(
    MessageSelection selection,
    StartPoint start,
    Optional<String> subscriber,
    Optional<SharingTerms> sharing,
    Window window,
    Gate gate) {

  public MessageQuery(
      MessageSelection selection,
      StartPoint start,
      Optional<String> subscriber,
      Optional<SharingTerms> sharing) {
    this(selection, start, subscriber, sharing, Window.DEFAULT, Gate.DEFAULT);
  }

  public MessageQuery through(Gate other) {
    return new MessageQuery(selection, start, subscriber, sharing, window, other);
  }

  /**
   * Parses patterns and conditions on signers that commas separate.
   *
   * @throws ApiException with BAD_TOPIC
   */
  public static MessageSelection select(String topics, boolean withStrangers) {
    try {
      return MessageSelection.parse(topics, withStrangers);
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_TOPIC, Errors.messageOf(invalid));
    }
  }
}
