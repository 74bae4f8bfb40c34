package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.topics.LeafComparisons;
import dev.sorcha.peer.core.topics.WitnessServer;
import dev.sorcha.peer.core.topics.WitnessSurvey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Connects both sides of a restored member's survey to the comparisons with leaves and the logs.
 *
 * <p>Invariant: this node runs at most one survey for itself, and one for each linked member.
 */
final class Witnessing {

  /** A leaf or a metered node has no more links, and so may not reach the hub of every leaf. */
  private static final int FEW_LINKS = 2;

  private final PeerId self;
  private final Links links;
  private final Members members;
  private final LogReader reader;
  private final LeafComparisons comparisons;
  private final LinkedHashMap<PeerId, WitnessSurvey> surveys = new LinkedHashMap<>();
  final WitnessServer server = new WitnessServer();
  private long questions;

  Witnessing(
      PeerId self, Links links, Members members, LogReader reader, LeafComparisons comparisons) {
    this.self = self;
    this.links = links;
    this.members = members;
    this.reader = reader;
    this.comparisons = comparisons;
  }

  void onAsked(Input.WitnessesAsked asked, Instant now, Effects out) {
    List<PeerId> linked = linkedMembers();
    List<Witness> known = leavesAmong(asked.members(), self, asked.topic());
    List<PeerId> others = beyond(asked.members(), known, linked);
    var survey =
        new WitnessSurvey(
            new Frame.History.AskWitnesses(
                ++questions, asked.topic(), others, linked.size() <= FEW_LINKS, Optional.empty()),
            known,
            (found, next) -> next.tell(asked.replyTo(), new Report.Witnessed(found)),
            now);
    linked.stream()
        .filter(it -> !others.isEmpty() || asked.members().contains(it))
        .forEach(it -> survey.ask(it, out));
    begin(self, survey, now, out);
  }

  void onAsk(PeerId from, Frame.History.AskWitnesses ask, Instant now, Effects out) {
    boolean mayPublish =
        !members.isLeaf(from)
            || members.rightsOf(from).orElse(LeafRights.NONE).mayPublish(ask.topic());
    if (!members.isPresent(from) || !mayPublish) {
      return;
    }
    PeerId origin = ask.origin().orElse(from);
    List<Witness> known = new ArrayList<>(List.of(new Witness(self, List.of())));
    known.addAll(leavesAmong(ask.members(), origin, ask.topic()));
    ask.members().stream()
        .filter(reader::hasRead)
        .forEach(member -> known.add(new Witness(member, List.of())));
    var request = new Effect.FindEnds(from, origin, ask.topic());
    List<PeerId> others = beyond(ask.members(), known, List.of());
    if (!ask.forward() || ask.origin().isPresent() || others.isEmpty()) {
      server.answer(request, ask.number(), known, out);
      return;
    }
    var survey =
        new WitnessSurvey(
            new Frame.History.AskWitnesses(
                ++questions, ask.topic(), others, false, Optional.of(from)),
            known,
            (found, next) -> server.answer(request, ask.number(), found, next),
            now);
    linkedMembers().stream().filter(it -> !it.equals(from)).forEach(it -> survey.ask(it, out));
    begin(from, survey, now, out);
  }

  private void begin(PeerId origin, WitnessSurvey survey, Instant now, Effects out) {
    Optional.ofNullable(surveys.put(origin, survey)).ifPresent(earlier -> earlier.end(out));
    onTick(now, out);
  }

  private List<PeerId> linkedMembers() {
    return links.reachable().stream()
        .filter(it -> members.isPresent(it) && links.streams().speaksOurs(it))
        .toList();
  }

  /** The members that one question names. */
  private static List<PeerId> beyond(List<PeerId> wanted, List<Witness> known, List<PeerId> asked) {
    var others = new LinkedHashSet<>(wanted);
    known.forEach(it -> others.remove(it.key()));
    asked.forEach(others::remove);
    return others.stream().limit(Comparison.MAX_ORIGINS).toList();
  }

  private List<Witness> leavesAmong(List<PeerId> keys, PeerId origin, String topic) {
    return members.memberOf(origin).stream()
        .flatMap(member -> keys.stream().map(key -> comparisons.witness(key, member.id(), topic)))
        .flatMap(Optional::stream)
        .toList();
  }

  void onAnswer(PeerId from, Frame.History.Witnesses answer, Instant now, Effects out) {
    surveys.values().forEach(survey -> survey.onAnswer(from, answer));
    onTick(now, out);
  }

  void onPeerDown(PeerId peer) {
    surveys.remove(peer);
    surveys.values().forEach(survey -> survey.onPeerDown(peer));
  }

  void onTick(Instant now, Effects out) {
    for (var each = surveys.values().iterator(); each.hasNext(); ) {
      WitnessSurvey survey = each.next();
      if (survey.isOver(now)) {
        each.remove();
        survey.end(out);
      }
    }
  }
}
