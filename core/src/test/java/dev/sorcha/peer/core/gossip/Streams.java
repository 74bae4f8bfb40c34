package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.only;

import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.util.List;

/** Gives every peer a stream whose number is the peer's. */
final class Streams {

  private Streams() {}

  static Effects effects() {
    return new Effects(peer -> new Router.Route.Stream(linkOf(peer), Dialect.OURS));
  }

  static LinkId linkOf(PeerId peer) {
    return new LinkId(Integer.parseInt(peer.hex().substring(56), 16));
  }

  static List<Frame> framesTo(PeerId peer, List<Effect> written) {
    return only(Effect.Send.class, written).stream()
        .filter(send -> send.link().equals(linkOf(peer)))
        .map(Effect.Send::frame)
        .toList();
  }

  static Frame.Announce announce(boolean own, Transaction... transactions) {
    return new Frame.Announce(List.of(transactions).stream().map(Samples::has).toList(), own);
  }
}
