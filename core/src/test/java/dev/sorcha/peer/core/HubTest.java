package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.link.LeafLinks;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.Envelopes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a full member takes from its leaves, and what it keeps from them. */
final class HubTest {

  private static final Duration YEAR = Duration.ofDays(365);
  private static final LeafRights SHOP = LeafRights.parse("prices", "sales.*");

  /** Stands for the next key of a leaf until its new machine has joined. */
  private static final PeerId PLACEHOLDER = peer(99);

  private final Map<TxId, Envelopes.Parsed> signed = new HashMap<>();
  private final TestNode hub =
      new TestNode(
          NodeConfig.defaults(info(500)), body -> Optional.ofNullable(signed.get(body.id())));

  private int signatureChecks;
  private boolean areSignaturesValid = true;

  @BeforeEach
  void start() {
    hub.starts(StoredState.EMPTY);
  }

  @Test
  void ownEnvelopeInAGrantedTopicIsStoredAcknowledgedAndPassedOnToFullMembersOnly() {
    PeerId full = fullMemberUp(1);
    PeerId leaf = leafUp(2);
    PeerId otherLeaf = leafUp(3);
    Transaction sale = envelope(leaf, "sales.north");

    List<Effect> effects = offers(leaf, sale);
    hub.happens(new Input.Kept(sale.id()));
    hub.happens(new Input.Flushed());
    effects.addAll(hub.written());

    assertThat(kept(effects)).containsExactly(sale);
    assertThat(hub.framesTo(leaf, effects)).contains(new Frame.Stored(List.of(sale.id())));
    assertThat(hub.framesTo(full, effects)).contains(TestNode.announce(false, sale));
    assertThat(hub.framesTo(otherLeaf, effects)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "2, prices, TOPIC_NOT_GRANTED",
    "3, sales.north, NOT_OWN_ENVELOPE",
    "2, , NOT_OWN_ENVELOPE"
  })
  void anythingElseIsDeclinedEachTimeAlthoughAFullMemberMaySendIt(
      int signer, @Nullable String topic, DeclineReason reason) {
    PeerId leaf = leafUp(2);
    Transaction body = topic == null ? tx("plain") : envelope(peer(signer), topic);

    for (int attempt = 0; attempt < 2; attempt++) {
      List<Effect> effects = offers(leaf, body);
      assertThat(kept(effects)).isEmpty();
      assertThat(hub.framesTo(leaf, effects))
          .contains(new Frame.Declined(List.of(body.id()), reason));
    }
    assertThat(kept(offers(fullMemberUp(1), body))).containsExactly(body);
  }

  @Test
  void nothingIsFetchedFromALeafUntilItsAdmissionIsKnown() {
    hub.happens(new Input.Vouched(peer(2), Roles.LEAF, YEAR, true));
    PeerId leaf = hub.peerUp(2);
    Transaction sale = envelope(leaf, "sales.north");

    assertThat(kept(offers(leaf, sale))).isEmpty();
    admit(2);
    assertThat(kept(offers(leaf, sale))).containsExactly(sale);
  }

  @Test
  void oversizedAnnouncementOfALeafIsDeclinedAndCausesNoGap() {
    Announcement huge = new Announcement(tx("huge").id(), 1L << 30);
    PeerId leaf = leafUp(2);
    PeerId full = fullMemberUp(1);

    hub.sends(leaf, new Frame.Announce(List.of(huge), true));
    List<Effect> effects = hub.written();
    assertThat(hub.framesTo(leaf, effects))
        .containsExactly(new Frame.Declined(List.of(huge.id()), DeclineReason.TOO_LARGE));
    assertThat(only(Effect.Publish.class, effects)).isEmpty();

    hub.sends(full, new Frame.Announce(List.of(huge), true));
    assertThat(only(Effect.Publish.class, hub.written())).isNotEmpty();
  }

  @Test
  void leafIsNeitherToldOfASubmissionNorCountedAsItsCopy() {
    PeerId leaf = leafUp(2);
    Transaction own = tx("own");
    hub.sends(leaf, new Frame.Credit(true, 1 << 20));
    hub.accepts(own);
    assertThat(hub.framesTo(leaf, hub.written())).isEmpty();

    hub.sends(leaf, new Frame.Stored(List.of(own.id())));
    assertThat(events(NodeEvent.InCustody.class, hub.written())).isEmpty();

    hub.sends(fullMemberUp(1), new Frame.Stored(List.of(own.id())));
    assertThat(events(NodeEvent.InCustody.class, hub.written())).hasSize(1);
  }

  @Test
  void leafThatHasFetchedASubmissionFailsNoAttempt() {
    PeerId leaf = leafUp(2);
    Transaction own = tx("own");
    hub.accepts(own);
    hub.happens(new Input.Served(leaf, own.id()));
    PeerId full = fullMemberUp(1);
    hub.written();
    hub.sends(full, new Frame.Condition(new NodeCondition(true, false, false, false)));

    for (int second = 0; second < 60; second++) {
      hub.passes(Duration.ofSeconds(1));
      hub.sends(leaf, new Frame.Pong(0));
      hub.fired(new Timer.ReannounceDue());
      assertThat(events(NodeEvent.AttemptFailed.class, hub.written())).isEmpty();
    }
  }

  @Test
  void leavesHaveTheirOwnLimitAndAreInNoPeerList() {
    for (int i = 0; i < LeafLinks.MAX_PER_HUB; i++) {
      hub.happens(new Input.Vouched(peer(1_000 + i), Roles.LEAF, YEAR, true));
      hub.dialledBy(1_000 + i);
      hub.saysHello(1_000 + i);
    }
    assertThat(only(Effect.Close.class, hub.written())).isEmpty();

    hub.happens(new Input.Vouched(peer(2), Roles.LEAF, YEAR, true));
    LinkId surplus = hub.dialledBy(2);
    hub.saysHello(2);
    hub.dialledBy(1);
    hub.saysHello(1);

    assertThat(only(Effect.Close.class, hub.written()))
        .containsExactly(new Effect.Close(surplus, CloseReason.FULL));
    assertThat(hub.status().peers()).extracting(it -> it.info().id()).containsExactly(peer(1));
  }

  @Test
  void tunnelOfALeafReachesAFullMemberButNoOtherLeaf() {
    PeerId full = fullMemberUp(1);
    PeerId leaf = leafUp(2);
    PeerId otherLeaf = leafUp(3);
    hub.sends(full, new Frame.Linked(List.of()));
    hub.sends(otherLeaf, new Frame.Linked(List.of()));
    hub.written();

    hub.sends(leaf, new Frame.Tunnel.Open(1, full, Frame.Tunnel.Purpose.MEMBER));
    hub.sends(leaf, new Frame.Tunnel.Open(2, otherLeaf, Frame.Tunnel.Purpose.MEMBER));

    List<Effect> effects = hub.written();
    assertThat(hub.framesTo(full, effects)).singleElement().isInstanceOf(Frame.Tunnel.Open.class);
    assertThat(hub.framesTo(leaf, effects))
        .containsExactly(new Frame.Tunnel.Close(-2, Frame.Tunnel.Reason.NOT_LINKED));
  }

  @Test
  void threeLeavesCannotTakeAllTunnelsToAMember() {
    PeerId full = fullMemberUp(1);
    hub.sends(full, new Frame.Linked(List.of()));
    for (int number = 2; number < 5; number++) {
      PeerId leaf = leafUp(number);
      for (int id = 1; id <= 16; id++) {
        hub.sends(leaf, new Frame.Tunnel.Open(id, full, Frame.Tunnel.Purpose.MEMBER));
      }
    }

    hub.sends(leafUp(5), new Frame.Tunnel.Open(1, full, Frame.Tunnel.Purpose.MEMBER));

    assertThat(hub.framesTo(full, hub.written()))
        .hasExactlyElementsOfTypes(Frame.Tunnel.Open.class);
  }

  @Test
  void foreignKeyOrTopicCostsNoSignatureCheckAndNoBan() {
    PeerId leaf = leafUp(2);
    for (int i = 0; i < 20; i++) {
      offers(leaf, envelope(peer(3), "sales.north"));
      offers(leaf, envelope(leaf, "prices"));
    }

    assertThat(kept(offers(leaf, envelope(leaf, "sales.north")))).hasSize(1);
    assertThat(signatureChecks).isOne();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void wrongSignaturesOrBytesEndInABan(boolean matchesHash) {
    PeerId leaf = leafUp(2);
    Transaction forged = envelope(leaf, "sales.north");
    areSignaturesValid = false;

    for (int i = 0; i < 20; i++) {
      hub.sends(leaf, TestNode.announce(true, forged));
      hub.happens(new Input.BatchEnded());
      hub.sends(leaf, new Frame.Body(forged.id(), matchesHash ? forged : tx("other")));
    }

    List<Effect> effects = hub.written();
    assertThat(kept(effects)).isEmpty();
    assertThat(only(Effect.Close.class, effects))
        .contains(new Effect.Close(hub.linkOf(leaf), CloseReason.BANNED));
  }

  @ParameterizedTest
  @CsvSource({"128", "5000"})
  void leavesThatAnnounceAndServeNothingDelayNobodyElse(int count) {
    PeerId full = fullMemberUp(1);
    PeerId honest = leafUp(2);
    for (PeerId leaf : IntStream.range(10, 24).mapToObj(this::leafUp).toList()) {
      hub.sends(
          leaf,
          new Frame.Announce(
              IntStream.range(0, count).mapToObj(i -> Samples.has(tx(leaf.hex() + i))).toList(),
              true));
    }
    hub.written();

    assertThat(kept(offers(full, tx("plain")))).hasSize(1);
    assertThat(kept(offers(honest, envelope(honest, "sales.north")))).hasSize(1);
  }

  @Test
  void repeatedRequestsOfALeafDoNotFillTheQueueOfTheDisk() {
    Transaction price = tx("price");
    TestNode restarted =
        TestNode.startedWith(
            new StoredState(
                List.of(),
                List.of(),
                List.of(Samples.has(price)),
                List.of(),
                List.of(),
                Optional.empty()));
    restarted.happens(new Input.Vouched(peer(2), Roles.LEAF, YEAR, true));
    PeerId leaf = restarted.peerUp(2);
    PeerId full = restarted.peerUp(1);
    Frame get = new Frame.Get(List.of(price.id()));
    var lookUp = new Effect.LookUpForLeaf(leaf, OptionalLong.empty(), List.of(price.id()));
    for (int i = 0; i < 300; i++) {
      restarted.sends(leaf, get);
      restarted.happens(
          new Input.LookedUpForLeaf(lookUp, Optional.of(List.of(Samples.has(price)))));
    }
    assertThat(only(Effect.Load.class, restarted.written())).isNotEmpty();

    restarted.sends(full, get);

    assertThat(only(Effect.Load.class, restarted.written())).hasSize(1);
  }

  @Test
  void requestOnAClosingLinkDoesNotBlockTheNextLink() {
    PeerId leaf = leafUp(2);
    Transaction price = tx("price");
    hub.happens(new Input.Vouched(leaf, Roles.LEAF, Duration.ZERO, true));
    assertThat(reads(leaf, price)).isEmpty();
    hub.peerDown(leaf);

    assertThat(reads(leafUp(2), price)).contains(new Frame.History.Bodies(List.of(price)));
  }

  @Test
  void replacedLeafMaySendWhatItsFormerKeyHasSigned() {
    PeerId former = leafUp(2);
    learns(SampleStatements.replacement(former, PLACEHOLDER));
    admitSuccessor(peer(3), former);
    hub.happens(new Input.Vouched(peer(3), Roles.LEAF, YEAR, true));

    assertThat(kept(offers(hub.peerUp(3), envelope(former, "sales.north")))).hasSize(1);
  }

  @Test
  void holdOfALeafPassesToItsReplacementAndEndsWithItsRemoval() {
    PeerId former = leafUp(2);
    var query = Samples.query(1, YEAR);
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    hub.sends(former, new Frame.History.Ask(7, query));
    hub.happens(
        new Input.ListedForLeaf(
            new Effect.ListForLeaf(former, 7, query),
            Optional.of(new LeafPage(7, List.of(), 7, 0, details))));

    learns(SampleStatements.replacement(former, PLACEHOLDER));
    assertThat(savedHolds()).isEqualTo(Map.of(former, 7L));

    admitSuccessor(peer(3), former);
    assertThat(savedHolds()).isEqualTo(Map.of(peer(3), 7L));

    learns(SampleStatements.removal(peer(3)));
    assertThat(savedHolds()).isEmpty();
  }

  @Test
  void refusalOfATopicFollowsTheDigestOfTheStatementsBehindIt() {
    PeerId leaf = leafUp(2);

    assertThat(hub.framesTo(leaf, offers(leaf, envelope(leaf, "prices"))))
        .hasExactlyElementsOfTypes(Frame.Members.Digest.class, Frame.Declined.class);
  }

  @Test
  void leavesTakeTurnsWithLongEnvelopesWhichDelayNoShortOne() {
    List<PeerId> leaves = IntStream.range(10, 40).mapToObj(this::leafUp).toList();
    for (PeerId leaf : leaves) {
      for (int i = 0; i < 2; i++) {
        var what = new Announcement(tx(leaf.hex() + i).id(), Frame.MAX_WHOLE);
        hub.sends(leaf, new Frame.Announce(List.of(what), true));
      }
    }
    List<TxId> first = requested();
    assertThat(first).hasSize(8);

    hub.sends(leaves.getFirst(), new Frame.NotFound(List.of(first.getFirst())));
    assertThat(requested()).containsExactly(tx(leaves.get(8).hex() + 0).id());

    PeerId till = leafUp(2);
    assertThat(kept(offers(till, envelope(till, "sales.north")))).hasSize(1);
  }

  @Test
  void floodOfValidEnvelopesIsFetchedAtALimitedRate() {
    PeerId leaf = leafUp(2);
    PeerId other = leafUp(3);
    for (int i = 0; i < 300; i++) {
      offers(leaf, envelope(leaf, "sales." + i));
    }
    assertThat(signatureChecks).isEqualTo(250);
    assertThat(kept(offers(other, envelope(other, "sales.north")))).hasSize(1);

    hub.passes(Duration.ofSeconds(1));
    assertThat(requested()).hasSize(50);
  }

  @Test
  void repeatedBodyCostsNoFurtherSignatureCheck() {
    PeerId leaf = leafUp(2);
    Transaction sale = envelope(leaf, "sales.north");
    offers(leaf, sale);
    hub.serves(leaf, sale);

    assertThat(signatureChecks).isOne();
  }

  @Test
  void leavesThatStallLongFramesLoseTheirLinksOnlyIfAnotherWaits() {
    Transaction snapshot = Transaction.owning(new byte[Frame.MAX_WHOLE]);
    Duration allowed = LineActivity.slowestTime(snapshot.size());
    IntStream.range(10, 18).forEach(number -> reads(leafUp(number), snapshot));
    assertThat(only(Effect.Close.class, ticksAround(allowed.multipliedBy(2)))).isEmpty();

    PeerId ninth = leafUp(2);
    assertThat(reads(ninth, snapshot)).isEmpty();
    assertThat(only(Effect.Close.class, ticksAround(allowed))).isEmpty();

    List<Effect> effects = ticksAround(Duration.ofMinutes(1));
    assertThat(only(Effect.Close.class, effects))
        .contains(new Effect.Close(hub.linkOf(peer(10)), CloseReason.SLOW));
    assertThat(only(Effect.LoadLogBodies.class, effects))
        .containsExactly(new Effect.LoadLogBodies(ninth, true, List.of(snapshot.id())));
  }

  private List<Effect> ticksAround(Duration time) {
    hub.fired(new Timer.HistoryDue());
    hub.passes(time);
    hub.fired(new Timer.HistoryDue());
    return hub.written();
  }

  private List<TxId> requested() {
    return only(Effect.Send.class, hub.written()).stream()
        .flatMap(send -> send.frame() instanceof Frame.Get(var ids) ? ids.stream() : Stream.empty())
        .toList();
  }

  private Map<PeerId, Long> savedHolds() {
    hub.passes(Duration.ofMinutes(1));
    hub.fired(new Timer.HistoryDue());
    Effect.SaveCatchUp save = only(Effect.SaveCatchUp.class, hub.written()).getLast();
    hub.happens(new Input.CatchUpSaved(Optional.of(LogMemory.EMPTY)));
    return save.state().leaves();
  }

  /** Requests a listed body, answers for the index and the disk, and returns the response. */
  private List<Frame> reads(PeerId leaf, Transaction body) {
    hub.sends(leaf, new Frame.History.Get(0, List.of(body.id())));
    for (var lookUp : only(Effect.LookUpForLeaf.class, hub.written())) {
      hub.happens(new Input.LookedUpForLeaf(lookUp, Optional.of(List.of(Samples.has(body)))));
    }
    for (var load : only(Effect.LoadLogBodies.class, hub.written())) {
      hub.happens(new Input.LogBodiesLoaded(load, load.ids(), List.of(body)));
    }
    return hub.framesTo(leaf, hub.written());
  }

  private void admitSuccessor(PeerId key, PeerId member) {
    var admission = (Claim.Admission) SampleStatements.admission(9, key, member, "shop").claim();
    learns(SampleStatements.statement(9, admission.asLeaf(SHOP)));
  }

  private void learns(Statement statement) {
    hub.happens(new Input.StatementsKnown(List.of(statement)));
  }

  private boolean checkSignature() {
    signatureChecks++;
    return areSignaturesValid;
  }

  private Transaction envelope(PeerId key, String topic) {
    Transaction body = tx(key + topic);
    signed.put(body.id(), new Envelopes.Parsed(key, topic, this::checkSignature));
    return body;
  }

  private List<Effect> offers(PeerId peer, Transaction body) {
    hub.sends(peer, TestNode.announce(true, body));
    hub.written();
    hub.serves(peer, body);
    return hub.written();
  }

  private static List<Transaction> kept(List<Effect> effects) {
    return only(Effect.Save.class, effects).stream()
        .map(Effect.Save::change)
        .filter(Change.Keep.class::isInstance)
        .map(change -> ((Change.Keep) change).transaction())
        .toList();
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

  private PeerId fullMemberUp(int number) {
    hub.happens(new Input.Vouched(peer(number), Roles.DEFAULT, YEAR));
    return hub.peerUp(number);
  }
}
