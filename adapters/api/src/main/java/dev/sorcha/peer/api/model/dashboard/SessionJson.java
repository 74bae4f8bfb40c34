package dev.sorcha.peer.api.model.dashboard;

/** The JSON documents about signing in to the dashboard. */
public final class SessionJson {

  public static final String SESSION_SCHEMA = "session/v1";
  public static final String LINK_SCHEMA = "sign-in-link/v1";

  private SessionJson() {}

  /**
   * A new session.
   *
   * @param key session key, which the page sends with every request beside the browser's cookie
   */
  public record Opened(String schema, String key) {}

  /**
   * A sign-in link.
   *
   * @param expiresInSeconds time within which the link works, once
   */
  public record Link(String schema, String url, long expiresInSeconds) {}
}
