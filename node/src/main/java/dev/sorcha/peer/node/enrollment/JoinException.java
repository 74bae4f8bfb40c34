package dev.sorcha.peer.node.enrollment;

import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A node could not join a private network. The message has the reason and the remedy. */
public final class JoinException extends IOException {

  private static final long serialVersionUID = 1L;

  /** Why the node could not join. */
  public enum Reason {
    /** The text is not an invitation. */
    MALFORMED,
    /** The authority refused, or the invitation does not suit this node. */
    REFUSED,
    /** The authority did not respond or cannot sign at present; a later attempt may succeed. */
    UNREACHABLE,
    /** The data folder cannot be locked, usually because its node is running. */
    FOLDER_IN_USE
  }

  private final Reason reason;

  /**
   * @param message may quote an invitation or another machine, so control characters are replaced
   */
  JoinException(Reason reason, String message, @Nullable Throwable cause) {
    super(message.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?"), cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /** Whether this machine's proxy failed, which says nothing about the authority. */
  public boolean isProxyFailure() {
    return getCause() instanceof MembershipClient.ProxyException;
  }
}
