package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks the linked members how far this node's own stream goes at them, and at the members to which
 * only they have a link.
 *
 * <p>Invariant: one survey runs at a time, and each gets one reply.
 */
public final class WitnessSurvey {

  /** A member of 0.5.0 never answers. Silence is no evidence, so it only ends the survey. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private record Open(Input.WitnessesAsked asked, Instant dueAt) {}

  private final LinkedHashSet<PeerId> awaited = new LinkedHashSet<>();
  private final List<Witness> found = new ArrayList<>();
  private Optional<Open> open = Optional.empty();
  private long number;

  /**
   * @param linked the linked members that are no leaves
   * @param ownLeaves the leaves that this node has compared itself
   */
  public void onAsked(
      Input.WitnessesAsked asked,
      List<PeerId> linked,
      List<Witness> ownLeaves,
      Instant now,
      Effects out) {
    end(out);
    open = Optional.of(new Open(asked, now.plus(TIMEOUT)));
    number++;
    found.addAll(ownLeaves);
    var others = new LinkedHashSet<>(asked.members());
    linked.forEach(others::remove);
    ownLeaves.forEach(it -> others.remove(it.key()));
    var question =
        new Frame.History.AskWitnesses(
            number, asked.topic(), others.stream().limit(Comparison.MAX_ORIGINS).toList());
    for (PeerId member : linked) {
      if (!others.isEmpty() || asked.members().contains(member)) {
        awaited.add(member);
        out.send(member, question);
      }
    }
    onTick(now, out);
  }

  public void onAnswer(PeerId from, Frame.History.Witnesses answer, Instant now, Effects out) {
    if (answer.number() == number && awaited.remove(from)) {
      for (Witness member : answer.members()) {
        var ends = Stream.concat(answer.ends().stream(), member.ends().stream());
        found.add(new Witness(member.key(), ends.toList()));
      }
      onTick(now, out);
    }
  }

  public void onPeerDown(PeerId peer) {
    awaited.remove(peer);
  }

  public void onTick(Instant now, Effects out) {
    if (awaited.isEmpty() || open.filter(it -> it.dueAt().isBefore(now)).isPresent()) {
      end(out);
    }
  }

  private void end(Effects out) {
    open.ifPresent(it -> out.tell(it.asked().replyTo(), new Report.Witnessed(found)));
    open = Optional.empty();
    awaited.clear();
    found.clear();
  }
}
