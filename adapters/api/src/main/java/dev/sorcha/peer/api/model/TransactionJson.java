package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.core.boundary.Report;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about submissions. */
public final class TransactionJson {

  public static final String SUBMIT_SCHEMA = "submit/v1";

  private TransactionJson() {}

  /**
   * Answer to a submission.
   *
   * @param reached whether enough nodes have it on disk; absent without {@code wait=custody}
   * @param nodes IDs of these nodes; absent without {@code wait=custody}
   */
  public record Submitted(
      String schema,
      String hash,
      long sequence,
      boolean already,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean reached,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> nodes)
      implements BatchJson.Outcome {

    public static Submitted of(SubmitResult result) {
      Report.Accepted accepted = result.accepted();
      return new Submitted(
          SUBMIT_SCHEMA,
          accepted.id().hex(),
          accepted.sequence(),
          accepted.already(),
          result.copies().map(SubmitResult.Copies::reached).orElse(null),
          result.copies().map(SubmitResult.Copies::hex).orElse(null));
    }
  }
}
