package dev.sorcha.peer.api.model;

import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.HealthVerdict;
import java.util.List;
import java.util.Optional;

/** The JSON documents about the node's health. */
public final class HealthJson {

  public static final String SCHEMA = "health/v1";
  public static final String METRICS_SCHEMA = "metrics/v1";

  private HealthJson() {}

  /**
   * The result of dismissing a finding.
   *
   * @param dismissed false if the node did not have the finding
   * @param cause what the finding reported, in a sentence; empty if there was none
   */
  public record Dismissal(String schema, String code, boolean dismissed, String cause) {

    public static Dismissal of(FindingCode code, Optional<Finding> finding) {
      return new Dismissal(
          "dismissal/v1", code.word(), finding.isPresent(), finding.map(Finding::cause).orElse(""));
    }
  }

  /**
   * The node's verdict and findings.
   *
   * @param verdict one of healthy, connecting, degraded, unhealthy
   * @param summary cause of the worst finding, in a sentence
   * @param title title of the worst finding
   * @param findings root findings, worst first, then their consequences
   */
  public record Answer(
      String schema, String verdict, String summary, List<FindingJson> findings, String title) {

    public static Answer of(HealthVerdict verdict) {
      return new Answer(
          SCHEMA,
          verdict.word().text(),
          verdict.summary(),
          verdict.findings().stream().map(FindingJson::of).toList(),
          verdict.title());
    }
  }
}
