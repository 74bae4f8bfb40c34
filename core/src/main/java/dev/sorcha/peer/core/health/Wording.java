package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/** Rewrites details that were made for the log, so that findings and events can quote them. */
public final class Wording {

  /** A hash or a peer ID, unless it is part of a path. */
  private static final Pattern LONG_ID = Pattern.compile("(?<![\\w/-])[0-9a-f]{64}(?![\\w/-])");

  private Wording() {}

  /** Shortens IDs, and spells out the kinds of failures. */
  public static String of(String detail) {
    String text = LONG_ID.matcher(detail).replaceAll(id -> new PeerId(id.group()).shortHex());
    for (Failure.Kind kind : Failure.Kind.values()) {
      if (kind != Failure.Kind.TLS && text.contains(kind.name())) {
        text = text.replaceAll("\\b" + kind.name() + "(?=:|$)", constant(kind.name()));
      }
    }
    return text;
  }

  /** Rewords a peer's refusal, which calls this node "the peer", for this node's operator. */
  public static String ofRefusal(String detail) {
    return detail
        .replace("the peer's", "this node's")
        .replace("this clock says", "the peer's clock says")
        .replace("the peer has", "this node has")
        .replace("this network's authority: invite it", "the network's authority");
  }

  /** Formats a duration as findings do. */
  public static String span(Duration time) {
    return time.toSeconds() == 0 ? time.toMillis() + " ms" : Text.span(time);
  }

  /** Returns {@code timed out} for {@code TIMED_OUT}. */
  public static String constant(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
