package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the values in a node's response as text that is safe for a terminal. */
public final class Cells {

  private static final int MAX_LENGTH = 160;

  private Cells() {}

  public static String text(@Nullable String value) {
    return value == null ? "" : Formats.sanitize(value, MAX_LENGTH);
  }

  public static String orDash(@Nullable String value) {
    String text = text(value);
    return text.isEmpty() ? "-" : text;
  }

  /** Formats a peer's name in at most this width, or a dash if it has none. */
  public static String name(String name, boolean certified, int width) {
    return name(new PeerName(name, certified), width);
  }

  /**
   * Formats the same with a member's display name, if there is room for it. The name itself stays
   * one word, so that a peer cannot add columns to its row.
   */
  public static String name(PeerName name, int width) {
    String word = name.text().replace(' ', '_');
    return word.isEmpty()
        ? "-"
        : new PeerName(word, name.certified(), name.displayName()).shown(width);
  }

  /** Formats a peer's name and short ID. A text that is no ID is only shortened. */
  public static String peer(PeerNames names, String id) {
    return PeerId.named(id).map(names::label).orElseGet(() -> Formats.shortId(text(id)));
  }

  /** Formats a name, which may be empty, and a short ID. */
  public static String peer(String name, boolean certified, String id) {
    return peer(new PeerName(name, certified), id);
  }

  /** Formats the same with a member's display name. */
  public static String peer(PeerName name, String id) {
    String shortId = Formats.shortId(text(id));
    return name.text().isEmpty() ? shortId : name.shown() + " " + shortId;
  }

  /** Converts Unix milliseconds to a time. Null and 0 mean that the node has sent none. */
  public static Optional<Instant> time(@Nullable Long millis) {
    return millis == null || millis == 0
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(millis));
  }

  /** Formats a time relative to now, or a dash if there is none. */
  public static String relative(@Nullable Long millis, Instant now) {
    return time(millis).map(time -> Formats.relative(time, now)).orElse("-");
  }
}
