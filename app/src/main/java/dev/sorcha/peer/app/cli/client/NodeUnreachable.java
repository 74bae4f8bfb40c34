package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** No node answers, or it stopped answering and the outcome of the request is unknown. */
public final class NodeUnreachable extends Exception {

  private static final long serialVersionUID = 1L;

  private final boolean timedOut;
  private final boolean notRunning;

  /**
   * @param timedOut whether the node got the request and did not answer in time
   */
  public NodeUnreachable(String message, boolean timedOut, @Nullable Throwable cause) {
    this(message, timedOut, false, cause);
  }

  private NodeUnreachable(
      String message, boolean timedOut, boolean notRunning, @Nullable Throwable cause) {
    super(message, cause);
    this.timedOut = timedOut;
    this.notRunning = notRunning;
  }

  /**
   * Returns the failure of a folder without a running node; the operator may mean another folder.
   */
  static NodeUnreachable notRunning(String message) {
    return new NodeUnreachable(message, false, true, null);
  }

  /** Whether no node runs in the folder, so that a list of other nodes helps. */
  public boolean isNotRunning() {
    return notRunning;
  }

  /** Whether the request may have reached the node, because a connection existed. */
  public boolean mayHaveArrived() {
    return switch (getCause()) {
      case null -> false;
      case ConnectException _,
          NoRouteToHostException _,
          UnknownHostException _,
          SSLHandshakeException _ ->
          false;
      default -> getCause() instanceof IOException;
    };
  }

  public int exitCode() {
    return timedOut ? ExitCode.TIMED_OUT : ExitCode.UNREACHABLE;
  }
}
