package dev.sorcha.peer.core.history.serving;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.ListedLog;
import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Coverage;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LogServerTest {

  private static final PeerId MEMBER = peer(1);
  private static final PeerId OUTSIDER = peer(2);
  private static final Transaction FIRST = tx("first");
  private static final Transaction SECOND = tx("second");

  private final ListedLog log = new ListedLog(List.of(FIRST, SECOND), START);
  private final Set<TxId> outbox = new HashSet<>();
  private final HistoryState state =
      new HistoryState(peer(0), HistoryConfig.DEFAULT, _ -> List.of());
  private final LogServer.Local local =
      new LogServer.Local(
          true,
          false,
          MEMBER::equals,
          _ -> false,
          (_, id) -> outbox.contains(id),
          (_, _, _) -> Coverage.UNKNOWN);
  private final LogServer server = new LogServer(HistoryConfig.DEFAULT, local, state);

  @AfterEach
  void invariantsHold() {
    server.checkInvariants();
  }

  @Test
  void onlyAMemberHoldsRetentionBack() {
    for (PeerId reader : List.of(MEMBER, OUTSIDER)) {
      readPage(reader);
      server.onAck(reader, new LogPosition(log.run(), 1));
    }

    assertThat(state.holds().readers()).containsOnly(Map.entry(MEMBER, 1L));
  }

  @Test
  void outsidersCursorOfAnUnknownRunShowsARollback() {
    Frame.History.Ask ask = askAfter(log.run() + 1, 9);
    HistoryPage page = new LogListing(log, START).page(ask);
    server.onAsk(OUTSIDER, ask, effects());
    server.onListed(new Input.LogListed(OUTSIDER, ask, Optional.of(page)), START, effects());

    assertThat(state.times().hasOwnRecords(START.minusSeconds(1))).isFalse();
  }

  @Test
  void cursorOfAnotherRunReleasesNothing() {
    readPage(MEMBER);

    server.onAck(MEMBER, new LogPosition(log.run() + 1, 2));

    assertThat(state.holds().readers()).containsOnly(Map.entry(MEMBER, 0L));
  }

  @Test
  void readerBeyondTheLimitIsRefusedUntilAnotherOneLeaves() {
    int limit = HistoryConfig.DEFAULT.readers();
    for (int i = 1; i <= limit + 1; i++) {
      readPage(peer(i));
      assertThat(isRefused(peer(i))).isEqualTo(i > limit);
    }

    server.onPeerDown(peer(1));

    assertThat(isRefused(peer(limit + 1))).isFalse();
  }

  @Test
  void oneReaderHasALimitedNumberOfRequests() {
    readPage(OUTSIDER);

    for (int i = 1; i <= LogQuery.MAX_PAGES + 1; i++) {
      assertThat(isRefused(OUTSIDER)).isEqualTo(i > LogQuery.MAX_PAGES);
    }
  }

  @Test
  void floodOfRequestsForPagesReadsOneAtATime() {
    Effects out = effects();

    for (int i = 0; i < 100; i++) {
      server.onAsk(OUTSIDER, ask(), out);
    }

    assertThat(only(Effect.ListLog.class, out.written())).hasSize(1);
  }

  @Test
  void pageHasTheAgeOfItsLateRecordsOnlyIfItHasNoOthers() {
    Duration year = Duration.ofDays(365);

    assertThat(ageWithLate(Set.of(FIRST.id(), SECOND.id()), year)).isEqualTo(year);
    assertThat(ageWithLate(Set.of(FIRST.id()), year)).isZero();
  }

  @Test
  void bodiesBehindOneThatTheOutboxIsSendingWaitUntilTheReaderAsksAgain() {
    readPage(MEMBER);
    outbox.add(FIRST.id());

    assertThat(deferred(0, FIRST.id(), SECOND.id())).containsExactly(FIRST.id(), SECOND.id());
    assertThat(deferred(1, SECOND.id())).containsExactly(SECOND.id());
    assertThat(deferred(1, SECOND.id())).isEmpty();
  }

  private List<TxId> deferred(long page, TxId... ids) {
    Effects out = effects();
    server.onGet(MEMBER, new Frame.History.Get(page, List.of(ids)), out);
    return only(Effect.Send.class, out.written()).stream()
        .flatMap(it -> ((Frame.History.Unavailable) it.frame()).deferred().stream())
        .toList();
  }

  private Duration ageWithLate(Set<TxId> ids, Duration age) {
    HistoryPage page = new LogListing(log, START).page(ask());
    var late = new HistoryPage.Late(new LinkedHashSet<>(ids), age);
    var changed =
        new HistoryPage(0, 0, page.entries(), page.next(), page.end(), late, page.details());
    return send(MEMBER, changed).details().oldAge();
  }

  private static Frame.History.Ask ask() {
    return askAfter(0, 0);
  }

  private static Frame.History.Ask askAfter(long run, long position) {
    return new Frame.History.Ask(position, Samples.query(run, Duration.ZERO));
  }

  private void readPage(PeerId reader) {
    send(reader, new LogListing(log, START).page(ask()));
  }

  private Frame.History.Page send(PeerId reader, HistoryPage page) {
    Effects out = effects();
    server.onAsk(reader, ask(), out);
    server.onListed(new Input.LogListed(reader, ask(), Optional.of(page)), START, out);
    return (Frame.History.Page) only(Effect.Send.class, out.written()).getLast().frame();
  }

  private boolean isRefused(PeerId reader) {
    Effects out = effects();
    server.onGet(reader, new Frame.History.Get(0, List.of(FIRST.id())), out);
    return only(Effect.Send.class, out.written()).stream()
        .anyMatch(it -> it.frame() instanceof Frame.History.Refused);
  }

  private static Effects effects() {
    return new Effects(_ -> new Router.Route.Stream(new LinkId(1), Dialect.OURS));
  }
}
