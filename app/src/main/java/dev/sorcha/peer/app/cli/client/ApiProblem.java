package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.client.internal.FailedAttempt;
import java.util.OptionalLong;

/** An error response of the node's API (RFC 9457). */
public final class ApiProblem extends Exception {

  private static final long serialVersionUID = 1L;

  private static final int MAX_MESSAGE_LENGTH = 4_096;

  private final int status;
  private final String code;
  private final long retryAfterSeconds;

  /**
   * @param status of HTTP
   * @param code stable code for programs, such as {@code QUEUE_FULL}
   * @param detail one sentence for people
   * @param retryAfterSeconds time to wait before the next attempt; negative if unknown
   */
  ApiProblem(int status, String code, String detail, long retryAfterSeconds) {
    // The detail may repeat a name that someone typed.
    super(Formats.sanitize(code + ": " + detail, MAX_MESSAGE_LENGTH));
    this.status = status;
    this.code = code;
    this.retryAfterSeconds = retryAfterSeconds;
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  /** Time to wait before the next attempt; empty if the node gave none. */
  public OptionalLong retryAfterSeconds() {
    return retryAfterSeconds < 0 ? OptionalLong.empty() : OptionalLong.of(retryAfterSeconds);
  }

  /** Whether something in front of the node has answered, so that there is no code of the node. */
  public boolean isFromProxy() {
    return code.equals("HTTP_" + status);
  }

  /**
   * Returns this failure for the library's retry rules. It keeps a proxy's Retry-After but not the
   * node's, because five seconds for each full outbox would slow a pipeline down and use up a
   * command's retries.
   */
  public FailedAttempt attempt() {
    return new FailedAttempt(
        status, code, isFromProxy() && retryAfterSeconds > 0 ? retryAfterSeconds * 1_000 : -1);
  }

  public int exitCode() {
    if (code.equals("NO_SUCH_PATH")) {
      // The code for "not found" would tell a script that an item is absent.
      return ExitCode.REFUSED;
    }
    if (isFromProxy() && (status == 502 || status == 504)) {
      return status == 502 ? ExitCode.UNREACHABLE : ExitCode.TIMED_OUT;
    }
    return switch (status) {
      case 404, 410 -> ExitCode.NOT_FOUND;
      case 503, 507 -> ExitCode.TRY_LATER;
      // A defect of the node or of this program, not a refusal.
      case 500, 502 -> ExitCode.FAILED;
      default -> ExitCode.REFUSED;
    };
  }

  /** Remedy for the operator; empty if the detail is enough. */
  public String remedy() {
    return switch (code) {
      case "UNAUTHORIZED" ->
          "the token belongs to another node: name the folder with --data-dir, or the token with"
              + " --token-file";
      case "WRONG_HOST" ->
          "the node does not accept this host name: add it to Api.HostNames, or use --api"
              + " http://127.0.0.1:PORT on the node's machine";
      case "TOO_LARGE" ->
          "send fewer bytes, or raise TransactionDistribution.MaxTransactionSize on every node";
      case "EMPTY" -> "send at least one byte";
      case "QUEUE_FULL" ->
          "the outbox is full: try again"
              + retryAfter()
              + "; 'sorcha-peer outbox' lists the waiting transactions with their reasons";
      case "DISK_LOW" -> "free space on the node's disk; accepted transactions are safe there";
      case "BUSY", "SHUTTING_DOWN", "TOO_MANY_STREAMS" -> "try again" + retryAfter();
      case "VALIDATOR_ABSENT" ->
          "'sorcha-peer health' says what the validator lacks; try again afterwards";
      case "NO_SUCH_DEAD_LETTER" ->
          "'sorcha-peer dead' lists all dead letters; 'sorcha-peer tx HASH' finds the transaction";
      case "NO_SUCH_SUBSCRIBER" -> "'sorcha-peer subscribers' lists all subscribers";
      case "SUBSCRIBER_SUSPENDED" -> "'sorcha-peer subscribers resume NAME' delivers to it again";
      case "STORAGE_ERROR" ->
          "the node cannot write to its disk; its log has the reason. The outcome is unknown:"
              + " submit the same bytes again, which is safe";
      case "CURSOR_TOO_OLD" ->
          "leave out --after to start with new transactions, or begin at the sequence that the node"
              + " names";
      case "CURSOR_AHEAD" -> "begin at the sequence that the node names, or export to a new file";
      case "READ_ONLY" ->
          "submit at a full member. If this node was removed, 'sorcha-peer health' says so; if it"
              + " is a read-only member, remove ReadOnly from its Roles and restart it";
      case "NO_SUCH_PATH" ->
          "this command needs a node of version 0.6.0 or later, and --api takes no path but a"
              + " proxy's";
      case "HTTP_413" -> "raise the proxy's limit for the size of a request";
      case "HTTP_400" -> "if that address needs TLS, use https:// in --api";
      case "HTTP_404" -> "check the port and the path in --api";
      case "HTTP_502", "HTTP_503", "HTTP_504" ->
          "check that the node is running, and that the proxy forwards to its API";
      case "BAD_HASH" -> "a hash has 64 hex digits; 'sorcha-peer hash FILE' prints it";
      default -> "";
    };
  }

  private String retryAfter() {
    return retryAfterSeconds < 0 ? " later" : " in " + retryAfterSeconds + " s";
  }
}
