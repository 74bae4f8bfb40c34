package dev.sorcha.peer.net.peerport.codec;

import static dev.sorcha.peer.net.peerport.codec.HistoryCodec.sequence;

import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.wire.link.HistoryPageDetails;
import dev.sorcha.peer.wire.link.HistoryQuery;
import dev.sorcha.peer.wire.link.HubDoubt;
import dev.sorcha.peer.wire.link.PatternList;
import dev.sorcha.peer.wire.link.PatternMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the fields that leaves and their hubs add to the messages of {@link LogCodec}. */
final class LeafReadCodec {

  private LeafReadCodec() {}

  static void encode(LeafQuery query, HistoryQuery.Builder message) {
    message.setPatternsDigest(query.digest());
    query.retention().ifPresent(age -> message.setRetention(age.toMillis()));
    for (LeafQuery.Mark mark : query.marks()) {
      message.addMarks(
          PatternMark.newBuilder()
              .setPattern(mark.pattern())
              .setRun(mark.position().run())
              .setPosition(mark.position().position())
              .setContinuous(mark.isContinuous()));
    }
  }

  static Optional<LeafQuery> decode(HistoryQuery message) throws MalformedMessageException {
    if (!message.hasPatternsDigest()) {
      return Optional.empty();
    }
    List<LeafQuery.Mark> marks = new ArrayList<>();
    for (PatternMark it : LogCodec.limited("marks", message.getMarksList(), LeafQuery.MAX_MARKS)) {
      var position = new LogPosition(it.getRun(), sequence("position", it.getPosition()));
      marks.add(new LeafQuery.Mark(pattern(it.getPattern()), position, it.getContinuous()));
    }
    return Optional.of(
        new LeafQuery(
            message.getPatternsDigest(),
            marks,
            message.hasRetention()
                ? Optional.of(LogCodec.age(message.getRetention()))
                : Optional.empty()));
  }

  static void encode(LeafScope scope, HistoryPageDetails.Builder message) {
    message.setPatternsDigest(scope.digest());
    scope
        .changed()
        .ifPresent(it -> message.setChanged(PatternList.newBuilder().addAllPatterns(it)));
    scope
        .doubt()
        .ifPresent(it ->
            message.setDoubt(
                HubDoubt.newBuilder().setLossId(it.lossId()).setAge(it.age().toMillis())));
  }

  static Optional<LeafScope> decode(HistoryPageDetails message) throws MalformedMessageException {
    if (!message.hasPatternsDigest()) {
      return Optional.empty();
    }
    List<String> patterns = new ArrayList<>();
    for (String it :
        LogCodec.limited(
            "patterns", message.getChanged().getPatternsList(), TopicPatterns.MAX_PATTERNS)) {
      patterns.add(pattern(it));
    }
    var doubt =
        new LeafScope.Doubt(
            message.getDoubt().getLossId(), LogCodec.age(message.getDoubt().getAge()));
    return Optional.of(
        new LeafScope(
            message.getPatternsDigest(),
            Optional.of(List.copyOf(patterns)).filter(_ -> message.hasChanged()),
            Optional.of(doubt).filter(_ -> message.hasDoubt())));
  }

  private static String pattern(String text) throws MalformedMessageException {
    try {
      TopicPatterns.requirePattern(text);
      return text;
    } catch (IllegalArgumentException _) {
      throw new MalformedMessageException(
          "pattern: '" + TopicPatterns.shown(text) + "' (expected: a topic or a pattern)");
    }
  }
}
