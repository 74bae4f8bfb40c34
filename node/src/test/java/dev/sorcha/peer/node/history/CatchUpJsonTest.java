package dev.sorcha.peer.node.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.HubReading;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class CatchUpJsonTest {

  private static final PeerId HUB = new PeerId("a".repeat(64));
  private static final CatchUpState.Cursor CURSOR =
      new CatchUpState.Cursor(new LogPosition(7, 90), 20, 10, 80, OptionalInstant.of(at(3)), true);

  @Test
  void stateIsReadAsItWasWritten() {
    var vouched =
        CatchUpState.Cursor.indirect(new LogPosition(7, 95), 10, OptionalInstant.of(at(4)));
    var state =
        new CatchUpState(
            Map.of(HUB, CURSOR),
            Map.of(HUB, vouched),
            Map.of(HUB, 50L),
            Map.of(HUB, 60L),
            Map.of(HUB, 70L),
            List.of(
                new CatchUpState.RecordedLoss(
                    new Loss(31, HUB, CURSOR.position(), 2, 32),
                    at(33),
                    false,
                    List.of(new TxId(1, 2, 3, 4)))),
            OptionalInstant.of(at(1)),
            OptionalInstant.of(at(2)),
            OptionalInstant.of(at(3)),
            OptionalInstant.of(at(4)),
            OptionalInstant.of(at(5)),
            true,
            new IdHolds(
                List.of(
                    new IdHolds.Search(
                        at(6),
                        11,
                        OptionalInstant.of(at(7)),
                        OptionalInstant.of(at(8)),
                        12,
                        List.of(-13L),
                        List.of(HUB))),
                Map.of(
                    HUB,
                    new IdHolds.Backlog(
                        14, OptionalInstant.of(at(9)), OptionalInstant.of(at(10)), 15)),
                16),
            List.of(
                new CatchUpState.Unserved(
                    HUB,
                    21,
                    List.of(new Announcement(new TxId(1, 2, 3, 4), 22)),
                    at(23),
                    at(24),
                    25)),
            Map.of(
                HUB,
                HubReading.of(List.of("all.*", "news"))
                    .finished(Optional.of(at(11)))
                    .changedTo(List.of("news", "promo"), CURSOR.position())
                    .withTimes(it -> OptionalInstant.of(it.orEpoch().plusMillis(1)))),
            CatchUpState.HistoryRead.WHOLE_LOG);

    assertThat(CatchUpJson.read(JsonMapper.shared().valueToTree(CatchUpJson.write(state))))
        .isEqualTo(state);
  }

  @Test
  void timeThatIsNoneIsStoredAsZeroAsInEarlierVersions() {
    var json = CatchUpJson.write(CatchUpState.NONE);

    assertThat(json).containsEntry("completeSince", 0L).containsEntry("rolledBackAt", 0L);
    assertThat(CatchUpJson.read(JsonMapper.shared().valueToTree(json)))
        .isEqualTo(CatchUpState.NONE);
  }

  @Test
  void migratedStateHasCaughtUpOnlyIfItHasACursor() {
    String withCursor =
        "{\"cursors\": {\"%s\": {\"run\": 7, \"position\": 90}}}".formatted(HUB.hex());

    assertThat(CatchUpJson.read(JsonMapper.shared().readTree(withCursor)).hasCaughtUp()).isTrue();
    assertThat(CatchUpJson.read(JsonMapper.shared().readTree("{\"cursors\": {}}")).hasCaughtUp())
        .isFalse();
  }

  @Test
  void stateOfVersion020KeepsItsCursorsAndTracksAllMembersFromNowOn() {
    String json =
        """
        {"joinedAt": 2, "completeSince": 1, "completeUntil": 4, "rolledBackAt": 0,
         "cursors": {"%s": {"run": 7, "position": 90, "joinedAt": 20, "passedOver": 10,
                            "ownPosition": 80, "asOf": 3, "direct": true}},
         "readers": {}, "losses": []}
        """
            .formatted(HUB.hex());

    CatchUpState state = CatchUpJson.read(JsonMapper.shared().readTree(json));

    assertThat(state.cursors()).isEqualTo(Map.of(HUB, CURSOR));
    assertThat(state.firstStartTime()).isEqualTo(OptionalInstant.of(at(2)));
    assertThat(state.untrackedUntil()).isEqualTo(OptionalInstant.of(at(4)));
    assertThat(state.idHolds()).isEqualTo(IdHolds.NONE);
  }

  private static Instant at(long millis) {
    return Instant.ofEpochMilli(millis);
  }
}
