package dev.sorcha.peer.net.peerport.codec;

import static dev.sorcha.peer.net.peerport.codec.HistoryCodec.sequence;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Frame.History;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.wire.link.AskWitnesses;
import dev.sorcha.peer.wire.link.CompareStrands;
import dev.sorcha.peer.wire.link.StrandEnd;
import dev.sorcha.peer.wire.link.StrandRange;
import dev.sorcha.peer.wire.link.StrandsCompared;
import dev.sorcha.peer.wire.link.Witnesses;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the frames with which members compare streams. */
final class ComparisonCodec {

  private ComparisonCodec() {}

  static CompareStrands encode(History.Compare frame) {
    CompareStrands.Builder message = CompareStrands.newBuilder().setQuestion(frame.number());
    switch (frame.question()) {
      case Comparison.AskEnds(var origin, var afterTopic, var digest) -> {
        origin.map(LogCodec::bytes).ifPresent(message::setOrigin);
        message.setAfterTopic(afterTopic).setDigest(digest);
      }
      case Comparison.AskOffer(var origin, var lack, var after, var limit) -> {
        origin.map(LogCodec::bytes).ifPresent(message::setOrigin);
        message
            .setLacking(encode(lack.end()))
            .setFromStart(lack.fromStart())
            .setNotBefore(lack.notBefore())
            .setAfterPosition(after);
        limit.ifPresent(it ->
            message
                .setMaxAge(it.maxAge().toMillis())
                .setSentAt(Math.max(0, it.sentAt().toEpochMilli())));
        for (Comparison.Range range : lack.unwanted()) {
          message.addUnwanted(
              StrandRange.newBuilder()
                  .setEpoch(range.epoch())
                  .setFirst(range.first())
                  .setLast(range.last()));
        }
      }
    }
    return message.build();
  }

  static StrandsCompared encode(History.Compared frame) {
    StrandsCompared.Builder message = StrandsCompared.newBuilder().setQuestion(frame.number());
    switch (frame.answer()) {
      case Comparison.Ends(var ends, var nextAfter, var origins) ->
          message
              .addAllEnds(ends.stream().map(ComparisonCodec::encode).toList())
              .setNextTopic(nextAfter)
              .setOffersReceived(origins.isPresent())
              .addAllOrigins(origins.orElse(List.of()).stream().map(LogCodec::bytes).toList());
      case Comparison.OtherHubGone() -> message.setOtherHubGone(true);
      case Comparison.Offer(var envelopes, var nextAfter) ->
          message
              .setIsOffer(true)
              .setHashes(HistoryCodec.hashes(envelopes))
              .addAllSizes(HistoryCodec.sizes(envelopes))
              .setNextPosition(nextAfter);
    }
    return message.build();
  }

  static AskWitnesses encode(History.AskWitnesses frame) {
    return AskWitnesses.newBuilder()
        .setQuestion(frame.number())
        .setTopic(frame.topic())
        .setForward(frame.forward())
        .setOrigin(frame.origin().map(LogCodec::bytes).orElse(ByteString.EMPTY))
        .addAllMembers(frame.members().stream().map(LogCodec::bytes).toList())
        .build();
  }

  static Witnesses encode(History.Witnesses frame) {
    Witnesses.Builder message =
        Witnesses.newBuilder()
            .setQuestion(frame.number())
            .addAllEnds(frame.ends().stream().map(ComparisonCodec::encode).toList());
    for (Witness member : frame.members()) {
      var encoded = message.addMembersBuilder().setKey(LogCodec.bytes(member.key()));
      member.ends().forEach(end -> encoded.setBeyond(encode(end)));
    }
    return message.build();
  }

  private static StrandEnd encode(Comparison.End end) {
    return StrandEnd.newBuilder()
        .setTopic(end.topic())
        .setEpoch(end.epoch())
        .setNumber(end.number())
        .setClockSetbacks(end.clockSetbacks())
        .setTime(end.time())
        .build();
  }

  static History decode(CompareStrands message) throws MalformedMessageException {
    Optional<PeerId> origin = origin(message.getOrigin());
    if (!message.hasLacking()) {
      return new History.Compare(
          message.getQuestion(),
          new Comparison.AskEnds(
              origin, topicOrEmpty(message.getAfterTopic()), message.getDigest()));
    }
    FieldRange.atMost("unwanted", message.getUnwantedCount(), Comparison.MAX_RANGES);
    List<Comparison.Range> unwanted =
        message.getUnwantedList().stream()
            .map(it -> new Comparison.Range(it.getEpoch(), it.getFirst(), it.getLast()))
            .toList();
    var lack =
        new Comparison.Lack(
            decode(message.getLacking()), unwanted, message.getFromStart(), message.getNotBefore());
    Optional<Comparison.AgeLimit> limit =
        message.hasMaxAge()
            ? Optional.of(
                new Comparison.AgeLimit(
                    LogCodec.age(message.getMaxAge()),
                    Instant.ofEpochMilli(sequence("sent_at", message.getSentAt()))))
            : Optional.empty();
    return new History.Compare(
        message.getQuestion(),
        new Comparison.AskOffer(
            origin, lack, sequence("after_position", message.getAfterPosition()), limit));
  }

  static History decode(StrandsCompared message) throws MalformedMessageException {
    if (message.getOtherHubGone()) {
      return new History.Compared(message.getQuestion(), new Comparison.OtherHubGone());
    }
    if (message.getIsOffer()) {
      FieldRange.atMost("sizes", message.getSizesCount(), Comparison.MAX_OFFERED);
      return new History.Compared(
          message.getQuestion(),
          new Comparison.Offer(
              LinkCodec.entries(message.getHashes(), message.getSizesList()),
              sequence("next_position", message.getNextPosition())));
    }
    List<Comparison.End> ends = ends(message.getEndsList());
    int topics = (int) ends.stream().map(Comparison.End::topic).distinct().count();
    FieldRange.atMost("streams", topics, Comparison.MAX_STREAMS);
    return new History.Compared(
        message.getQuestion(),
        new Comparison.Ends(
            ends,
            topicOrEmpty(message.getNextTopic()),
            message.getOffersReceived()
                ? Optional.of(members("origins", message.getOriginsList()))
                : Optional.empty()));
  }

  static History decode(AskWitnesses message) throws MalformedMessageException {
    return new History.AskWitnesses(
        message.getQuestion(),
        topic(message.getTopic()),
        members("members", message.getMembersList()),
        message.getForward(),
        origin(message.getOrigin()));
  }

  static History decode(Witnesses message) throws MalformedMessageException {
    FieldRange.atMost("members", message.getMembersCount(), Comparison.MAX_ORIGINS + 1);
    List<Witness> members = new ArrayList<>();
    for (var member : message.getMembersList()) {
      members.add(
          new Witness(
              LogCodec.peer("key", member.getKey()),
              member.hasBeyond() ? List.of(decode(member.getBeyond())) : List.of()));
    }
    return new History.Witnesses(message.getQuestion(), ends(message.getEndsList()), members);
  }

  private static Optional<PeerId> origin(ByteString encoded) throws MalformedMessageException {
    return encoded.isEmpty() ? Optional.empty() : Optional.of(LogCodec.peer("origin", encoded));
  }

  private static List<Comparison.End> ends(List<StrandEnd> encoded)
      throws MalformedMessageException {
    FieldRange.atMost("ends", encoded.size(), Comparison.MAX_ENDS);
    List<Comparison.End> ends = new ArrayList<>();
    for (StrandEnd end : encoded) {
      ends.add(decode(end));
    }
    return ends;
  }

  private static List<PeerId> members(String field, List<ByteString> encoded)
      throws MalformedMessageException {
    FieldRange.atMost(field, encoded.size(), Comparison.MAX_ORIGINS);
    List<PeerId> members = new ArrayList<>();
    for (ByteString member : encoded) {
      members.add(LogCodec.peer(field, member));
    }
    return members;
  }

  private static Comparison.End decode(StrandEnd end) throws MalformedMessageException {
    return new Comparison.End(
        topic(end.getTopic()),
        end.getEpoch(),
        sequence("number", end.getNumber()),
        end.getClockSetbacks(),
        end.getTime());
  }

  private static String topicOrEmpty(String text) throws MalformedMessageException {
    return text.isEmpty() ? text : topic(text);
  }

  /** A hub passes a leaf's topics on to other members, which would blame it for an invalid one. */
  private static String topic(String text) throws MalformedMessageException {
    try {
      return TopicPatterns.requireTopic(text);
    } catch (IllegalArgumentException invalid) {
      throw new MalformedMessageException("topic: invalid (expected: the name of a topic)");
    }
  }
}
