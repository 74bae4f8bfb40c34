package dev.sorcha.peer.net.network.authority;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.members.StatementSet;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.support.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The text of a statement, as if its signature were valid. Whatever is accepted can be part of a
 * roster, and means the same after it is written and read again.
 */
public final class MembershipStatements implements FuzzTarget {

  private static final PeerId MEMBER = new PeerId("b".repeat(64));
  private static final PeerId KEY = new PeerId("c".repeat(64));
  private static final String HASH = "d".repeat(64);
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.678Z");

  /** One claim of each kind that is written as a statement. */
  public static final List<Claim> CLAIMS =
      List.of(
          new Claim.Admission(
              KEY, MEMBER, "lab-2", true, TIME, "Zoë = admin", HASH, Optional.of(MEMBER), TIME),
          new Claim.Invitation(
              HASH, "site", false, 5, TIME, TIME.plusSeconds(60), "admin", Optional.empty()),
          new Claim.Withdrawal(HASH, TIME, "admin"),
          new Claim.Authority(
              MEMBER,
              List.of(PeerAddress.parse("[2001:db8::1]:5001"), PeerAddress.parse("a.example:1")),
              TIME,
              List.of(KEY)),
          new Claim.Root("MIIB+/8="),
          new Claim.Unknown("quota/" + MEMBER));

  @Override
  public List<byte[]> examples() {
    return CLAIMS.stream()
        .map(claim -> StatementText.format("acme", 7, claim).getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public void check(byte[] input) {
    StatementText.parse("acme", new String(input, StandardCharsets.UTF_8), "signed")
        .ifPresent(MembershipStatements::check);
  }

  private static void check(Statement statement) {
    assertThat(statement.subject())
        .isNotEmpty()
        .hasSizeLessThanOrEqualTo(StatementQuery.MAX_SUBJECT);
    StatementSet set = new StatementSet();
    assertThat(set.addAll(List.of(statement))).containsExactly(statement);
    assertThat(set.nextVersion()).isPositive();
    assertThat(Roster.of(set).members()).hasSizeLessThanOrEqualTo(1);
    if (!(statement.claim() instanceof Claim.Removed)) {
      String again = StatementText.format("acme", statement.version(), statement.claim());
      assertThat(StatementText.parse("acme", again, "signed")).contains(statement);
    }
  }

  /** Returns the names that several present members have. */
  public static List<String> duplicateNames(Roster roster) {
    return roster.members().stream()
        .map(Roster.Member::name)
        .filter(name -> roster.named(name).size() > 1)
        .distinct()
        .toList();
  }
}
