package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which leaf a hub asks for a damaged envelope, and how often. */
final class LeafRepairsTest {

  private static final Duration YEAR = Duration.ofDays(365);
  private static final LeafRights SHOP = LeafRights.parse("prices", "sales.*");

  private final TestNode hub = new TestNode(NodeConfig.defaults(info(500)));
  private final Map<TxId, Input.OriginsFound.Entry> index = new HashMap<>();
  private final List<Effect> effects = new ArrayList<>();
  private final Transaction sale = publishedBy(peer(2));

  @BeforeEach
  void start() {
    hub.starts(StoredState.EMPTY);
  }

  @Test
  void noLeafButThePublisherIsAsked() {
    PeerId other = leafUp(1);
    PeerId shop = leafUp(2);
    admit(3);

    storeWants(tx("plain"), publishedBy(peer(3)), publishedBy(peer(500)), sale);
    hub.serves(shop, sale);

    assertThat(askedOf(other)).isEmpty();
    assertThat(askedOf(shop)).containsExactly(sale.id());
    assertThat(saved()).containsOnlyOnce(Change.Keep.repair(sale, shop));
  }

  @Test
  void membersAreAskedFirst() {
    hub.happens(new Input.Vouched(peer(1), Roles.DEFAULT, YEAR));
    PeerId member = hub.peerUp(1);
    PeerId shop = leafUp(2);
    storeWants(sale);
    assertThat(askedOf(shop)).isEmpty();

    hub.sends(member, new Frame.NotFound(List.of(sale.id())));

    assertThat(askedOf(shop)).containsExactly(sale.id());
  }

  @Test
  void leafThatLinksLaterWithANewKeyIsAsked() {
    admit(2);
    storeWants(sale);
    var admission =
        (Claim.Admission) SampleStatements.admission(9, peer(3), peer(2), "shop").claim();
    hub.happens(
        new Input.StatementsKnown(List.of(SampleStatements.statement(9, admission.asLeaf(SHOP)))));
    hub.happens(new Input.Vouched(peer(3), Roles.LEAF, YEAR, true));
    hub.dialledBy(3);
    hub.saysHello(3);
    assertThat(saved()).containsOnlyOnce(new Change.NewRepairSource());

    storeWants(sale);

    assertThat(askedOf(peer(3))).containsExactly(sale.id());
  }

  @Test
  void wrongBytesAreNotSavedAndCountAsAViolation() {
    PeerId shop = leafUp(2);
    storeWants(sale);

    hub.sends(shop, new Frame.Body(sale.id(), tx("forged")));

    assertThat(saved()).noneMatch(Change.Keep.class::isInstance);
    assertThat(Samples.events(NodeEvent.Offended.class, effects))
        .map(NodeEvent.Offended::peer)
        .containsExactly(shop);
  }

  @Test
  void silentLeafDelaysOnlyItsOwnEnvelopes() {
    PeerId silent = leafUp(1);
    PeerId shop = leafUp(2);
    for (int batch = 0; batch < 3; batch++) {
      storeWants(
          Stream.generate(() -> publishedBy(silent)).limit(1_024).toArray(Transaction[]::new));
    }

    storeWants(sale);

    assertThat(askedOf(shop)).containsExactly(sale.id());
    assertThat(askedOf(silent)).hasSize(1);
    hub.passes(Duration.ofSeconds(90));
    assertThat(askedOf(silent)).hasSize(2);
  }

  @Test
  void answerThatWaitsBehindOtherFramesIsSaved() {
    PeerId shop = leafUp(2);
    storeWants(sale, publishedBy(shop));
    for (int second = 0; second < 120; second++) {
      hub.happens(new Input.BytesRead(shop, 4_000));
      hub.passes(Duration.ofSeconds(1));
      settle();
    }

    hub.serves(shop, sale);

    assertThat(saved()).containsOnlyOnce(Change.Keep.repair(sale, shop));
  }

  @Test
  void leafThatLacksTheEnvelopeIsAskedOnceAnHour() {
    PeerId shop = leafUp(2);
    for (int minute = 0; minute < 90; minute++) {
      storeWants(sale);
      hub.sends(shop, new Frame.NotFound(List.of(sale.id())));
      hub.passes(Duration.ofMinutes(1));
    }

    assertThat(askedOf(shop)).hasSize(2);
  }

  @Test
  void bodyThatCouldNotBeSavedIsFetchedAgainWhenTheDiskWorks() {
    PeerId shop = leafUp(2);
    storeWants(sale);
    hub.serves(shop, sale);
    hub.happens(new Input.StorageChanged(false));
    storeWants(sale);
    assertThat(askedOf(shop)).hasSize(1);

    hub.happens(new Input.StorageChanged(true));
    storeWants(sale);

    assertThat(askedOf(shop)).hasSize(2);
  }

  @Test
  void readersOfASoleHubWaitForItsLeaves() {
    hub.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.admission(1, peer(500), peer(500), "hub"))));
    admit(2);

    storeWants(sale);

    assertThat(saved()).doesNotContain(new Change.NoRepairSource());
  }

  private Transaction publishedBy(PeerId origin) {
    Transaction body = tx("sale " + index.size());
    index.put(body.id(), new Input.OriginsFound.Entry(Samples.has(body), origin));
    return body;
  }

  private void storeWants(Transaction... bodies) {
    hub.happens(new Input.RepairWanted(Stream.of(bodies).map(Samples::has).toList()));
    settle();
  }

  /** Collects the effects, and answers for the index. */
  private void settle() {
    hub.happens(new Input.BatchEnded());
    List<Effect> written = hub.written();
    effects.addAll(written);
    for (Effect.FindOrigins lookUp : only(Effect.FindOrigins.class, written)) {
      List<TxId> ids = lookUp.ids();
      hub.happens(
          new Input.OriginsFound(
              ids, ids.stream().filter(index::containsKey).map(index::get).toList()));
      settle();
    }
  }

  private List<TxId> askedOf(PeerId peer) {
    settle();
    return hub.framesTo(peer, effects).stream()
        .flatMap(frame -> frame instanceof Frame.Get(var ids) ? ids.stream() : Stream.empty())
        .toList();
  }

  private List<Change> saved() {
    settle();
    return only(Effect.Save.class, effects).stream().map(Effect.Save::change).toList();
  }

  private void admit(int number) {
    hub.happens(
        new Input.StatementsKnown(List.of(SampleStatements.leaf(number, peer(number), SHOP))));
  }

  private PeerId leafUp(int number) {
    admit(number);
    hub.happens(new Input.Vouched(peer(number), Roles.LEAF, YEAR, true));
    return hub.peerUp(number);
  }
}
