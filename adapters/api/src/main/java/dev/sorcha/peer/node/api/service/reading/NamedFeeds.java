package dev.sorcha.peer.node.api.service.reading;

import dev.sorcha.peer.node.facts.ShareOwner;
import java.util.OptionalLong;

/** Opens the streams of named subscribers. {@code Subscriptions} has the rules and the errors. */
public interface NamedFeeds {

  /** Opens the only stream of a subscriber. */
  Feed begin(ShareOwner caller, RowSource source, String name, OptionalLong after, int window);

  /** Opens one of the streams that share a subscriber's rows. */
  Feed join(
      ShareOwner caller, RowSource source, String name, OptionalLong after, SharingTerms terms);
}
