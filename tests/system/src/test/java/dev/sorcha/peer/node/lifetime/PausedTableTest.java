package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableId;
import dev.sorcha.peer.values.ValueRule.Role;
import dev.sorcha.peer.values.Values;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Lives in which the owner of a table is restored, changes its key or is replaced. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class PausedTableTest {

  /** A leaf is compared between two rounds of the owner. */
  private static final Duration TWO_ROUNDS = Duration.ofSeconds(80);

  @Test
  void soleHubWaitsForTheShopThatHasItsLostChangeAndThenResumesWithIt() {
    live((script, chain) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node office = chain.office.host;
      Node away = chain.addShop("away").host;
      Node behind = chain.addShop("behind").host;
      backUpTable(script, office);
      script.stop(behind);
      Table lost = change(script, office);
      script.stop(away);

      script.lifetime.faults.restore(office);
      script.restart(behind);
      script.pass(TWO_ROUNDS);
      assertThat(awaitedBy(script, office)).containsExactly(away.firstId());
      assertThat(table(script, office, office).version()).isLessThan(lost.version());

      // The two shops are never on together, nor in the same run of the office.
      script.stop(behind);
      script.restart(office);
      script.skip(Duration.ofDays(7));
      script.restart(away);
      script.pass(TWO_ROUNDS);

      assertOwns(script, office, lost);
      script.restart(behind);
      chain.addHub("second");
    });
  }

  @Test
  void officeThatNoShopLinksToResumesWithWhatItsHubFetchesFromOne() {
    live((script, chain) -> {
      Node office = chain.office.host;
      Node hub = chain.addHub("second").host;
      Node shop = chain.addShop("shop").host;
      script.pass(Duration.ofMinutes(1));
      backUpTable(script, office);
      script.stop(hub);
      Table lost = change(script, office);
      script.stop(shop);
      script.changeHub(shop, hub);

      script.lifetime.faults.restore(office);
      script.pass(Script.EXCHANGE);
      assertThat(awaitedBy(script, office)).containsOnly(hub.firstId(), shop.firstId());
      script.restart(hub);
      script.pass(TWO_ROUNDS);
      assertThat(awaitedBy(script, office)).containsExactly(shop.firstId());
      script.restart(shop);
      script.pass(TWO_ROUNDS);

      assertOwns(script, office, lost);
    });
  }

  @Test
  void restoredShopResumesOnceAShopAtAnotherHubHasBeenCompared() {
    live((script, chain) -> {
      Node second = chain.addHub("second").host;
      Node owner = chain.addShop("owner").host;
      Node other = chain.addShop("other").host;
      script.pass(Duration.ofMinutes(1));
      script.changeHub(owner, chain.office.host);
      script.changeHub(other, second);
      backUpTable(script, owner);
      Table lost = change(script, owner);
      script.stop(second);

      script.lifetime.faults.restore(owner);
      script.pass(TWO_ROUNDS);
      assertThat(awaitedBy(script, owner)).containsOnly(second.firstId(), other.firstId());
      script.restart(second);
      script.pass(TWO_ROUNDS);

      assertOwns(script, owner, lost);
      assertThat(table(script, other, owner).etag()).isEqualTo(lost.etag());
    });
  }

  @Test
  void removalOfAnAbsentShopEndsTheWait() {
    live((script, chain) -> {
      Node office = chain.office.host;
      chain.addHub("second");
      Node gone = chain.addShop("gone").host;
      Table saved = backUpTable(script, office);
      script.lifetime.faults.loseForGood(gone);
      script.lifetime.faults.restore(office);
      script.pass(TWO_ROUNDS);
      assertThat(awaitedBy(script, office)).containsExactly(gone.firstId());

      chain.operators.remove(chain.office, "gone");
      script.pass(TWO_ROUNDS);

      assertOwns(script, office, saved);
    });
  }

  @Test
  void tableResumesAtOnceAfterAChangeOfKeyButNotOnAReplacementMachine() {
    live((script, chain) -> {
      Member owner = chain.addHub("second");
      Node shop = chain.addShop("shop").host;
      Table before = backUpTable(script, owner.host);
      script.stop(shop);

      chain.operators.changeKey(owner, false);
      script.pass(Duration.ofSeconds(2));
      Table signedAgain = table(script, owner.host, owner.host);
      assertThat(valuesOf(script, owner.host).roleOf(signedAgain)).isEqualTo(Role.OWNER);
      assertThat(signedAgain.totals()).isEqualTo(before.totals());
      script.restart(shop);
      script.pass(Script.EXCHANGE);
      assertThat(table(script, shop, owner.host).etag()).isEqualTo(signedAgain.etag());

      script.lifetime.faults.loseForGood(owner.host);
      Node replacement = chain.replaceHub(owner, "second").host;
      script.pass(TWO_ROUNDS);
      assertThat(valuesOf(script, replacement).facts().paused()).containsExactly(Tables.TOPIC);
      assertThat(valuesOf(script, replacement).facts().awaited()).isEmpty();
    });
  }

  private static void live(Chain.Steps steps) {
    Chain.check(world -> world.tables.turnOn(1, Tables.Bug.NONE), steps);
  }

  private static Table backUpTable(Script script, Node owner) throws StoreException {
    script.pass(Script.EXCHANGE);
    script.lifetime.world.tables.replace(owner.running().orElseThrow(), 0);
    Table saved = change(script, owner);
    script.takeSnapshot(owner);
    return saved;
  }

  private static Table change(Script script, Node owner) throws StoreException {
    script.pass(Duration.ofSeconds(1));
    script.lifetime.world.tables.change(owner.running().orElseThrow());
    script.pass(Duration.ofSeconds(5));
    return table(script, owner, owner);
  }

  private static void assertOwns(Script script, Node owner, Table expected) throws StoreException {
    Table table = table(script, owner, owner);
    assertThat(table.etag()).isEqualTo(expected.etag());
    assertThat(valuesOf(script, owner).roleOf(table)).isEqualTo(Role.OWNER);
    assertThat(valuesOf(script, owner).facts()).isEqualTo(Values.Facts.NONE);
  }

  private static List<PeerId> awaitedBy(Script script, Node owner) {
    return valuesOf(script, owner).facts().awaited().values().stream()
        .flatMap(it -> it.members().stream())
        .toList();
  }

  private static Table table(Script script, Node reader, Node owner) throws StoreException {
    return valuesOf(script, reader).table(new TableId(Tables.TOPIC, owner.firstId())).orElseThrow();
  }

  private static Values valuesOf(Script script, Node node) {
    return script.lifetime.world.tables.valuesOf(node);
  }
}
