package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.topics.LeafComparisons;
import dev.sorcha.peer.core.topics.WitnessServer;
import dev.sorcha.peer.core.topics.WitnessSurvey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Connects both sides of a restored member's survey to the comparisons with leaves and the logs.
 */
final class Witnessing {
  private final PeerId self;
  private final Links links;
  private final Members members;
  private final LogReader reader;
  private final LeafComparisons comparisons;
  final WitnessSurvey survey = new WitnessSurvey();
  final WitnessServer server = new WitnessServer();

  Witnessing(
      PeerId self, Links links, Members members, LogReader reader, LeafComparisons comparisons) {
    this.self = self;
    this.links = links;
    this.members = members;
    this.reader = reader;
    this.comparisons = comparisons;
  }

  void onAsked(Input.WitnessesAsked asked, Instant now, Effects out) {
    List<PeerId> linked =
        links.reachable().stream()
            .filter(it -> members.isPresent(it) && !members.isLeaf(it))
            .filter(links.streams()::answersStreams)
            .toList();
    survey.onAsked(asked, linked, leavesAmong(asked.members(), self, asked.topic()), now, out);
  }

  void onAsk(PeerId from, Frame.History.AskWitnesses ask, Effects out) {
    boolean mayPublish =
        !members.isLeaf(from)
            || members.rightsOf(from).orElse(LeafRights.NONE).mayPublish(ask.topic());
    if (!members.isPresent(from) || !mayPublish) {
      return;
    }
    List<Witness> witnesses = new ArrayList<>(leavesAmong(ask.members(), from, ask.topic()));
    ask.members().stream()
        .filter(reader::hasRead)
        .forEach(member -> witnesses.add(new Witness(member, List.of())));
    witnesses.add(new Witness(self, List.of()));
    server.onAsk(from, ask, witnesses, out);
  }

  private List<Witness> leavesAmong(List<PeerId> keys, PeerId asker, String topic) {
    return originOf(asker).stream()
        .flatMap(origin -> keys.stream().map(key -> comparisons.witness(key, origin, topic)))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<PeerId> originOf(PeerId key) {
    return members.memberOf(key).map(Roster.Member::id);
  }

  void onPeerDown(PeerId peer) {
    survey.onPeerDown(peer);
    originOf(peer).ifPresent(comparisons::forgetWitnessesOf);
  }
}
