package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request for the list of topics.
 *
 * @param after the name after which the page begins; empty for the first page
 * @param limit the most topics in a page; 0 for the list without pages
 */
public record TopicQuery(TopicFilter topics, String after, int limit) {
  public static final int MAX_LIMIT = 1_000;
  public static final TopicQuery UNPAGED = new TopicQuery(TopicFilter.ALL, "", 0);

  /**
   * Parses a request, in which an empty text or 0 stands for an absent parameter.
   *
   * @throws ApiException with BAD_TOPIC or BAD_PARAMETER
   */
  public static TopicQuery parse(String topics, String after, int limit) {
    if (limit < 0 || limit > MAX_LIMIT) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "limit: " + limit + " (expected: 1.." + MAX_LIMIT + ")");
    }
    if (topics.isEmpty() && after.isEmpty() && limit == 0) {
      return UNPAGED;
    }
    try {
      return new TopicQuery(
          topics.isEmpty() ? TopicFilter.ALL : TopicFilter.parse(topics),
          after.isEmpty() ? after : TopicPatterns.requireTopic(after),
          limit == 0 ? MAX_LIMIT : limit);
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_TOPIC, Errors.messageOf(invalid));
    }
  }

  public boolean isPaged() {
    return limit > 0;
  }

  /** Narrows the topics to the readable ones. If two patterns overlap, one contains the other. */
  List<TopicFilter> within(List<TopicFilter> readable) {
    return readable.stream()
        .flatMap(right ->
            Stream.concat(
                right.patterns().stream().filter(topics::matches),
                topics.patterns().stream().filter(right::matches)))
        .map(TopicFilter::parse)
        .toList();
  }
}
