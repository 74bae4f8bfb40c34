package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.Shown;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A finding, in the same form in every answer.
 *
 * @param code stable; {@code explain} knows it
 * @param severity one of info, warning, critical
 * @param meaning consequence for the users of the node
 * @param since Unix milliseconds
 * @param consequenceOf codes whose findings hide this one while they hold
 * @param under code of the finding that currently hides this one, or null
 */
public record FindingJson(
    String code,
    String severity,
    String title,
    String cause,
    String remedy,
    String meaning,
    long since,
    List<String> consequenceOf,
    @Nullable String under) {

  public static FindingJson of(Shown shown) {
    var code = shown.finding().code();
    return new FindingJson(
        code.word(),
        shown.severity().word(),
        code.title(),
        shown.finding().cause(),
        shown.finding().remedy(),
        code.meaning(),
        NodeClock.shownMillis(shown.since()),
        code.consequenceOf().stream().map(cause -> cause.word()).toList(),
        shown.under().isPresent() ? shown.under().get().word() : null);
  }

  /** Returns the findings that are not consequences of others. */
  public static List<FindingJson> roots(HealthVerdict verdict) {
    return verdict.roots().stream().map(FindingJson::of).toList();
  }
}
