package dev.sorcha.peer.core.topics;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StrandQuestionsTest {
  private static final PeerId MEMBER = peer(1);
  private static final List<StrandMark> MARKS =
      List.of(new StrandMark(peer(9), "orders", 1, 0, 0, 5));

  private final StrandQuestions questions =
      new StrandQuestions(MEMBER::equals, (_, topic) -> topic.equals("orders"));
  private final Effects out =
      new Effects(_ -> new Router.Route.Stream(new LinkId(1), Dialect.OURS));

  @Test
  void memberGetsTheAnswerOfTheTopics() {
    ask(MEMBER, 1);
    questions.onAnswered(MEMBER, List.of(7L), out);

    assertThat(handedOver()).containsExactly(new Report.StrandQuestion(MEMBER, MARKS));
    assertThat(sent()).containsExactly(new Frame.History.StrandsPassed(1, List.of(7L)));
  }

  @Test
  void memberLearnsNothingAboutATopicThatItMayNotReceive() {
    List<StrandMark> marks =
        List.of(new StrandMark(peer(9), "sales", 1, 0, 0, 5), MARKS.getFirst());
    questions.onAsk(MEMBER, new Frame.History.AskStrands(1, marks), START, out);
    questions.onAnswered(MEMBER, List.of(8L, 7L), out);

    assertThat(sent()).containsExactly(new Frame.History.StrandsPassed(1, List.of(0L, 7L)));
  }

  @Test
  void outsiderIsRefused() {
    ask(peer(2), 1);

    assertThat(handedOver()).isEmpty();
    assertThat(sent()).containsExactly(refusal(1));
  }

  @Test
  void newLinkGetsNeitherASecondQuestionNorTheOldAnswer() {
    ask(MEMBER, 1);
    questions.onPeerDown(MEMBER);
    ask(MEMBER, 2);
    questions.onAnswered(MEMBER, List.of(7L), out);

    assertThat(handedOver()).hasSize(1);
    assertThat(sent()).containsExactly(refusal(2));
  }

  @Test
  void questionThatTheTopicsLeaveOpenIsRefusedOnce() {
    ask(MEMBER, 1);
    questions.onTick(START.plus(StrandQuestions.TIMEOUT).plusSeconds(1), out);
    questions.onAnswered(MEMBER, List.of(7L), out);

    assertThat(sent()).containsExactly(refusal(1));
  }

  private void ask(PeerId from, long number) {
    questions.onAsk(from, new Frame.History.AskStrands(number, MARKS), START, out);
    questions.onAwaited(new ReplyTo<>(number), out);
  }

  private static Frame refusal(long number) {
    return new Frame.History.StrandsPassed(number, List.of());
  }

  private List<Report> handedOver() {
    return only(Effect.Tell.class, out.written()).stream().map(Effect.Tell::report).toList();
  }

  private List<Frame> sent() {
    return only(Effect.Send.class, out.written()).stream().map(Effect.Send::frame).toList();
  }
}
