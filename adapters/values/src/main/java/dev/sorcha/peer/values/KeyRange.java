package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * Selects a page of a table.
 *
 * @param prefix what its keys begin with; may be empty
 * @param from its lowest key, which need not exist; may be empty
 * @param limit the most keys. A page of large values has fewer
 */
public record KeyRange(ByteString prefix, ByteString from, int limit) {

  /**
   * The rows of a page.
   *
   * @param next the first key of the following page, if there is one
   */
  record Rows(ByteString json, Optional<String> next) {}

  /** A page with its table, as they were at one moment. */
  public record Page(Values.Content content, Optional<String> next) {}

  ByteString first() {
    return ByteString.unsignedLexicographicalComparator().compare(from, prefix) > 0 ? from : prefix;
  }
}
