package dev.sorcha.peer.net.peerport;

import java.nio.charset.StandardCharsets;

/** An HTTP answer with an error status. Never leaves this package. */
public final class RestStatusException extends Exception {

  private static final long serialVersionUID = 1L;

  /** Most characters of the answer in the message: more would not help an operator. */
  private static final int MAX_SHOWN = 200;

  private final int status;

  public RestStatusException(int status, byte[] content) {
    this(status, shown(content));
  }

  public RestStatusException(int status, String detail) {
    super("HTTP " + status + ": " + detail, null, false, false);
    this.status = status;
  }

  private static String shown(byte[] content) {
    return new String(content, 0, Math.min(content.length, MAX_SHOWN), StandardCharsets.UTF_8);
  }

  int status() {
    return status;
  }
}
