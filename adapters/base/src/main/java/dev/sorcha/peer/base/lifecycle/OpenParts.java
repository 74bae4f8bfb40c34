package dev.sorcha.peer.base.lifecycle;

import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes started parts in reverse order. */
public final class OpenParts implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(OpenParts.class);

  private final ArrayDeque<AutoCloseable> parts = new ArrayDeque<>();

  /** Adds a part and returns it. */
  public <P extends AutoCloseable> P add(P part) {
    parts.push(part);
    return part;
  }

  /** Closes every part once, even if one fails. */
  @Override
  public void close() {
    while (!parts.isEmpty()) {
      AutoCloseable part = parts.pop();
      try {
        part.close();
      } catch (Exception problem) {
        log.warn("cannot close {}", part.getClass().getSimpleName(), problem);
      }
    }
  }
}
