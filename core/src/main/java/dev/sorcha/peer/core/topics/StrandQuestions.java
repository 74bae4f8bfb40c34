package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Passes the questions of the neighbours' {@link Inquiries} to this node's topics, and their
 * answers back.
 *
 * <p>Invariant: the topics work on at most one question of each member, whatever it sends and
 * however often it links again.
 */
public final class StrandQuestions {

  /** A question is refused after this time, so that a rebuild of the index delays no neighbour. */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final class Question {
    final Frame.History.AskStrands frame;
    final Instant arrivedAt;
    boolean isTaken;
    boolean wantsResponse = true;

    Question(Frame.History.AskStrands frame, Instant arrivedAt) {
      this.frame = frame;
      this.arrivedAt = arrivedAt;
    }

    void respond(PeerId to, List<Long> passed, Effects out) {
      if (wantsResponse) {
        wantsResponse = false;
        out.send(to, new Frame.History.StrandsPassed(frame.question(), passed));
      }
    }
  }

  private final Predicate<PeerId> isMember;
  private final BiPredicate<PeerId, String> mayReceive;
  private final LinkedHashMap<PeerId, Question> questions = new LinkedHashMap<>();
  private Optional<ReplyTo<Report.StrandQuestion>> taker = Optional.empty();

  /**
   * @param mayReceive whether a member may receive a topic. It learns nothing about the others
   */
  public StrandQuestions(Predicate<PeerId> isMember, BiPredicate<PeerId, String> mayReceive) {
    this.isMember = isMember;
    this.mayReceive = mayReceive;
  }

  public void onAsk(PeerId from, Frame.History.AskStrands frame, Instant now, Effects out) {
    Question question = new Question(frame, now);
    if (!isMember.test(from) || questions.containsKey(from)) {
      question.respond(from, List.of(), out);
    } else {
      questions.put(from, question);
      handOver(out);
    }
  }

  /** The topics are ready for the next question. */
  public void onAwaited(ReplyTo<Report.StrandQuestion> replyTo, Effects out) {
    taker = Optional.of(replyTo);
    handOver(out);
  }

  private void handOver(Effects out) {
    questions.forEach((peer, question) -> {
      if (taker.isPresent() && !question.isTaken) {
        question.isTaken = true;
        out.tell(taker.get(), new Report.StrandQuestion(peer, question.frame.marks()));
        taker = Optional.empty();
      }
    });
  }

  public void onAnswered(PeerId peer, List<Long> passed, Effects out) {
    Question question = questions.remove(peer);
    if (question != null) {
      List<StrandMark> marks = question.frame.marks();
      question.respond(
          peer,
          IntStream.range(0, passed.size())
              .mapToLong(i -> mayReceive.test(peer, marks.get(i).topic()) ? passed.get(i) : 0)
              .boxed()
              .toList(),
          out);
    }
  }

  /** After a restart, the peer would take the response for that to another question. */
  public void onPeerDown(PeerId peer) {
    Optional.ofNullable(questions.get(peer)).ifPresent(it -> it.wantsResponse = false);
  }

  public void onTick(Instant now, Effects out) {
    questions.forEach((peer, question) -> {
      if (question.arrivedAt.plus(TIMEOUT).isBefore(now)) {
        question.respond(peer, List.of(), out);
      }
    });
  }
}
