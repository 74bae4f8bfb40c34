package dev.sorcha.peer.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.EventSentences;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.core.health.Shown;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every event that the node stores has a sentence without internals. */
final class EventSentencesTest {

  private static final PeerId PEER = new PeerId("b".repeat(64));
  private static final PeerNames NAMES = PeerNames.of(Map.of(PEER, "depot"), Map.of());

  /** Durations, constants, long IDs, missing or raw fields, and words that the manual avoids. */
  private static final String INTERNALS =
      "PT\\d|\\b(?!REST|TLS)[A-Z_]{3,}\\b|[0-9a-f]{11}|[?={}]|sender|arrived|custody|symbol";

  static List<EventLine> storedLines() throws ReflectiveOperationException {
    List<EventLine> lines = new ArrayList<>();
    EventThinner thinner = new EventThinner();
    for (Class<?> type : NodeEvent.class.getPermittedSubclasses()) {
      for (int variant = 0; variant < 2; variant++) {
        lines.addAll(thinner.keep((NodeEvent) sample(type, variant), Instant.EPOCH));
      }
    }
    for (int i = 0; i <= EventThinner.MAX_ALIKE; i++) {
      thinner.keep(EventLines.stopping(), Instant.EPOCH);
    }
    lines.addAll(thinner.turn(Instant.EPOCH.plusSeconds(60)));
    Finding finding = new Finding(FindingCode.PEER_GONE, "a cause", "a remedy");
    lines.add(
        EventLines.raised(new Shown(finding, Severity.WARNING, Instant.EPOCH, Optional.empty())));
    lines.add(EventLines.cleared(finding));
    lines.add(EventLines.action("peers ban", PEER.hex()));
    lines.add(EventLines.started("1.0.0", PEER));
    lines.add(EventLines.stopping());
    return lines;
  }

  private static Object sample(Class<?> type, int variant) throws ReflectiveOperationException {
    Map<Class<?>, Object> known =
        Map.ofEntries(
            Map.entry(int.class, variant),
            Map.entry(long.class, (long) variant),
            Map.entry(boolean.class, variant == 1),
            Map.entry(String.class, "detail"),
            Map.entry(List.class, List.of()),
            Map.entry(Optional.class, Optional.empty()),
            Map.entry(Duration.class, Duration.ofHours(1)),
            Map.entry(Instant.class, Instant.EPOCH),
            Map.entry(PeerId.class, PEER),
            Map.entry(TxId.class, TxId.hash(new byte[] {1})),
            Map.entry(PeerAddress.class, new PeerAddress("192.0.2.7", 5001)),
            Map.entry(Failure.class, new Failure(Failure.Kind.IDENTITY, "the key " + PEER)));
    if (known.containsKey(type)) {
      return known.get(type);
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[variant];
    }
    RecordComponent[] parts = type.getRecordComponents();
    Class<?>[] types = new Class<?>[parts.length];
    Object[] values = new Object[parts.length];
    for (int i = 0; i < parts.length; i++) {
      types[i] = parts[i].getType();
      // The records inside events check their figures.
      values[i] = sample(types[i], NodeEvent.class.isAssignableFrom(type) ? variant : 1);
    }
    return type.getConstructor(types).newInstance(values);
  }

  private static String sentence(EventLine line) {
    return EventSentences.of(line.code(), line.fields(), NAMES);
  }

  @ParameterizedTest
  @MethodSource("storedLines")
  void sentenceHasNoInternals(EventLine line) {
    assertThat(sentence(line)).endsWith(".").doesNotContainPattern(INTERNALS);
  }

  @Test
  void sentenceNamesThePeerAndTheTimeWhileTheFieldsStay() {
    EventLine line =
        EventLines.of(new NodeEvent.Banned(PEER, Duration.ofHours(1), "TIMED_OUT: $1 {peer}"));

    assertThat(sentence(line))
        .isEqualTo("This node banned depot bbbbbbbbbb for 60 min: timed out: $1 {peer}.");
    assertThat(line.fields()).containsEntry("for", "PT1H");
    assertThat(line.fields().toString()).containsPattern(INTERNALS);
  }

  @Test
  void unknownEventHasNoSentence() {
    assertThat(EventSentences.of("from-a-later-release", Map.of("reason", "x"), NAMES)).isEmpty();
  }

  @Test
  void replacedMemberIsNotSaidToBeRemoved() {
    Map<String, String> fields = Map.of("name", "ship-2", "reason", "replaced by " + PEER.hex());

    assertThat(EventSentences.of("member-removed", fields, NAMES))
        .startsWith("The authority retired the former key of ship-2");
  }
}
