package dev.sorcha.peer.core.members;

import static dev.sorcha.peer.core.members.SampleStatements.admission;
import static dev.sorcha.peer.core.members.SampleStatements.key;
import static dev.sorcha.peer.core.members.SampleStatements.leaf;
import static dev.sorcha.peer.core.members.SampleStatements.statement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the rights of a leaf permit, and how they follow from the statements. */
final class LeafRightsTest {
  private static final PeerId SHOP = key(1);
  private static final LeafRights FIRST = LeafRights.parse("all.*", "sales.*");
  private static final Instant LATER = Samples.START.plus(Duration.ofDays(30));

  private static Roster roster(Statement... statements) {
    StatementSet set = new StatementSet();
    var _ = set.addAll(List.of(statements));
    return Roster.of(set);
  }

  @Test
  void nameSelectsOnlyTheTopicsOfThatLeaf() {
    LeafRights template = LeafRights.parse("to.{name}.*", "");
    LeafRights rights = template.forName("shop-1");

    assertThat(List.of("to.shop-1.a", "to.shop-10.a", "to.shop-1"))
        .filteredOn(rights::mayReceive)
        .containsExactly("to.shop-1.a");
    assertThat(rights.mayPublish("to.shop-1.a")).isFalse();
    assertThatThrownBy(() -> template.forName("shop-1.a")).hasMessageContaining("no dot");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a*", "a,,b", "a b", "{id}", "origin:hub", "?a"})
  void malformedPatternIsRefused(String text) {
    assertThatThrownBy(() -> LeafRights.parse(text, "")).hasMessageStartingWith("topic");
  }

  @Test
  void changeOutlastsARenewalThatMissedItAndKeepsTheFormerGrant() {
    Statement change = statement(2, new Claim.Rights(SHOP, LeafRights.parse("", "stock")));

    assertThat(roster(change, leaf(3, SHOP, FIRST)).rightsOf(SHOP))
        .contains(new LeafRights(List.of(), List.of("stock"), List.of("sales.*")));
    assertThat(roster(change).rightsOf(SHOP)).isEmpty();
  }

  @Test
  void formerGrantsAreKeptOnlyIfNoOtherIncludesThem() {
    LeafRights earlier = LeafRights.parse("", "a,a.b,a.*,a.-.*,sales.north");

    assertThat(FIRST.after(earlier).former()).containsExactly("a", "a.*");
  }

  @Test
  void laterAdmissionInAnotherRoleLeavesEveryKeyALeaf() {
    Roster roster =
        roster(
            leaf(1, SHOP, FIRST),
            admission(2, key(2), SHOP, "shop"),
            admission(3, key(3), key(3), "hub"));

    assertThat(roster.leaves()).containsOnlyKeys(SHOP, key(2));
  }

  @Test
  void keyStaysALeafWhenItsCertificateIsNoLongerAccepted() {
    Members members = new Members(key(0));
    members.onLeafCertificate(SHOP);
    members.onVouched(SHOP, Roles.DEFAULT, Duration.ZERO, Instant.EPOCH);

    assertThat(members.isLeaf(SHOP)).isTrue();
    assertThat(members.rightsOf(SHOP)).isEmpty();
  }

  @Test
  void editKeepsOtherPatternsAndRemovesAllThatLieWithinAPrefix() {
    var edit =
        RightsEdit.of(LeafRights.parse("to.{name}.*", ""), LeafRights.parse("", "stock.{name}"));

    assertThat(edit.applyTo(LeafRights.parse("all.*,to.shop.a,to.shop.b.*", "sales"), "shop"))
        .isEqualTo(LeafRights.parse("all.*", "sales,stock.shop"));
  }

  @Test
  void removalThatAWiderPatternWouldDefeatIsRefused() {
    var edit = RightsEdit.of(LeafRights.parse("all.costs", ""), LeafRights.NONE);

    assertThatThrownBy(() -> edit.applyTo(FIRST, "shop"))
        .hasMessageContaining("could still receive 'all.costs' through 'all.*'");
  }

  @Test
  void removalThatAnAdditionWouldUndoIsRefused() {
    var edit = RightsEdit.of(LeafRights.parse("wages", ""), LeafRights.parse("wages", ""));

    assertThatThrownBy(() -> edit.applyTo(FIRST, "shop"))
        .hasMessageContaining("'wages' is both removed and added");
  }

  @Test
  void patternWithinAWiderOneIsAddedOnlyIfThatIsRemoved() {
    LeafRights wide = LeafRights.parse("all.*", "");
    LeafRights narrow = LeafRights.parse("all.prices", "");

    assertThat(RightsEdit.of(LeafRights.NONE, narrow).applyTo(wide, "shop")).isEqualTo(wide);
    assertThat(RightsEdit.of(wide, narrow).applyTo(wide, "shop")).isEqualTo(narrow);
  }

  @Test
  void topicThatIsAddedAfterAChangeWithoutDatesCountsFromItsGrant() {
    Statement undated = statement(2, new Claim.Rights(SHOP, LeafRights.parse("all.*,costs", "")));

    LeafGrants grants = grantsAfter(change(undated, "all.*,costs,news", LATER));

    assertThat(grants.addedAt("news")).contains(LATER);
    assertThat(grants.firstGrantOf("all.*")).contains(grants.joined());
    assertThat(grants.firstGrantOf("costs")).contains(grants.joined());
  }

  @Test
  void topicOfTheAdmissionKeepsItsDateAfterAWithdrawalWithoutAStatement() {
    Statement undated = statement(2, new Claim.Rights(SHOP, LeafRights.NONE));

    Statement added = change(undated, "news", LATER);
    LeafGrants grants = grantsAfter(change(added, "news,all.prices", LATER.plusSeconds(60)));

    assertThat(grants.firstGrantOf("all.prices")).contains(grants.joined());
    assertThat(grants.addedAt("news")).contains(LATER);
  }

  /** Stored changes may have withdrawals, but no dates. */
  @Test
  void topicThatWasWithdrawnBesideAChangeWithoutDatesKeepsItsDate() {
    Statement undated = statement(2, new Claim.Rights(SHOP, FIRST));
    Instant joined = grantsAfter(undated).joined();
    var withdrawal =
        new Claim.WithdrawnRight(
            SHOP, "1", LeafRights.Kind.RECEIVE, "costs", FIRST.receive(), joined);
    LeafGrants grants =
        roster(leaf(1, SHOP, FIRST), undated, statement(3, withdrawal))
            .grantsOf(SHOP)
            .orElseThrow();
    LeafRights wider = LeafRights.parse("costs,news,all.*", "sales.*");

    assertThat(grants.changeTo(wider, LeafRights.NONE, id -> id, LATER))
        .last()
        .isEqualTo(
            new Claim.Rights(
                SHOP,
                wider,
                Optional.of(
                    wider.receive().stream()
                        .map(it -> it.equals("news") ? LATER : joined)
                        .toList())));
  }

  private static LeafGrants grantsAfter(Statement change) {
    return roster(leaf(1, SHOP, FIRST), change).grantsOf(SHOP).orElseThrow();
  }

  /** The change that follows another and gives the leaf these patterns to receive. */
  private static Statement change(Statement previous, String receive, Instant now) {
    List<Claim> claims =
        grantsAfter(previous)
            .changeTo(LeafRights.parse(receive, ""), LeafRights.NONE, id -> id, now);
    return statement(previous.version() + 1, claims.getLast());
  }
}
