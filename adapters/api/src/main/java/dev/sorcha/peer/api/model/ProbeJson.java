package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.Shown;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The JSON documents about health probes. They need no token, so they have codes but no texts,
 * which could name topics, peers, subscribers or paths.
 */
public final class ProbeJson {

  private ProbeJson() {}

  /**
   * The result of a probe.
   *
   * @param findings findings for information; they do not affect the result
   */
  public record Probed(
      String status,
      List<Check> checks,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Found> findings) {}

  /** A finding, whose texts {@code /api/v1/health} has. */
  public record Found(String code, String severity) {

    public static Found of(Shown shown) {
      return new Found(shown.finding().code().word(), shown.severity().word());
    }
  }

  /** One check, which has a code only if it failed. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Check(
      String name,
      boolean ok,
      @Nullable Integer required,
      @Nullable Integer current,
      @Nullable String code) {

    public static Check of(String name, Optional<Finding> wrong) {
      return new Check(
          name, wrong.isEmpty(), null, null, wrong.map(it -> it.code().word()).orElse(null));
    }
  }
}
