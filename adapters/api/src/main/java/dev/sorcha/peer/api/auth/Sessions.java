package dev.sorcha.peer.api.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Dashboard sessions and sign-in links. They are only in memory, so a restart ends all sessions.
 *
 * <p>A request needs both the cookie and the key of a session (design/adr/0029). No script can read
 * the cookie, but browsers send it to every port of this machine. The page keeps the key, which no
 * other port receives. So neither a script in the page nor another server on this machine can take
 * over a session. Thread-safe.
 *
 * <p>Links and sessions have the rights of the token that opened them, and end with it. However a
 * session ends, its streams end too.
 */
public final class Sessions {

  /** Time within which a link works, once. */
  public static final Duration LINK_TTL = Duration.ofMinutes(10);

  /** Idle time after which a session ends: a night and a morning. A guess. */
  static final Duration IDLE_TIMEOUT = Duration.ofHours(16);

  /** Most unused links; a further one replaces the oldest of the application with the most. */
  static final int MAX_LINKS = 8;

  /** Most open sessions; a further one ends the longest idle of the application with the most. */
  static final int MAX_SESSIONS = 32;

  private static final int RANDOM_BYTES = 32;

  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final Deque<Link> links = new ArrayDeque<>();

  /** Ordered by last use, most recent last. */
  private final Deque<Open> sessions = new ArrayDeque<>();

  private record Link(String code, Grant grant, Instant until) {}

  private record Open(Session session, Access access, Instant until) {}

  /** The rights of a session, and its open streams. */
  public record Access(Grant grant, SessionStreams streams) {}

  /**
   * The secrets of one browser.
   *
   * @param cookie secret that scripts cannot read
   * @param key secret that only pages of this listener can read
   */
  public record Session(String cookie, String key) {

    /** Hides the secrets. */
    @Override
    public String toString() {
      return "Session";
    }
  }

  public Sessions(InstantSource clock) {
    this.clock = clock;
  }

  /** Creates a code that signs one browser in, once, within {@link #LINK_TTL}. */
  public synchronized String newCode(Grant grant) {
    forgetExpiredLinks();
    if (links.size() == MAX_LINKS) {
      dispensable(links, Link::grant, grant).ifPresent(links::remove);
    }
    String code = secret();
    links.addLast(new Link(code, grant, clock.instant().plus(LINK_TTL)));
    return code;
  }

  /** Opens a session in exchange for a code, which expires with this. */
  public synchronized Optional<Session> redeem(String code) {
    forgetExpiredLinks();
    Optional<Link> found = links.stream().filter(link -> same(link.code(), code)).findFirst();
    found.ifPresent(links::remove);
    return found.map(link -> open(link.grant()));
  }

  /** Opens a session with the rights of a token. */
  public synchronized Session open(Grant grant) {
    forgetIdle();
    if (sessions.size() == MAX_SESSIONS) {
      dispensable(sessions, open -> open.access().grant(), grant)
          .ifPresent(open -> endIf(open::equals));
    }
    Session session = new Session(secret(), secret());
    sessions.addLast(
        new Open(
            session, new Access(grant, new SessionStreams()), clock.instant().plus(IDLE_TIMEOUT)));
    return session;
  }

  /** Finds the session to which both cookie and key belong, and extends it. */
  public synchronized Optional<Access> access(String cookie, String key) {
    forgetIdle();
    Optional<Open> found =
        sessions.stream()
            .filter(open -> same(open.session().cookie(), cookie))
            .filter(open -> same(open.session().key(), key))
            .findFirst();
    found.ifPresent(open -> {
      sessions.remove(open);
      sessions.addLast(new Open(open.session(), open.access(), clock.instant().plus(IDLE_TIMEOUT)));
    });
    return found.map(Open::access);
  }

  /** Ends the session with this cookie. */
  public synchronized void end(String cookie) {
    endIf(open -> same(open.session().cookie(), cookie));
  }

  /** Ends all links and sessions of other grants. */
  public synchronized void endUnless(Predicate<Grant> current) {
    links.removeIf(link -> !current.test(link.grant()));
    endIf(open -> !current.test(open.access().grant()));
  }

  private void endIf(Predicate<Open> isOver) {
    List<Open> over = sessions.stream().filter(isOver).toList();
    sessions.removeAll(over);
    over.forEach(open -> open.access().streams().end());
  }

  /**
   * Returns the first entry of the application that would have the most with the new one. Among
   * equals, an operator's goes last.
   */
  private static <T> Optional<T> dispensable(
      Deque<T> entries, Function<T, Grant> grantOf, Grant newcomer) {
    Map<String, Long> counts =
        Stream.concat(entries.stream().map(grantOf), Stream.of(newcomer))
            .collect(Collectors.groupingBy(Grant::name, Collectors.counting()));
    Comparator<Grant> byExcess =
        Comparator.<Grant>comparingLong(grant -> counts.getOrDefault(grant.name(), 0L))
            .thenComparing(grant -> !grant.has(Right.OPERATE));
    return entries.stream().reduce(BinaryOperator.maxBy(Comparator.comparing(grantOf, byExcess)));
  }

  private void forgetExpiredLinks() {
    Instant now = clock.instant();
    links.removeIf(link -> hasEnded(link.until(), LINK_TTL, now));
  }

  private void forgetIdle() {
    Instant now = clock.instant();
    endIf(open -> hasEnded(open.until(), IDLE_TIMEOUT, now));
  }

  /** It also ends if the clock is set far back, which would otherwise prolong it. */
  private static boolean hasEnded(Instant until, Duration lifetime, Instant now) {
    return !now.isBefore(until) || now.isBefore(until.minus(lifetime.multipliedBy(2)));
  }

  private String secret() {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Compares in constant time. */
  private static boolean same(String secret, String shown) {
    return MessageDigest.isEqual(
        secret.getBytes(StandardCharsets.UTF_8), shown.getBytes(StandardCharsets.UTF_8));
  }
}
