package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.SubscriberView;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.delivery.RejectionRows;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.TopicMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the node keeps from its readers, on a real store. */
@Tag("system")
@Timeout(60)
final class GateIT {

  private static final EnvelopeSigner MILL = signer("mill");
  private static final EnvelopeSigner THIEF = signer("thief");
  private static final String NAME = "till";
  private static final long FUTURE = 4_102_444_800_000L;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final Services services = node.services();
  private long positions;

  GateIT() {
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true));
    retire(Optional.empty());
  }

  private static EnvelopeSigner signer(String name) {
    return new EnvelopeSigner(TestKeys.pair(name), new KnownSignatures());
  }

  private void retire(Optional<KeyValidity.Grace> grace) {
    node.members.put(
        THIEF.id(),
        new Origin(THIEF.id(), "gone", Origin.Standing.REMOVED, true)
            .with(new KeyValidity(KeyStatus.RETIRED, List.of(), grace)));
  }

  private static MessageContent text(String text) {
    return new MessageContent(ByteString.copyFromUtf8(text), Map.of());
  }

  private static MessageContent expiring(String text, long deadline) {
    return new MessageContent(
        ByteString.copyFromUtf8(text), Map.of(), new MessageMarks(deadline, 0, 0));
  }

  /** Stores an envelope as if a peer had sent it. Its number is also its signed time. */
  private long receive(EnvelopeSigner signer, long number, MessageContent... messages) {
    var header = new EnvelopeHeader("orders", 1, number, 0, 0, number, number - 1);
    long sequence =
        node.deliver(
            Envelope.seal("", header, List.of(new MessageBatch("", "", List.of(messages))), signer)
                .bytes());
    positions += messages.length;
    await().pollInterval(Duration.ofMillis(5)).until(() -> node.topics.lastPosition() == positions);
    return sequence;
  }

  /** Positions 1 and 6 are sound, 2 has expired, 3 is reused, and a retired key signed 4 and 5. */
  private void receiveEveryKind() {
    receive(MILL, 1, text("first"), expiring("stale", 5));
    receive(MILL, 1, text("again"));
    receive(THIEF, 1, text("pay"), text("9000"));
    receive(MILL, 3, text("last"));
  }

  private Feed subscribe(boolean isShared, String accept) {
    return subscribe(isShared, Gate.parse(List.of(accept), false));
  }

  private Feed subscribe(boolean isShared, Gate gate) {
    var query =
        new MessageQuery(
            MessageQuery.select("orders", false),
            new StartPoint.After(0, ""),
            Optional.of(NAME),
            Optional.of(SharingTerms.of(8, 30)).filter(_ -> isShared));
    return services
        .subscriptions()
        .read(ShareOwner.EMBEDDED, services.messages(), query.through(gate))
        .feed();
  }

  /** Returns what a stream would write now: each text, and the cause of its gap. */
  private List<String> read(Feed feed) throws InterruptedException {
    List<String> texts = new ArrayList<>();
    Duration look = Duration.ofMillis(20);
    try (MessageOpener opener = services.messages().opener()) {
      for (var rows = feed.next(look); !rows.isEmpty(); rows = feed.next(look)) {
        for (Delivered row : rows) {
          opener
              .next(feed, row)
              .map(it ->
                  it.content().payload().readAll().toStringUtf8()
                      + it.row().gap().map(gap -> " after " + gap.cause().word()).orElse(""))
              .ifPresent(texts::add);
        }
      }
    }
    return texts;
  }

  private void acknowledge(boolean isShared, long position) {
    if (isShared) {
      services.acknowledgements().acknowledge(NAME, List.of(position), OptionalLong.empty());
    } else {
      services.acknowledgements().acknowledge(NAME, position, OptionalLong.empty());
    }
  }

  private SubscriberView view() {
    return services.subscriberControl().views().getLast();
  }

  private long cursor() {
    return view().subscriber().acknowledged();
  }

  private List<String> rejections() {
    return services.rejections().list(NAME, 0).stream()
        .map(it -> it.position() + " " + it.reason().replaceFirst(":.*", ""))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void subscriberGetsOnlySoundMessagesAndItsCursorPassesTheOthers(boolean isShared)
      throws Exception {
    receiveEveryKind();

    try (Feed feed = subscribe(isShared, "")) {
      assertThat(read(feed)).containsExactly("first", "last");
      assertThat(rejections()).containsExactly("3 reused", "4 retired", "5 retired");
      assertThat(cursor()).as("before the first acknowledgement").isZero();
    }
    try (Feed feed = subscribe(isShared, "")) {
      assertThat(read(feed)).containsExactly("first", "last");
      acknowledge(isShared, 1);
    }

    assertThat(cursor()).isEqualTo(5);
    assertThat(view().expired()).as("counted once in two streams").isOne();
    assertThat(rejections()).hasSize(3);
  }

  @Test
  void subscriberGetsWhatItAccepts() throws Exception {
    receiveEveryKind();

    assertThat(read(subscribe(false, "expired,late,retired")))
        .containsExactly("first", "stale", "again", "pay", "9000", "last");
    assertThat(read(subscribe(false, "expired"))).containsExactly("first", "stale", "last");
    assertThatThrownBy(() -> subscribe(false, "everything"))
        .hasMessageContaining("expected: some of");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void moreExpiredMessagesThanAWindowHoldUpNothing(boolean isShared) throws Exception {
    receive(MILL, 1, Collections.nCopies(300, expiring("stale", 5)).toArray(MessageContent[]::new));

    assertThat(read(subscribe(isShared, ""))).isEmpty();

    assertThat(cursor()).isEqualTo(300);
    assertThat(view().expired()).isEqualTo(300);
    assertThat(rejections()).isEmpty();
  }

  @Test
  void retryPassesFromItsCopyUnlessItHasExpired() throws Exception {
    receive(THIEF, 1, expiring("timed", FUTURE), text("genuine"));
    Feed feed = subscribe(false, "");
    assertThat(read(feed)).isEmpty();
    node.pruneBefore(receive(MILL, 1, text("next")));
    node.monitor.setLatestTime(Instant.ofEpochMilli(FUTURE));

    services.rejections().retry(NAME, List.of());

    assertThat(read(feed)).containsExactly("genuine", "next");
    acknowledge(false, 2);
    assertThat(rejections()).containsExactly("1 it cannot be retried, because it has expired");
  }

  @Test
  void messageSignedBeforeTheRetirementPassesOnlyInTheGracePeriod() throws Exception {
    retire(Optional.of(new KeyValidity.Grace(2, Long.MAX_VALUE)));
    receive(THIEF, 1, text("genuine"));
    long caughtUp = receive(THIEF, 2, text("signed afterwards"));
    retire(Optional.of(new KeyValidity.Grace(10, caughtUp)));
    receive(THIEF, 3, text("backdated"));

    assertThat(read(subscribe(false, ""))).containsExactly("genuine");
    assertThat(rejections()).containsExactly("2 retired", "3 retired");
  }

  @Test
  void fullRoomHoldsUpLaterMessagesUntilThereIsRoomOrTheExcessIsCounted() throws Exception {
    services.subscriptions().begin(ShareOwner.EMBEDDED, "other", OptionalLong.of(0)).close();
    fillRoom();
    receive(THIEF, 1, text("pay"));
    receive(MILL, 1, text("sale"));

    Feed feed = subscribe(false, "");
    assertThat(read(feed)).isEmpty();
    assertThat(cursor()).isZero();
    services.rejections().discard("other", List.of());
    assertThat(read(feed)).containsExactly("sale");
    assertThat(rejections()).containsExactly("1 retired");

    fillRoom();
    receive(THIEF, 2, text("more"));
    for (int stream = 0; stream < 2; stream++) {
      assertThat(read(subscribe(false, new Gate(Set.of(), true)))).containsExactly("sale");
    }
    assertThat(view().rejectedWithoutCopy()).isOne();
  }

  private void fillRoom() {
    var huge =
        new Delivered(
            1,
            TxId.hash(new byte[1]),
            RejectionRows.MAX_BYTES,
            0,
            "",
            Optional.empty(),
            Optional.empty(),
            false);
    Rejection rejection = RejectedItems.rejectionOf("other", huge, "");
    assertThat(node.store.rejections().add(rejection, List.of(), Rejection.Cause.SET_ASIDE).join())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lossSuspendsUnlessAcceptedAndItsGapOutlastsAWithheldMessage(boolean isShared)
      throws Exception {
    subscribe(isShared, "").close();
    receive(MILL, 1, text("lost"));
    node.pruneBefore(receive(MILL, 2, expiring("stale", 5)));
    assertThatThrownBy(() -> read(subscribe(isShared, "")))
        .hasMessageContaining("has missed messages");
    assertThat(view().subscriber().suspended()).isTrue();

    Feed feed = subscribe(isShared, "loss");
    assertThat(read(feed)).isEmpty();
    assertThat(cursor()).as("before the reader has learned of the gap").isZero();
    services.acknowledgements().confirmGap(NAME, feed.pendingGap().orElseThrow().through());

    assertThat(cursor()).isEqualTo(2);
    receive(MILL, 3, text("next"));
    assertThat(read(feed)).containsExactly("next after pruned");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void markerBecomesAGapAndStopsNobody(boolean isShared) throws Exception {
    var marker = new MessageContent(ByteString.EMPTY, Map.of("sorcha-too-large", "99"));
    receive(MILL, 1, marker, text("next"));

    assertThat(read(subscribe(isShared, ""))).containsExactly("next after too_large");
    assertThat(rejections()).isEmpty();
    HttpApi http = node.apis.http(new BodyMemory(10 << 20));
    assertThat(get(http, "/messages").at("/withheld/0/missing/0/first").asLong()).isOne();
    assertThat(get(http, "/messages?accept=markers").path("messages")).hasSize(2);
  }

  private JsonNode get(HttpApi http, String path) throws Exception {
    var response = ApiClient.at(http.uri() + "/api/v1").withToken(node.apis.token()).get(path);
    assertThat(response.headers().firstValue("Sorcha-Version")).isPresent();
    return JsonMapper.shared().readTree(response.body());
  }

  @Test
  void pageHasNoticesWithoutContentAndKeepsLateMessages() throws Exception {
    receiveEveryKind();
    HttpApi http = node.apis.http(new BodyMemory(10 << 20));

    JsonNode page = get(http, "/messages");

    assertThat(page.path("messages").findValuesAsString("text"))
        .containsExactly("first", "again", "last");
    assertThat(page.path("withheld").findValuesAsString("withheld"))
        .containsExactly("expired", "retired", "retired");
    assertThat(page.path("withheld").findValues("text")).isEmpty();
    assertThat(get(http, "/messages?after=3&limit=2").path("next").asLong()).isEqualTo(5);
    assertThat(get(http, "/messages?accept=expired,retired").path("messages")).hasSize(6);
  }

  @Test
  void anonymousStreamsHaveNotices() throws Exception {
    receiveEveryKind();
    BodyMemory memory = new BodyMemory(10 << 20);

    String request = "GET /api/v1/messages/stream?after=0 HTTP/1.1";
    try (RawHttp stream = node.apis.begin(node.apis.http(memory), node.apis.token(), request)) {
      assertThat(stream.lineFrom("event: withheld")).isNotEmpty();
      assertThat(stream.line())
          .contains("\"position\":2", "\"withheld\":\"expired\"")
          .doesNotContain("stale");
    }
    var responses =
        NodeServiceGrpc.newBlockingStub(node.apis.channel(node.apis.grpc(memory)))
            .withInterceptors(Bearer.of(node.apis.token()))
            .subscribeMessages(
                SubscribeMessagesRequest.newBuilder().addTopics("*").setAfter(1).build());
    TopicMessage notice = responses.next().getWithheld(0).getMessages(0);
    assertThat(notice.getWithheld()).isEqualTo("expired");
    assertThat(notice.getPayload()).isEmpty();
  }
}
