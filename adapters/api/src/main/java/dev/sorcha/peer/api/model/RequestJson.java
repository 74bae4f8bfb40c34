package dev.sorcha.peer.api.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON bodies of requests. A null member is absent. */
public final class RequestJson {

  private RequestJson() {}

  /**
   * A request with one of these members.
   *
   * @param gap the end of a gap that the reader has learned of from an event of its own
   */
  public record AcknowledgeRequest(
      @Nullable Long sequence, @Nullable List<Long> sequences, @Nullable Long gap) {}

  public record ReleaseRequest(List<Long> sequences, @Nullable Long delayMillis) {}

  public record VerdictRequest(String hash, boolean accepted, @Nullable String reason) {}

  public record SelectionRequest(
      @Nullable List<String> hashes, @Nullable String reason, @Nullable Boolean all) {}

  public record DrainRequest(long atMostMillis) {}

  public record SetLogLevelRequest(String level, long seconds) {}

  public record BanRequest(@Nullable Long seconds, @Nullable String reason) {}

  public record RemoveRequest(@Nullable String reason, @Nullable String by) {}

  public record InviteRequest(
      String name,
      @Nullable String role,
      @Nullable Long seconds,
      @Nullable Long uses,
      @Nullable List<String> addresses,
      @Nullable String by,
      @Nullable Boolean replace,
      @Nullable List<String> receive,
      @Nullable List<String> publish) {}

  /**
   * An absent list stays as it is, and an empty one permits nothing. Patterns are then removed, and
   * then added.
   */
  public record RightsRequest(
      @Nullable List<String> receive,
      @Nullable List<String> publish,
      @Nullable String by,
      @Nullable List<String> addReceive,
      @Nullable List<String> removeReceive,
      @Nullable List<String> addPublish,
      @Nullable List<String> removePublish) {}

  public record OperatorRequest(@Nullable String by) {}

  public record TakeOverRequest(
      String key,
      @Nullable String passphrase,
      @Nullable List<String> addresses,
      @Nullable String by) {}

  public record SignInRequest(@Nullable String code) {}

  /** Names the finding to dismiss. With a cause, the finding must still have that. */
  public record DismissRequest(String code, @Nullable String cause) {}
}
