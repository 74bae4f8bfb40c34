package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.members.StatementSet;
import dev.sorcha.peer.core.model.PeerId;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits that keep a removed member out when the set of statements fills up. */
final class KeyRulesTest {

  private static PeerId key(int number) {
    return new PeerId("%064x".formatted(number));
  }

  private static KeyRules rules(int count, IntFunction<Statement> statement) {
    StatementSet set = new StatementSet();
    set.addAll(IntStream.range(0, count).mapToObj(statement).toList());
    return new KeyRules(Roster.of(set));
  }

  private static KeyRules removals(int count, Instant at) {
    return rules(count, n -> Statement.of(new Removal(key(n), "gone", "", at, "signed-" + n)));
  }

  private static KeyRules keysOfOneMember(int count) {
    return rules(
        count,
        n ->
            new Statement(
                n + 1,
                new Claim.Admission(
                    key(n),
                    key(0),
                    "lab",
                    false,
                    Instant.EPOCH,
                    "op",
                    "",
                    Optional.empty(),
                    Instant.EPOCH),
                "signed-" + n));
  }

  @Test
  void expiredCertificateIsRefusedIfItsRemovalMayHaveBeenForgotten(@TempDir Path folder)
      throws Exception {
    VirtualNetwork network = new VirtualNetwork(folder);
    X509Certificate shown = network.founder("").certificate();
    Instant issued = network.clock.instant();
    Instant later = issued.plus(Duration.ofDays(1));
    Instant expired = issued.plus(Duration.ofDays(200));
    int full = Members.MAX_REMOVED / 2;

    assertThatThrownBy(() -> removals(full, later).requireRemembered(shown, expired))
        .hasMessageContaining("join with a new invitation");
    assertThatCode(
            () -> {
              removals(full, later).requireRemembered(shown, later);
              removals(full, issued).requireRemembered(shown, expired);
              removals(full - 1, later).requireRemembered(shown, expired);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void memberCannotChangeItsKeyWithoutEnd() {
    assertThatCode(() -> keysOfOneMember(KeyRules.MAX_KEYS - 1).requireChangeable(key(0), key(999)))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> keysOfOneMember(KeyRules.MAX_KEYS).requireChangeable(key(0), key(999)))
        .hasMessageContaining("has had 200 keys");
  }
}
