package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.client.internal.FailedAttempt;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of {@code publish} and {@code submit} one at a time, and repeats them with the
 * pauses of the library's {@link FailedAttempt}. Unlike the library, it fails at once if the node
 * is absent or full from the start, or refuses for a reason that will not pass within seconds.
 */
public final class Sender implements AutoCloseable {

  /** Enough for a restart of the node, or for peers to make room in its outbox. */
  private static final Duration MAX_TOTAL_PAUSE = Duration.ofSeconds(12);

  /** The node may have accepted a request despite these errors. */
  private static final Set<String> UNCERTAIN = Set.of("BUSY", "SHUTTING_DOWN", "STORAGE_ERROR");

  /** A request that has the same effect however often the node gets it. */
  public interface Request<T> {
    T send(NodeClient client) throws CommandFailed, NodeUnreachable, ApiProblem;
  }

  private final NodeOptions node;
  private final boolean isUrgent;
  private @Nullable NodeClient client;
  private boolean hasSucceeded;
  private boolean isOutcomeUnknown;

  /**
   * @param isUrgent whether peers should store and acknowledge what is sent at once
   */
  public Sender(NodeOptions node, boolean isUrgent) {
    this.node = node;
    this.isUrgent = isUrgent;
  }

  /** Sends transactions. The first request is not repeated, because the user can safely do that. */
  public <T> T submit(Request<T> request)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    return hasSucceeded ? retried(request) : once(request);
  }

  /** Sends messages with an idempotency key. */
  public <T> T publish(Request<T> request)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    try {
      return retried(request);
    } catch (ApiProblem problem) {
      if (isUncertain(problem)) {
        // The usual remedy, to send the same bytes again, could publish them twice.
        throw new CommandFailed(problem.exitCode(), "the node answered " + problem.getMessage());
      }
      throw problem;
    }
  }

  private <T> T once(Request<T> request) throws CommandFailed, NodeUnreachable, ApiProblem {
    T response = request.send(client());
    hasSucceeded = true;
    isOutcomeUnknown = false;
    return response;
  }

  private <T> T retried(Request<T> request)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    long leftMillis = MAX_TOTAL_PAUSE.toMillis();
    for (int failures = 0; ; failures++) {
      FailedAttempt failure;
      try {
        return once(request);
      } catch (NodeUnreachable gone) {
        isOutcomeUnknown |= gone.mayHaveArrived();
        // A time-out has already taken a minute.
        if (leftMillis == 0
            || !(isOutcomeUnknown || hasSucceeded)
            || gone.exitCode() == ExitCode.TIMED_OUT) {
          throw gone;
        }
        failure = FailedAttempt.NO_RESPONSE;
      } catch (ApiProblem problem) {
        isOutcomeUnknown |= isUncertain(problem);
        boolean awaitsRoom = hasSucceeded && problem.code().equals("QUEUE_FULL");
        failure = problem.attempt();
        if (leftMillis == 0
            || failure.retryAfterMillis() > leftMillis
            || !(isUncertain(problem) || awaitsRoom)) {
          throw problem;
        }
      }
      // A restarted node may have another port.
      close();
      long pauseMillis = Math.min(leftMillis, failure.pauseMillis(failures));
      leftMillis -= pauseMillis;
      Thread.sleep(pauseMillis);
    }
  }

  private static boolean isUncertain(ApiProblem problem) {
    return problem.isFromProxy()
        ? problem.attempt().isTemporary()
        : UNCERTAIN.contains(problem.code());
  }

  /** Whether the node may have published the request that has failed. */
  public boolean isOutcomeUnknown() {
    return isOutcomeUnknown;
  }

  /** Returns the current client, which a retry replaces. */
  public NodeClient client() throws CommandFailed, NodeUnreachable {
    if (client == null) {
      client = node.connect();
      if (isUrgent) {
        client.requestCustody();
      }
    }
    return client;
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
