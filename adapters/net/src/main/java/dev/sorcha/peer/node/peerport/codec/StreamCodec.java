package dev.sorcha.peer.node.peerport.codec;

import dev.sorcha.peer.core.boundary.Frame.History;
import dev.sorcha.peer.core.model.StreamMark;
import dev.sorcha.peer.wire.link.AskStreams;
import dev.sorcha.peer.wire.link.StreamEpoch;
import dev.sorcha.peer.wire.link.StreamsPassed;
import java.util.ArrayList;
import java.util.List;

/** Converts the question about streams of messages, and its answer. */
final class StreamCodec {

  private StreamCodec() {}

  static AskStreams encode(History.AskStreams frame) {
    AskStreams.Builder message = AskStreams.newBuilder().setQuestion(frame.question());
    for (StreamMark mark : frame.marks()) {
      message.addEpochs(
          StreamEpoch.newBuilder()
              .setOrigin(LogCodec.bytes(mark.origin()))
              .setTopic(mark.topic())
              .setEpoch(mark.epoch())
              .setClockSetbacks(mark.clockSetbacks())
              .setTime(mark.time())
              .setNeeded(mark.needed()));
    }
    return message.build();
  }

  static StreamsPassed encode(History.StreamsPassed frame) {
    return StreamsPassed.newBuilder()
        .setQuestion(frame.question())
        .addAllPassed(frame.passed())
        .build();
  }

  static History decode(AskStreams message) throws MalformedMessageException {
    FieldRange.atMost("epochs", message.getEpochsCount(), StreamMark.MAX_PER_QUESTION);
    List<StreamMark> marks = new ArrayList<>();
    for (StreamEpoch it : message.getEpochsList()) {
      FieldRange.atMost("bytes of a topic", it.getTopicBytes().size(), StreamMark.MAX_TOPIC_BYTES);
      marks.add(
          new StreamMark(
              LogCodec.peer(it.getOrigin()),
              it.getTopic(),
              it.getEpoch(),
              it.getClockSetbacks(),
              it.getTime(),
              it.getNeeded()));
    }
    return new History.AskStreams(message.getQuestion(), marks);
  }

  static History decode(StreamsPassed message) throws MalformedMessageException {
    FieldRange.atMost("passed", message.getPassedCount(), StreamMark.MAX_PER_QUESTION);
    List<Long> passed = new ArrayList<>();
    for (long number : message.getPassedList()) {
      passed.add(HistoryCodec.sequence("passed", number));
    }
    return new History.StreamsPassed(message.getQuestion(), passed);
  }
}
