package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.hello;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.Envelopes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A hub's core compares streams with honest and lying leaves. Its index lacks whatever they name,
 * and it takes 1 KiB a second from each.
 */
final class LeafComparisonTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final PeerId SHOP = peer(2);
  private static final PeerId OTHER = peer(3);
  private static final PeerId MEMBER = peer(1);

  private final Map<TxId, Envelopes.Parsed> signed = new HashMap<>();
  private final Map<TxId, Transaction> bodies = new HashMap<>();
  private TestNode hub =
      new TestNode(
          NodeConfig.defaults(info(500))
              .withGossip(GossipConfig.DEFAULT.withLeafBytesPerSecond(1_024)),
          body -> Optional.ofNullable(signed.get(body.id())));
  private final Map<PeerId, Behaviour> leaves = new LinkedHashMap<>();
  private final List<Effect> effects = new ArrayList<>();
  private final List<Transaction> kept = new ArrayList<>();

  /** The log of the full member, which has none of its bodies; empty while it is silent. */
  private Optional<List<Announcement>> memberLog = Optional.empty();

  private boolean canStore = true;
  private boolean isIndexStuck;
  private List<Comparison.Range> delivered = List.of();
  private long notBefore;

  /** How a leaf answers a question, if it does. */
  private interface Behaviour extends Function<Comparison.Question, Optional<Comparison.Answer>> {}

  @BeforeEach
  void start() {
    hub.starts(StoredState.EMPTY);
  }

  /** In the controls, the hub takes every envelope for a signed sale of the leaf that offers it. */
  @ParameterizedTest
  @CsvSource({
    "3, sales, true, true", "3, sales, true, false",
    "2, prices, true, true", "2, prices, true, false",
    "2, sales, false, true", "2, sales, false, false"
  })
  void offerInjectsAForgeryOnlyIfTheHubDoesNotVerifyIt(
      int signer, String topic, boolean isSigned, boolean verifies) {
    Transaction body = envelope(peer(signer), topic, isSigned);
    if (!verifies) {
      signed.replaceAll((_, _) -> new Envelopes.Parsed(SHOP, "sales", () -> true));
    }
    link(2, offering("sales", Samples.has(body), 0));

    pass(10);

    assertThat(sent(SHOP, Frame.Get.class)).hasSize(1);
    assertThat(kept.contains(body)).isEqualTo(!verifies);
  }

  @Test
  void backlogThatArrivesInBurstsIsLeftToTheOutbox() {
    link(2, offering("sales", Samples.has(envelope(SHOP, "sales", true)), 0));
    pass(2);
    for (int number = 1; number < 9; number++) {
      delivered = List.of(new Comparison.Range(1, 1, number));
      pass(6);
    }
    assertThat(sent(SHOP, Frame.Get.class)).isEmpty();

    pass(10);
    assertThat(sent(SHOP, Frame.Get.class)).hasSize(1);
  }

  @Test
  void laterStartTimeAfterTheMembersAnswersIsNoBurstToWaitFor() {
    link(2, offering("sales", Samples.has(envelope(SHOP, "sales", true)), 0));
    pass(3);
    assertThat(sent(SHOP, Frame.Get.class)).isEmpty();

    notBefore = 1;
    pass(6);

    assertThat(sent(SHOP, Frame.Get.class)).hasSize(1);
  }

  @Test
  void inventedLossGivesReadersNoGapAlthoughItDoesInAMembersLog() {
    Announcement invented = Samples.has(tx("invented"));
    link(2, offering("sales", invented, 0));
    pass(10);
    hub.sends(SHOP, new Frame.NotFound(List.of(invented.id())));
    hub.sends(SHOP, new Frame.History.Unavailable(List.of(invented.id()), List.of()));
    pass(120);

    assertThat(hasReported()).isTrue();
    assertThat(hub.status().catchingUp().losses()).isEmpty();

    memberLog = Optional.of(List.of(invented));
    linkMember();
    pass(120);
    assertThat(hub.status().catchingUp().losses()).isNotEmpty();
  }

  /** The control has the standing of a full member, for whose answers a hub does wait. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void silenceDelaysTheRecoveryFromAnotherLeafOnlyIfItIsAMembers(boolean isLeaf) {
    if (isLeaf) {
      link(2, _ -> Optional.empty());
    } else {
      linkMember();
    }
    Transaction sale = envelope(OTHER, "sales", true);
    link(3, offering("sales", Samples.has(sale), 0));

    pass(20);

    assertThat(kept.contains(sale)).isEqualTo(isLeaf);
  }

  /** The rate lets the hub request the first body at once, and the second after minutes. */
  @ParameterizedTest
  @CsvSource({"true, 0", "true, 1", "false, 0", "false, 1"})
  void withheldLongBodyHoldsUpTheReadOfALogOnlyIfAMemberAnnouncedIt(boolean isLeaf, int listed) {
    List<Announcement> withheld =
        Stream.of("first", "second").map(it -> new Announcement(tx(it).id(), 400_000)).toList();
    if (isLeaf) {
      link(2, offering("sales", withheld, 0));
    } else {
      hub.happens(new Input.Vouched(peer(4), Roles.DEFAULT, YEAR));
      hub.sends(hub.peerUp(4), new Frame.Announce(withheld, true));
    }
    pass(10);

    memberLog = Optional.of(List.of(withheld.get(listed)));
    linkMember();
    pass(20);

    assertThat(sent(MEMBER, Frame.History.Get.class).isEmpty()).isEqualTo(!isLeaf);
  }

  @ParameterizedTest
  @CsvSource({"true, 100", "true, 2000000", "false, 100", "false, 2000000"})
  void withheldBodyStopsTheTimeoutForHolesOnlyIfAMemberOwesIt(boolean isLeaf, int bytes) {
    memberLog = Optional.of(List.of());
    linkMember();
    link(2, _ -> Optional.empty());
    pass(5);
    var withheld = new Announcement(tx("withheld").id(), bytes);
    hub.sends(isLeaf ? SHOP : MEMBER, new Frame.Announce(List.of(withheld), true));
    pass(5);

    hub.happens(new Input.NeighboursAsked(new ReplyTo<>(1)));

    var report = (Report.Neighbours) only(Effect.Tell.class, hub.written()).getLast().report();
    assertThat(report.isUpToDate()).isEqualTo(isLeaf);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void linkedNodeHasCaughtUpOnlyOnceTheLogHasAnswered(boolean hasAnswered) {
    memberLog = hasAnswered ? Optional.of(List.of()) : Optional.empty();
    linkMember();
    pass(2);

    hub.happens(new Input.NeighboursAsked(new ReplyTo<>(1)));

    var report = (Report.Neighbours) only(Effect.Tell.class, hub.written()).getLast().report();
    assertThat(report.hasCaughtUp()).isEqualTo(hasAnswered);
  }

  @Test
  void lowRateKeepsAHoleOpenUntilTheLastSaleIsBack() {
    List<Transaction> sales =
        IntStream.range(0, 20).mapToObj(i -> tx(i + "x".repeat(50_000))).toList();
    sales.forEach(it -> sign(it, SHOP, "sales", true));
    link(2, offering("sales", sales.stream().map(Samples::has).toList(), 0));

    for (int minute = 0; minute < 16; minute++) {
      assertThat(inquire(SHOP)).containsExactly(0L);
      assertThat(hasReported()).isFalse();
      hub.fired(new Timer.PullsSwept());
      pass(60);
    }

    assertThat(kept).isEqualTo(sales);
    assertThat(inquire(SHOP)).containsExactly(9L);
  }

  /** A restored hub may learn of a grant long after the leaf has linked. */
  @Test
  void rightThatBecomesKnownOnAnOpenLinkBringsItsSalesBack() {
    Transaction refund = envelope(SHOP, "refunds", true);
    link(2, offering("refunds", Samples.has(refund), 0));
    pass(60);
    assertThat(kept).isEmpty();

    var grant = new Claim.Rights(SHOP, LeafRights.parse("prices", "sales,refunds"));
    hub.happens(new Input.StatementsKnown(List.of(SampleStatements.statement(9, grant))));
    pass(20);

    assertThat(kept).containsExactly(refund);
  }

  @Test
  void oversizedOfferGivesReadersNoGapAlthoughAMembersAnnouncementDoes() {
    Announcement huge = new Announcement(tx("huge").id(), 1L << 30);
    link(2, offering("sales", huge, 0));
    pass(1);
    effects.clear();

    pass(10);

    assertThat(hasReported()).isTrue();
    assertThat(only(Effect.Publish.class, effects)).isEmpty();

    hub.happens(new Input.Vouched(peer(1), Roles.DEFAULT, YEAR));
    hub.sends(hub.peerUp(1), new Frame.Announce(List.of(huge), false));
    assertThat(events(NodeEvent.TransactionTooLarge.class, hub.written())).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"silence", "endless pages", "endless offers", "withheld body"})
  void liarHoldsBackOnlyItsOwnStreamAndCostsOneStepASecond(String lie) {
    link(
        2,
        switch (lie) {
          case "silence" -> _ -> Optional.empty();
          case "endless pages" -> _ -> Optional.of(new Comparison.Ends(List.of(), "again"));
          case "endless offers" -> offering("sales", Samples.has(envelope(SHOP, "sales", true)), 1);
          default -> offering("sales", Samples.has(tx("invented")), 0);
        });
    Transaction sale = envelope(OTHER, "sales", true);
    link(3, offering("sales", Samples.has(sale), 0));
    assertThat(inquire(SHOP, OTHER)).containsExactly(0L, 0L);

    pass(20);

    assertThat(kept).contains(sale);
    assertThat(inquire(SHOP, OTHER)).containsExactly(0L, 9L);
    assertThat(sent(SHOP, Frame.History.Compare.class)).hasSizeBetween(1, 20);
  }

  @Test
  void leafThatKeepsLinkingHasOneTaskAtTheIndex() {
    isIndexStuck = true;
    for (int i = 0; i < 3; i++) {
      link(2, _ -> Optional.empty());
      pass(2);
      hub.peerDown(SHOP);
    }

    assertThat(only(Effect.CompareStrands.class, effects)).hasSize(1);
  }

  @Test
  void newHoleCausesOneComparisonHoweverOftenTheHubAsksAboutIt() {
    link(2, _ -> Optional.of(new Comparison.Ends(List.of(), "")));
    pass(60);
    assertThat(inquire(SHOP)).containsExactly(0L);

    for (int i = 0; i < 3; i++) {
      pass(20);
      assertThat(inquire(SHOP)).containsExactly(9L);
    }

    assertThat(sent(SHOP, Frame.History.Compare.class)).hasSize(2);
  }

  @Test
  void failedSaveSettlesNothingAndAllLeavesAreComparedWhenTheHubStoresAgain() {
    Transaction sale = envelope(SHOP, "sales", true);
    link(2, offering("sales", Samples.has(sale), 0));
    link(3, _ -> Optional.of(new Comparison.Ends(List.of(), "")));
    canStore = false;
    var _ = inquire(SHOP);
    pass(30);
    assertThat(inquire(SHOP)).containsExactly(0L);
    assertThat(hasReported()).isFalse();

    canStore = true;
    pass(60);

    assertThat(kept).containsExactly(sale);
    assertThat(sent(OTHER, Frame.History.Compare.class)).hasSize(2);
  }

  @Test
  void bodyWhoseRequestHasExpiredIsRequestedAgain() {
    Transaction sale = envelope(SHOP, "sales", true);
    bodies.clear();
    link(2, offering("sales", Samples.has(sale), 0));
    pass(600);
    hub.fired(new Timer.PullExpired(sale.id(), SHOP));
    bodies.put(sale.id(), sale);

    pass(30);

    assertThat(kept).containsExactly(sale);
  }

  @Test
  void offerSucceedsAlthoughItsNewSaleDisplacesTheIdOfAStoredOne() {
    hub =
        new TestNode(
            NodeConfig.defaults(info(500)).withGossip(GossipConfig.DEFAULT.withSeenCapacity(4)),
            body -> Optional.ofNullable(signed.get(body.id())));
    start();
    List<Announcement> sales =
        IntStream.range(0, 5)
            .mapToObj(i -> Samples.has(sign(tx("sale " + i), SHOP, "sales", true)))
            .toList();
    link(2, offering("sales", sales, 0));
    hub.sends(SHOP, new Frame.Announce(sales.subList(0, 4), true, false));

    pass(10);

    assertThat(kept).hasSize(5);
    assertThat(hasReported()).isTrue();
  }

  @Test
  void oneInquiryOfASoleHubSettlesTheHolesOfSeveralLeaves() {
    link(2, offering("sales", List.of(), 0));
    link(3, offering("sales", List.of(), 0));
    assertThat(inquire(SHOP, OTHER)).containsExactly(0L, 0L);

    pass(20);

    assertThat(inquire(SHOP, OTHER)).containsExactly(9L, 9L);
  }

  @Test
  void topicWithoutARightIsReportedAndNotDownloaded() {
    link(2, offering("former", Samples.has(envelope(SHOP, "former", true)), 0));

    pass(10);

    assertThat(hasReported()).isTrue();
    assertThat(sent(SHOP, Frame.Get.class)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1, prices, true, true",
    "1, prices, false, false",
    "1, payroll, true, false",
    "2, prices, true, false",
    "3, prices, true, false"
  })
  void offerForAnAbsentHubIsTakenOnlyIfThatHubSignedItInAReceivedTopic(
      int signer, String topic, boolean isSigned, boolean isTaken) {
    Transaction recall = envelope(peer(signer), topic, isSigned);
    admitMember();
    link(2, havingReceived(() -> List.of(MEMBER), recall));

    pass(20);

    assertThat(sent(SHOP, Frame.Get.class)).hasSize(1);
    assertThat(kept.contains(recall)).isEqualTo(isTaken);
  }

  @Test
  void announcedEnvelopeOfAHubIsDeclinedBecauseNobodyHasRequestedIt() {
    Transaction recall = envelope(MEMBER, "prices", true);
    admitMember();
    link(2, _ -> Optional.empty());

    hub.sends(SHOP, new Frame.Announce(List.of(Samples.has(recall)), true));
    pass(5);

    assertThat(sent(SHOP, Frame.Declined.class)).hasSize(1);
    assertThat(kept).isEmpty();
  }

  @Test
  void streamsOfALinkedHubAreComparedOnlyWhenItsLinkEnds() {
    Transaction recall = envelope(MEMBER, "prices", true);
    admitMember();
    memberLog = Optional.of(List.of());
    linkMember();
    link(2, havingReceived(() -> List.of(MEMBER), recall));
    pass(60);
    assertThat(sent(SHOP, Frame.History.Compare.class)).hasSize(1);

    hub.peerDown(MEMBER);
    pass(20);

    assertThat(kept).containsExactly(recall);
  }

  @Test
  void leafThatLosesAnotherHubIsComparedAgain() {
    Transaction recall = envelope(MEMBER, "prices", true);
    List<PeerId> origins = new ArrayList<>();
    admitMember();
    link(2, havingReceived(() -> origins, recall));
    pass(60);
    origins.add(MEMBER);

    hub.sends(SHOP, new Frame.History.Compared(0, new Comparison.OtherHubGone()));
    pass(20);

    assertThat(kept).containsExactly(recall);
  }

  @Test
  void leafOfVersion050IsAskedOnlyAboutItsOwnStreams() {
    admitMember();
    link(2, _ -> Optional.of(new Comparison.Ends(List.of(), "")));

    pass(60);

    assertThat(sent(SHOP, Frame.History.Compare.class)).hasSize(1);
  }

  private void admitMember() {
    hub.happens(
        new Input.StatementsKnown(List.of(SampleStatements.admission(8, MEMBER, MEMBER, "hub"))));
  }

  /** The leaf has published nothing. */
  private static Behaviour havingReceived(Supplier<List<PeerId>> origins, Transaction envelope) {
    return question ->
        question instanceof Comparison.AskEnds ask && ask.origin().isEmpty()
            ? Optional.of(new Comparison.Ends(List.of(), "", Optional.of(origins.get())))
            : offering("prices", Samples.has(envelope), 0).apply(question);
  }

  private static Behaviour offering(String topic, Announcement what, long nextAfter) {
    return offering(topic, List.of(what), nextAfter);
  }

  private static Behaviour offering(String topic, List<Announcement> what, long nextAfter) {
    return question ->
        Optional.of(
            question instanceof Comparison.AskEnds
                ? new Comparison.Ends(List.of(new Comparison.End(topic, 1, 9, 0, 0)), "")
                : new Comparison.Offer(what, nextAfter));
  }

  private Transaction envelope(PeerId key, String topic, boolean isSigned) {
    return sign(tx(key + topic), key, topic, isSigned);
  }

  private Transaction sign(Transaction body, PeerId key, String topic, boolean isSigned) {
    signed.put(body.id(), new Envelopes.Parsed(key, topic, () -> isSigned));
    bodies.put(body.id(), body);
    return body;
  }

  private void link(int number, Behaviour behaviour) {
    PeerId leaf = peer(number);
    hub.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.leaf(number, leaf, LeafRights.parse("prices", "sales")))));
    hub.happens(new Input.Vouched(leaf, Roles.LEAF, YEAR, true));
    hub.dialledBy(number);
    hub.sends(leaf, hello(info(number)));
    leaves.put(leaf, behaviour);
  }

  private void linkMember() {
    hub.happens(new Input.Vouched(MEMBER, Roles.DEFAULT, YEAR));
    hub.dialledBy(1);
    hub.sends(MEMBER, hello(info(1)));
  }

  /** Asks about a hole of each origin. Every leaf says that it has passed number 9. */
  private List<Long> inquire(PeerId... origins) {
    List<StrandMark> marks =
        Stream.of(origins).map(it -> new StrandMark(it, "sales", 1, 0, 0, 9)).toList();
    effects.removeIf(Effect.Tell.class::isInstance);
    hub.happens(new Input.InquiryAsked(marks, false, true, new ReplyTo<>(1)));
    respond();
    return ((Report.Inquired) only(Effect.Tell.class, effects).getLast().report())
        .passed()
        .orElseThrow();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      hub.passes(Duration.ofSeconds(1));
      hub.fired(new Timer.HistoryDue());
      respond();
    }
  }

  /** Plays the index, the store and the leaves until the hub is quiet. */
  private void respond() {
    for (List<Effect> batch = hub.written(); !batch.isEmpty(); batch = hub.written()) {
      effects.addAll(batch);
      for (Effect effect : batch) {
        if (effect instanceof Effect.CompareStrands(var leaf, _, var task) && !isIndexStuck) {
          hub.happens(new Input.StrandsCompared(leaf, Optional.of(resultOf(task, leaf))));
        } else if (effect instanceof Effect.Save(Change.Keep keep) && canStore) {
          kept.add(keep.transaction());
          hub.happens(new Input.Kept(keep.transaction().id()));
        } else if (effect instanceof Effect.Save(Change.Keep keep)) {
          hub.happens(new Input.SaveFailed(keep, "the disk is full"));
        } else if (effect instanceof Effect.FindMissing(var peer, var requester, var ids)) {
          hub.happens(new Input.MissingFound(peer, requester, ids));
        }
        memberLog.ifPresent(
            log -> hub.framesTo(MEMBER, List.of(effect)).forEach(frame -> serve(log, frame)));
        leaves.forEach((leaf, behaviour) ->
            hub.framesTo(leaf, List.of(effect)).forEach(frame -> answer(leaf, behaviour, frame)));
      }
    }
  }

  private Comparison.Result resultOf(Comparison.Task task, PeerId leaf) {
    return task instanceof Comparison.FindLacks(_, var targets, _, _)
        ? new Comparison.Lacks(
            leaf,
            targets.stream()
                .map(it -> new Comparison.Lack(it.end(), delivered, true, notBefore))
                .toList(),
            Duration.ZERO,
            /* hasDamage= */ true,
            List.of())
        : new Comparison.AskEnds(((Comparison.Summarise) task).origin(), "", 0);
  }

  private void answer(PeerId leaf, Behaviour behaviour, Frame frame) {
    if (frame instanceof Frame.History.Compare(var number, var question)) {
      behaviour
          .apply(question)
          .ifPresent(it -> hub.sends(leaf, new Frame.History.Compared(number, it)));
    } else if (frame instanceof Frame.History.AskStrands(var number, _)) {
      hub.sends(leaf, new Frame.History.StrandsPassed(number, List.of(9L)));
      // Each leaf's answer arrives in a batch of its own.
      respond();
    } else if (frame instanceof Frame.Get(var ids)) {
      ids.stream().filter(bodies::containsKey).map(bodies::get).forEach(it -> hub.serves(leaf, it));
    }
  }

  private void serve(List<Announcement> log, Frame frame) {
    if (frame instanceof Frame.History.Ask(var after, _)) {
      var contact = Optional.of(new PageDetails.FirstContact(0, 0, YEAR)).filter(_ -> after == 0);
      var details =
          new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), contact);
      List<Announcement> rest = log.subList((int) after, log.size());
      hub.sends(
          MEMBER, new Frame.History.Page(after, rest, List.of(), log.size(), log.size(), details));
    } else if (frame instanceof Frame.History.Get(_, var ids)) {
      hub.sends(MEMBER, new Frame.History.Unavailable(ids, List.of()));
    }
  }

  private boolean hasReported() {
    return only(Effect.CompareStrands.class, effects).stream()
        .anyMatch(it -> it.task() instanceof Comparison.FindLacks find && find.isFinal());
  }

  private List<Frame> sent(PeerId leaf, Class<? extends Frame> kind) {
    return hub.framesTo(leaf, effects).stream().filter(kind::isInstance).toList();
  }
}
