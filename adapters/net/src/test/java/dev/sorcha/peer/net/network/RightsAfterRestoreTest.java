package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of a leaf's rights when an authority that lacks some changes makes another. */
final class RightsAfterRestoreTest {
  private final VirtualNetwork network;
  private final Node hub;
  private final Node partner;
  private final Path backup;

  RightsAfterRestoreTest(@TempDir Path folder) throws Exception {
    network = new VirtualNetwork(folder);
    hub = network.founder("");
    partner =
        hub.admit(
            hub.issuer()
                .inviteLeaves(
                    "partner",
                    LeafRights.parse("all.*,costs", "sales"),
                    1,
                    VirtualNetwork.HOUR,
                    List.of(hub.address),
                    "ada"));
    backup = hub.backup();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # before the restore | after it           | which has the higher version | result
          all.*,costs,news     | all.*              | before | all.*,news
          all.*                | all.*,costs,news   | after  | all.*,news
          all.*,costs          | all.prices,costs   | before | all.prices,costs
          all.a,all.b,costs    | all.b,all.c,costs  | after  | all.b,costs
          *                    | all.*              | before | all.*
          """)
  void withdrawalLastsWhicheverChangeWins(String before, String after, String winner, String result)
      throws Exception {
    raiseVersion(winner.equals("before"));
    change(before, "sales");
    restore();
    raiseVersion(winner.equals("after"));
    change(after, "sales");

    assertMerged(LeafRights.parse(result, "sales"));
  }

  @Test
  void withdrawnRightToPublishStaysAFormerOne() throws Exception {
    raiseVersion(true);
    change("all.*,costs", "sales,orders");
    restore();
    change("all.*,costs", "");

    assertMerged(new LeafRights(List.of("all.*", "costs"), List.of("orders"), List.of("sales")));
  }

  @Test
  void returnedRightCanBeWithdrawnAfterARestoreAndReturnedOnceMore() throws Exception {
    change("all.*", "sales");
    change("all.*,costs", "sales");
    assertMerged(LeafRights.parse("all.*,costs", "sales"));

    restore();
    change("all.*", "sales");
    assertMerged(LeafRights.parse("all.*", "sales"));

    hub.start();
    change("*", "sales");
    assertMerged(LeafRights.parse("*", "sales"));
  }

  @Test
  void removalCoversAGrantThatTheRestoredAuthorityDoesNotKnow() throws Exception {
    raiseVersion(true);
    change("all.*,costs,wages", "sales");
    restore();
    hub.issuer()
        .changeRights("partner", RightsEdit.of(LeafRights.parse("wages", ""), LeafRights.NONE));

    assertMerged(LeafRights.parse("all.*,costs", "sales"));
  }

  @Test
  void patternThatComesAndGoesKeepsItsFirstDateAndOneStatement() throws Exception {
    Instant joined = hub.roster().member(partner.id()).orElseThrow().joined();
    for (String receive : List.of("all.*,news", "all.*", "all.*,news", "all.*", "all.*,news")) {
      network.pass(Duration.ofDays(1));
      change(receive, "sales");
    }

    LeafGrants grants = hub.start().roster().grantsOf(partner.id()).orElseThrow();
    assertThat(grants.firstGrantOf("all.*")).contains(joined);
    assertThat(grants.firstGrantOf("news")).contains(joined.plus(Duration.ofDays(1)));
    assertThat(grants.withdrawals())
        .map(Claim.WithdrawnRight::pattern)
        .containsExactly("costs", "news");
  }

  private void change(String receive, String publish) throws Exception {
    hub.issuer().changeRights("partner", RightsEdit.to(LeafRights.parse(receive, publish)));
  }

  private void raiseVersion(boolean isWanted) throws Exception {
    for (int i = 0; isWanted && i < 5; i++) {
      hub.invite("depot-" + i, 1);
    }
  }

  private void restore() throws Exception {
    VirtualNetwork.exchange(hub, partner);
    hub.restore(backup);
  }

  private void assertMerged(LeafRights expected) throws Exception {
    VirtualNetwork.exchange(hub, partner);
    assertThat(hub.roster().rightsOf(partner.id())).contains(expected);
    assertThat(partner.roster().rightsOf(partner.id())).contains(expected);

    hub.tick();
    assertThat(hub.roster().rightsOf(partner.id())).contains(expected);
  }
}
