package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** One question to some linked members about a restored origin's strand, and their answers. */
public final class WitnessSurvey {

  /** A member of 0.5.0 never answers. Silence is no evidence, so it only ends the survey. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final Frame.History.AskWitnesses question;
  private final BiConsumer<List<Witness>, Effects> onEnded;
  private final LinkedHashSet<PeerId> awaited = new LinkedHashSet<>();
  private final List<Witness> found;
  private final Instant dueAt;

  /** The result begins with the witnesses that are known already. */
  public WitnessSurvey(
      Frame.History.AskWitnesses question,
      List<Witness> known,
      BiConsumer<List<Witness>, Effects> onEnded,
      Instant now) {
    this.question = question;
    this.found = new ArrayList<>(known);
    this.onEnded = onEnded;
    this.dueAt = now.plus(TIMEOUT.multipliedBy(question.forward() ? 2 : 1));
  }

  public void ask(PeerId member, Effects out) {
    awaited.add(member);
    out.send(member, question);
  }

  public void onAnswer(PeerId from, Frame.History.Witnesses answer) {
    if (answer.number() == question.number() && awaited.remove(from)) {
      for (Witness member : answer.members()) {
        var ends = Stream.concat(answer.ends().stream(), member.ends().stream());
        found.add(new Witness(member.key(), ends.toList()));
      }
    }
  }

  public void onPeerDown(PeerId peer) {
    awaited.remove(peer);
  }

  public boolean isOver(Instant now) {
    return awaited.isEmpty() || dueAt.isBefore(now);
  }

  /** Passes on the witnesses so far. It must be called once. */
  public void end(Effects out) {
    onEnded.accept(found, out);
  }
}
