package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.peers.PeersFixture.PUBLIC;
import static dev.sorcha.peer.core.peers.PeersFixture.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Claims of peers about themselves and others, and the lists that the node sends. */
final class HearsayTest {

  private final PeersFixture bench = new PeersFixture();

  @Test
  void ownClaimOverridesHearsay() {
    bench.claims(info(1), PUBLIC);
    bench.tells(peer(1), PUBLIC, info(peer(2), "21.1.1.2", 5001));
    assertThat(bench.knows(peer(2))).isTrue();
    assertThat(bench.directory.addressOf(peer(2))).isEmpty();
    bench.claims(info(peer(2), "21.1.1.3", 5002), PUBLIC);
    assertThat(bench.directory.addressOf(peer(2))).contains(new PeerAddress("21.1.1.3", 5002));
    bench.directory.refresh(bench.now, bench.out());
    bench.goesDown(peer(1));
    bench.tells(peer(1), PUBLIC, info(peer(2), "21.1.1.4", 5004));
    assertThat(bench.directory.addressOf(peer(2))).contains(new PeerAddress("21.1.1.3", 5002));
  }

  @Test
  void reachedAddressOverridesOwnClaim() {
    bench.directory.onClaim(
        info(1), PUBLIC, Optional.of(new PeerAddress("21.9.9.9", 9)), bench.now, bench.out());
    assertThat(bench.directory.addressOf(peer(1))).contains(new PeerAddress("21.9.9.9", 9));
  }

  /** With a name, an outsider could make other nodes resolve anything (threat A10). */
  @Test
  void storesAnsweringAddressInsteadOfName() {
    bench.directory.onClaim(
        info(1), PUBLIC, Optional.of(new PeerAddress("name", 9)), bench.now, bench.out());
    assertThat(bench.directory.addressOf(peer(1))).contains(new PeerAddress(PUBLIC, 9));
  }

  @ParameterizedTest
  @CsvSource({
    "'',              198.51.0.7, 198.51.0.7",
    "21.0.113.2,      198.51.0.7, 21.0.113.2",
    "2003:db8::1,     198.51.0.7, 2003:db8::1",
    "example.org,     198.51.0.7, 198.51.0.7",
    "127.0.0.1,       198.51.0.7, 198.51.0.7",
    "10.1.2.3,        198.51.0.7, 198.51.0.7",
    "203.0.113.2,     198.51.0.7, 198.51.0.7",
    "0::1,            198.51.0.7, 198.51.0.7",
    "127.0.0.1,       127.0.0.1,    127.0.0.1",
    "127.0.0.1,       0:0:0:0:0:0:0:1, 127.0.0.1",
    "10.1.2.3,        192.168.1.1, 10.1.2.3",
    "169.254.169.254, 198.51.0.7, 198.51.0.7",
    "169.254.169.254, 127.0.0.1, 127.0.0.1",
    "0177.0.0.1,      198.51.0.7, 198.51.0.7",
    "0.0.0.0,         198.51.0.7, 198.51.0.7"
  })
  void acceptsClaimedHostOnlyIfDialable(String claimed, String observed, String taken) {
    bench.claims(info(peer(1), claimed, 5011), observed);
    assertThat(bench.directory.addressOf(peer(1))).contains(new PeerAddress(taken, 5011));
  }

  @ParameterizedTest
  @CsvSource({
    "21.0.113.2,  5001,  198.51.0.7, true",
    "21.0.113.2,  443,   198.51.0.7, true",
    "21.0.113.2,  80,    198.51.0.7, true",
    "21.0.113.2,  1024,  198.51.0.7, true",
    "21.0.113.2,  1023,  198.51.0.7, false",
    "21.0.113.2,  22,    198.51.0.7, false",
    "127.0.0.1,   5001,  127.0.0.1,  true",
    "127.0.0.1,   5001,  198.51.0.7, false",
    "10.0.0.1,    5001,  10.0.0.9,   true",
    "10.0.0.1,    5001,  198.51.0.7, false",
    "0::1,        5001,  198.51.0.7, false",
    "example.org, 5001,  198.51.0.7, false",
    "'',          5001,  198.51.0.7, false",
    "21.0.113.2,  0,     198.51.0.7, false",
    "224.0.0.1,   5001,  198.51.0.7, false"
  })
  void acceptsHearsayOnlyIfDialable(String host, int port, String teller, boolean taken) {
    bench.claims(info(1), teller);
    bench.tells(peer(1), teller, info(peer(2), host, port));
    assertThat(bench.knows(peer(2))).isEqualTo(taken);
  }

  @Test
  void refusesPortsOfOtherServices() {
    bench.claims(info(peer(1), "21.1.1.1", 22), "21.1.1.1");
    assertThat(bench.directory.addressOf(peer(1))).isEmpty();
    assertThat(bench.pinged()).isEmpty();
  }

  @Test
  void neverStoresItself() {
    bench.claims(info(1), PUBLIC);
    PeerInfo ourAddress = info(peer(2), address(500).host(), address(500).port());
    bench.tells(peer(1), PUBLIC, info(500), ourAddress);
    bench.claims(info(500), PUBLIC);
    assertThat(bench.knows(SELF)).isFalse();
    assertThat(bench.knows(peer(2))).isFalse();
  }

  @Test
  void ignoresUnrequestedList() {
    bench.claims(info(1), PUBLIC);
    bench.lists(peer(1), PUBLIC, List.of(info(2)));
    assertThat(bench.knows(peer(2))).isFalse();
    bench.tells(peer(1), PUBLIC, info(2));
    bench.goesDown(peer(1));
    bench.lists(peer(1), PUBLIC, List.of(info(3)));
    assertThat(bench.knows(peer(2))).isTrue();
    assertThat(bench.knows(peer(3))).isFalse();
  }

  /** The node reads 100 of 200 rows, and at most 64 from one source fit into the table. */
  @Test
  void readsListUpToItsBound() {
    bench.claims(info(1), PUBLIC);
    List<PeerInfo> many = new ArrayList<>();
    for (int i = 1_000; i < 1_200; i++) {
      many.add(info(i));
    }
    bench.tells(peer(1), PUBLIC, many.toArray(PeerInfo[]::new));
    assertThat(bench.directory.known()).isBetween(20, 1 + 64);
    for (int i = 1_000 + Frame.MAX_PEERS; i < 1_200; i++) {
      assertThat(bench.knows(peer(i))).isFalse();
    }
  }

  @Test
  void keepsAddressOfPeerThatStopsNamingIt() {
    bench.claims(info(1), PUBLIC);
    bench.claims(info(peer(1), "", 0), PUBLIC);
    assertThat(bench.directory.addressOf(peer(1))).contains(address(1));
  }

  @Test
  void listsOnlyReachedPeersWithoutTheAsker() {
    bench.reached(info(1));
    bench.reached(info(2));
    bench.claims(info(5), PUBLIC);
    bench.claims(info(peer(4), "", 0), PUBLIC);
    bench.tells(peer(1), PUBLIC, info(3));
    assertThat(list(1)).containsExactly(info(2));
    bench.dialFails(address(2), Failure.Kind.TIMED_OUT);
    assertThat(list(1)).isEmpty();
    assertThat(bench.directory.lists().listFor(peer(9), 1, bench.now).peers())
        .containsExactly(info(1));
    assertThat(bench.directory.lists().listFor(peer(9), 1, bench.now).total()).isEqualTo(5);
  }

  @Test
  void omitsPeersNotReachedForADay() {
    bench.reached(info(1));
    bench.now = bench.now.plus(Duration.ofHours(24));
    assertThat(list(9)).hasSize(1);
    bench.now = bench.now.plusMillis(1);
    assertThat(list(9)).isEmpty();
  }

  private List<PeerInfo> list(int asker) {
    return bench.directory.lists().listFor(peer(asker), 0, bench.now).peers();
  }

  /** Otherwise a peer could read the whole table, or learn its order. */
  @Test
  void sendsRandomPartOfLargeTable() {
    for (int i = 1_000; i < 1_199; i++) {
      bench.reached(info(i));
    }
    assertThat(bench.directory.known()).isEqualTo(199);
    assertThat(list(9)).hasSize(100);
    bench.reached(info(1_199));
    List<PeerInfo> first = list(9);
    List<PeerInfo> second = list(9);
    assertThat(first).hasSize(46).doesNotHaveDuplicates();
    assertThat(second).hasSize(46).isNotEqualTo(first);
    assertThat(bench.directory.lists().listFor(peer(9), 5_000, bench.now).peers()).hasSize(46);
  }

  @Test
  void onlyOwnClaimMakesPeerReadOnly() {
    PeerInfo readOnly =
        new PeerInfo(
            peer(1),
            address(1).host(),
            5001,
            List.of(Transport.GRPC),
            new Capabilities(true, false, 0));
    bench.claims(info(2), PUBLIC);
    bench.tells(peer(2), PUBLIC, readOnly);
    assertThat(bench.directory.isReadOnly(peer(1))).isFalse();
    bench.claims(readOnly);
    assertThat(bench.directory.isReadOnly(peer(1))).isTrue();
    assertThat(bench.directory.isReadOnly(peer(2))).isFalse();
    assertThat(bench.directory.isReadOnly(peer(3))).isFalse();
  }
}
