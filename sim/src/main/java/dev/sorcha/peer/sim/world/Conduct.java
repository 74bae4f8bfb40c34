package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.util.List;

/**
 * Checks that an honest node breaks no rule, whatever peers claim. It must not dial forbidden
 * addresses, pass on a peer with a wrong address, or blame or limit a peer that keeps the rules.
 */
public final class Conduct {

  private final Network network;
  private final Trace trace;
  private Lists lists = (from, peers) -> {};

  /** Receives every peer list that an honest node sends. */
  public interface Lists {

    /** A node sends a list. */
    void onList(SimNode from, List<PeerInfo> peers);
  }

  Conduct(Network network, Trace trace) {
    this.network = network;
    this.trace = trace;
  }

  /** Sets the receiver of all lists. */
  public void listen(Lists toLists) {
    lists = toLists;
  }

  /** Checks an effect of an honest node. */
  public void check(SimNode node, Effect effect) {
    switch (effect) {
      case Effect.Dial dial -> checkAddress(node, dial.address(), "dials");
      case Effect.Call(var peer, var at, var transport, var request) ->
          checkAddress(node, at, "calls");
      case Effect.Send(var link, var dialect, Frame.Peers(var peers, var total), _) ->
          checkList(node, peers);
      case Effect.Respond(
              var reply,
              Response.Peers(var list, var peers, var total, var unidentified, _)) ->
          checkList(node, peers);
      case Effect.Publish(NodeEvent.Offended fault) -> checkBlame(node, fault.peer(), fault);
      case Effect.Publish(NodeEvent.LimitReached met) -> checkBlame(node, met.peer(), met);
      default -> {}
    }
  }

  private void checkAddress(SimNode node, PeerAddress to, String does) {
    ForbiddenAddresses.broken(node.host(), to)
        .ifPresent(why -> {
          throw trace.failure("node " + node.index() + " " + does + " " + to + ": " + why);
        });
    if (to.equals(node.address()) && node.knowsAddress()) {
      throw trace.failure("node " + node.index() + " " + does + " itself: " + to);
    }
  }

  /** Without violations there are no bans. */
  private void checkBlame(SimNode node, PeerId blamed, NodeEvent event) {
    network
        .nodeOf(blamed)
        .filter(SimNode::keepsRules)
        .ifPresent(peer -> {
          throw trace.failure(
              "node " + node.index() + " blames node " + peer.index() + ": " + event);
        });
  }

  private void checkList(SimNode node, List<PeerInfo> peers) {
    if (peers.size() > Frame.MAX_PEERS) {
      throw trace.failure("node " + node.index() + " hands out " + peers.size() + " peers");
    }
    for (PeerInfo peer : peers) {
      if (!network.isAt(peer)) {
        throw trace.failure("node " + node.index() + " passes on a peer that is not: " + peer);
      }
    }
    lists.onList(node, peers);
  }
}
