package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.HOUR;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An authority is restored from a backup that it took before two changes of its key. */
final class RestoredKeyTest {

  private final VirtualNetwork network;
  private final Node original;
  private final Node restored;
  private final Node shop;

  RestoredKeyTest(@TempDir Path folder) throws Exception {
    network = new VirtualNetwork(folder);
    original = network.founder("");
    shop = original.admit("shop");
    restored = network.node();
    restored.restore(original.backup());
    changeKey(original);
    changeKey(original);
    exchange(original, shop);
  }

  private void changeKey(Node node) throws Exception {
    network.pass(HOUR);
    node.member.changeKey();
    node.start();
  }

  private void assertSucceeded() throws Exception {
    Roster roster = shop.roster();
    assertThat(roster.validKeysOf(roster.named("first").getFirst())).containsExactly(restored.id());
    assertThat(shop.accepts(original.certificate())).isFalse();
    assertThat(shop.member.status().authority()).isEqualTo(restored.id());
    assertThat(roster.generationOf(restored.id()))
        .isGreaterThan(roster.generationOf(original.id()));
  }

  @Test
  void newKeySucceedsTheKeysThatTheBackupLacks() throws Exception {
    changeKey(restored);
    exchange(restored, shop);

    assertSucceeded();
  }

  @Test
  void newKeyIsNotOutrankedBeforeTheAuthorityHearsOfItsLostKeys() throws Exception {
    PeerId retired = restored.id();
    changeKey(restored);
    shop.store.receive(restored.store.all());

    Roster roster = shop.roster();
    assertThat(roster.rankOf(restored.id())).isEqualTo(roster.rankOf(original.id()));
    assertThat(roster.rankOf(retired)).isZero();
  }

  @Test
  void twoRunningCopiesDoNotRetireEachOther() throws Exception {
    changeKey(restored);
    exchange(original, restored, shop);

    assertSucceeded();
  }

  @Test
  void authorityCanChangeAKeyThatItKnowsToBeRetiredButAThiefOfThatKeyCannot() throws Exception {
    exchange(restored, shop);
    Node thief = network.node();
    assertThatThrownBy(() -> restored.issuer().renew(restored.certificate(), thief.key(), ""))
        .hasMessageContaining("removed from the network");

    changeKey(restored);
    exchange(restored, shop);

    assertSucceeded();
  }
}
