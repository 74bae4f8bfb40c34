package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.boundary.Frame.History;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.wire.link.AskStrands;
import dev.sorcha.peer.wire.link.StrandEpoch;
import dev.sorcha.peer.wire.link.StrandsPassed;
import java.util.ArrayList;
import java.util.List;

/** Converts the question about strands of messages, and its answer. */
final class StrandCodec {

  private StrandCodec() {}

  static AskStrands encode(History.AskStrands frame) {
    AskStrands.Builder message = AskStrands.newBuilder().setQuestion(frame.question());
    for (StrandMark mark : frame.marks()) {
      message.addEpochs(
          StrandEpoch.newBuilder()
              .setOrigin(LogCodec.bytes(mark.origin()))
              .setTopic(mark.topic())
              .setEpoch(mark.epoch())
              .setClockSetbacks(mark.clockSetbacks())
              .setTime(mark.time())
              .setNeeded(mark.needed()));
    }
    return message.build();
  }

  static StrandsPassed encode(History.StrandsPassed frame) {
    return StrandsPassed.newBuilder()
        .setQuestion(frame.question())
        .addAllPassed(frame.passed())
        .build();
  }

  static History decode(AskStrands message) throws MalformedMessageException {
    FieldRange.atMost("epochs", message.getEpochsCount(), StrandMark.MAX_PER_QUESTION);
    List<StrandMark> marks = new ArrayList<>();
    for (StrandEpoch it : message.getEpochsList()) {
      FieldRange.atMost("bytes of a topic", it.getTopicBytes().size(), StrandMark.MAX_TOPIC_BYTES);
      marks.add(
          new StrandMark(
              LogCodec.peer(it.getOrigin()),
              it.getTopic(),
              it.getEpoch(),
              it.getClockSetbacks(),
              it.getTime(),
              it.getNeeded()));
    }
    return new History.AskStrands(message.getQuestion(), marks);
  }

  static History decode(StrandsPassed message) throws MalformedMessageException {
    FieldRange.atMost("passed", message.getPassedCount(), StrandMark.MAX_PER_QUESTION);
    List<Long> passed = new ArrayList<>();
    for (long number : message.getPassedList()) {
      passed.add(HistoryCodec.sequence("passed", number));
    }
    return new History.StrandsPassed(message.getQuestion(), passed);
  }
}
