package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.model.ProblemJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.Gap;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;

/** Turns errors into problem JSON. */
public final class ProblemDetails {

  private ProblemDetails() {}

  public static ProblemJson of(ApiException error) {
    return of(error.code().httpStatus(), error.code(), error.detail(), error.gap());
  }

  private static ProblemJson of(int status, ErrorCode code, String detail, Optional<Gap> gap) {
    return new ProblemJson(
        "about:blank",
        HttpStatus.getMessage(status),
        status,
        detail,
        code.name(),
        gap.map(GapJson::of).orElse(null),
        gap.filter(_ -> code == ErrorCode.CURSOR_TOO_OLD).map(Gap::through).orElse(null));
  }

  public static byte[] bytes(ApiException error) {
    return ApiJson.bytes(of(error));
  }

  /** Writes a problem whose status is more specific than its code: 431 is a BAD_REQUEST, too. */
  static byte[] bytes(int status, ErrorCode code, String detail) {
    return ApiJson.bytes(of(status, code, detail, Optional.empty()));
  }
}
