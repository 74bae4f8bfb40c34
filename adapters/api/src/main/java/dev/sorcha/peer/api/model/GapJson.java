package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.Gap;
import java.nio.charset.StandardCharsets;

/** A gap as the APIs show it: in a delivery, in a refusal, or as the value of a header. */
public record GapJson(long after, long through, String cause) {

  /** The HTTP header and gRPC trailer whose value is this document. */
  public static final String HEADER = "Sorcha-Gap";

  public static GapJson of(Gap gap) {
    return new GapJson(gap.after(), gap.through(), gap.cause().word());
  }

  public String text() {
    return new String(ApiJson.bytes(this), StandardCharsets.US_ASCII);
  }
}
