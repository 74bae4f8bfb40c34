package dev.sorcha.peer.api.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the dashboard's sign-in links and sessions. */
final class SessionsTest {

  private static final Grant GRANT = new Grant("dashboard", Set.of(Right.READ), "t".repeat(43));

  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  private final Sessions sessions = new Sessions(() -> now);

  @Test
  void clockThatIsSetBackProlongsNoLinkOrSession() {
    String code = sessions.newCode(GRANT);
    var session = sessions.open(GRANT);

    pass(Duration.ofDays(-365));

    assertThat(sessions.redeem(code)).isEmpty();
    assertThat(sessions.access(session.cookie(), session.key()).map(Sessions.Access::grant))
        .isEmpty();
  }

  @Test
  void aLinkSignsInOnce() {
    String code = sessions.newCode(GRANT);

    assertThat(sessions.redeem(code)).isPresent();
    assertThat(sessions.redeem(code)).isEmpty();
    assertThat(sessions.redeem("")).isEmpty();
  }

  @Test
  void linkExpiresAfterTenMinutes() {
    String early = sessions.newCode(GRANT);
    String late = sessions.newCode(GRANT);

    pass(Sessions.LINK_TTL.minusMillis(1));
    assertThat(sessions.redeem(early)).isPresent();
    pass(Duration.ofMillis(1));
    assertThat(sessions.redeem(late)).isEmpty();
  }

  @Test
  void furtherLinkReplacesTheOldest() {
    String first = sessions.newCode(GRANT);
    String second = sessions.newCode(GRANT);
    for (int i = 1; i < Sessions.MAX_LINKS; i++) {
      sessions.newCode(GRANT);
    }

    assertThat(sessions.redeem(first)).isEmpty();
    assertThat(sessions.redeem(second)).isPresent();
  }

  @Test
  void sessionNeedsCookieAndKey() {
    Sessions.Session one = sessions.open(GRANT);
    Sessions.Session other = sessions.open(GRANT);

    assertThat(sessions.access(one.cookie(), one.key()).map(Sessions.Access::grant)).isPresent();
    assertThat(sessions.access(one.cookie(), "").map(Sessions.Access::grant)).isEmpty();
    assertThat(sessions.access("", one.key()).map(Sessions.Access::grant)).isEmpty();
    assertThat(sessions.access(one.cookie(), other.key()).map(Sessions.Access::grant)).isEmpty();
    assertThat(sessions.access(one.key(), one.cookie()).map(Sessions.Access::grant)).isEmpty();
  }

  @Test
  void sessionExpiresOnlyWhenIdle() {
    Sessions.Session session = sessions.open(GRANT);

    pass(Sessions.IDLE_TIMEOUT.minusMillis(1));
    assertThat(sessions.access(session.cookie(), session.key()).map(Sessions.Access::grant))
        .isPresent();
    pass(Sessions.IDLE_TIMEOUT.minusMillis(1));
    assertThat(sessions.access(session.cookie(), session.key()).map(Sessions.Access::grant))
        .isPresent();
    pass(Sessions.IDLE_TIMEOUT);
    assertThat(sessions.access(session.cookie(), session.key()).map(Sessions.Access::grant))
        .isEmpty();
  }

  @Test
  void signingOutEndsOneSession() {
    Sessions.Session one = sessions.open(GRANT);
    Sessions.Session other = sessions.open(GRANT);

    sessions.end(one.cookie());

    assertThat(sessions.access(one.cookie(), one.key()).map(Sessions.Access::grant)).isEmpty();
    assertThat(sessions.access(other.cookie(), other.key()).map(Sessions.Access::grant))
        .isPresent();
  }

  @Test
  void furtherSessionReplacesTheLongestIdle() {
    List<Sessions.Session> open = new ArrayList<>();
    for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
      open.add(sessions.open(GRANT));
    }
    sessions.access(open.getFirst().cookie(), open.getFirst().key());

    sessions.open(GRANT);

    assertThat(
            sessions
                .access(open.getFirst().cookie(), open.getFirst().key())
                .map(Sessions.Access::grant))
        .isPresent();
    assertThat(sessions.access(open.get(1).cookie(), open.get(1).key()).map(Sessions.Access::grant))
        .isEmpty();
  }

  @Test
  void signInsReplaceOnlyThoseOfTheirOwnToken() {
    Grant other = new Grant("other", Set.of(Right.READ), "o".repeat(43));
    Sessions.Session kept = sessions.open(other);
    String keptCode = sessions.newCode(other);
    Sessions.Session own = sessions.open(GRANT);
    String ownCode = sessions.newCode(GRANT);

    for (int i = 0; i < 2 * Sessions.MAX_SESSIONS; i++) {
      sessions.open(GRANT);
      sessions.newCode(GRANT);
    }

    assertThat(sessions.access(kept.cookie(), kept.key()).map(Sessions.Access::grant)).isPresent();
    assertThat(sessions.redeem(keptCode)).isPresent();
    assertThat(sessions.access(own.cookie(), own.key()).map(Sessions.Access::grant)).isEmpty();
    assertThat(sessions.redeem(ownCode)).isEmpty();
  }

  @Test
  void operatorKeepsASessionAmongManyTokens() {
    Sessions.Session operator = sessions.open(Grant.of("admin", "operate", "a".repeat(43)));
    Sessions.Session reader = sessions.open(GRANT);

    for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
      sessions.open(Grant.of("reader-" + i, "read", "r".repeat(43)));
    }

    assertThat(sessions.access(operator.cookie(), operator.key()).map(Sessions.Access::grant))
        .isPresent();
    assertThat(sessions.access(reader.cookie(), reader.key()).map(Sessions.Access::grant))
        .isEmpty();
  }

  @Test
  void secretsAreNotPrinted() {
    Sessions.Session session = sessions.open(GRANT);

    assertThat(session.toString()).doesNotContain(session.cookie()).doesNotContain(session.key());
    assertThat(session.cookie()).hasSize(43).isNotEqualTo(session.key());
  }

  private void pass(Duration time) {
    now = now.plus(time);
  }

  @Test
  void linksAndSessionsEndWithTheirToken() {
    Grant other = new Grant("other", Set.of(Right.READ), "o".repeat(43));
    String code = sessions.newCode(GRANT);
    Sessions.Session session = sessions.open(GRANT);
    Sessions.Session kept = sessions.open(other);

    sessions.endUnless(other::equals);

    assertThat(sessions.redeem(code)).isEmpty();
    assertThat(sessions.access(session.cookie(), session.key()).map(Sessions.Access::grant))
        .isEmpty();
    assertThat(sessions.access(kept.cookie(), kept.key()).map(Sessions.Access::grant))
        .contains(other);
  }
}
