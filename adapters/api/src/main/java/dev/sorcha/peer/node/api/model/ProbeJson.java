package dev.sorcha.peer.node.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.core.health.Finding;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON documents about health probes. */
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
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<FindingJson> findings) {}

  /** One check; cause, code and remedy are present only if it failed. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Check(
      String name,
      boolean ok,
      @Nullable Integer required,
      @Nullable Integer current,
      @Nullable String code,
      @Nullable String reason,
      @Nullable String remedy) {

    public static Check of(String name, Optional<Finding> wrong) {
      return wrong
          .map(finding ->
              new Check(
                  name,
                  false,
                  null,
                  null,
                  finding.code().word(),
                  finding.cause(),
                  finding.remedy()))
          .orElseGet(() -> new Check(name, true, null, null, null, null, null));
    }
  }
}
