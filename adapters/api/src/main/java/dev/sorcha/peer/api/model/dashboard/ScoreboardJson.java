package dev.sorcha.peer.api.model.dashboard;

import java.util.List;

/** The JSON documents about the success criteria. */
public final class ScoreboardJson {

  public static final String SCHEMA = "scoreboard/v1";

  private ScoreboardJson() {}

  public record Board(String schema, List<Row> criteria) {}

  /**
   * One criterion.
   *
   * @param verdict one of pass, fail, unknown
   * @param measured measured value as text
   * @param how method of measurement and its limits
   * @param applicable false if the target cannot apply to this node; the verdict is then unknown
   */
  public record Row(
      String code,
      String title,
      String target,
      String verdict,
      String measured,
      String how,
      boolean applicable) {

    public static Row of(
        String code, String title, String target, boolean met, String measured, String how) {
      return new Row(code, title, target, met ? "pass" : "fail", measured, how, true);
    }

    public static Row unknown(String code, String title, String target, String why, String how) {
      return new Row(code, title, target, "unknown", why, how, true);
    }

    public static Row notApplicable(
        String code, String title, String target, String why, String how) {
      return new Row(code, title, target, "unknown", why, how, false);
    }
  }
}
