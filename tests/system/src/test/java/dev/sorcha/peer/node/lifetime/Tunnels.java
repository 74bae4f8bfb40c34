package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.CopyStates;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.core.boundary.Input;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The calls for copies between members that cannot dial each other. The cores open a tunnel for
 * each call. There is no TLS here, so the request and its response then pass directly.
 */
final class Tunnels {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private record Call(NodeRun caller, Effect.AskCopies ask) {}

  private final World world;

  /** By the number of the tunnel, which is also that of the request. */
  private final Map<Long, Call> calls = new HashMap<>();

  private long lastId;

  Tunnels(World world) {
    this.world = world;
  }

  void handle(NodeRun run, Effect.OfRelay work) {
    switch (work) {
      case Effect.AskCopies ask -> {
        long id = ++lastId;
        calls.put(id, new Call(run, ask));
        send(run, new Tunnel.Open(id, ask.member(), Tunnel.Purpose.MEMBER));
        world.simulation.after(TIMEOUT, () -> fail(id, "no response"));
      }
      case Effect.ToTunnel(Tunnel.Open open) -> send(run, new Tunnel.Accept(-open.id()));
      case Effect.ToTunnel(Tunnel.Accept(var id)) -> request(-id);
      case Effect.ToTunnel(Tunnel.Close(var id, var reason)) -> fail(-id, reason.words());
      case Effect.ToTunnel _ -> throw new AssertionError("these tunnels carry no data");
      case Effect.TellCopies(var id, var states) ->
          states.ifPresentOrElse(told -> respond(run, id, told), () -> fail(id, "refused"));
    }
  }

  private void request(long id) {
    Call call = calls.get(id);
    for (NodeRun member : world.running()) {
      if (call != null
          && member.node.id.equals(call.ask().member())
          && world.network.shakeHands(call.caller(), member)) {
        member.mailbox.put(new Input.CopiesRequested(id, call.caller().node.id, call.ask().ids()));
      }
    }
  }

  private void respond(NodeRun member, long id, CopyStates told) {
    Call call = calls.get(id);
    for (int i = 0; call != null && i < told.states().size(); i++) {
      if (told.states().get(i) == CopyStates.State.STORED) {
        world.ledger.acknowledged(member.node, call.caller().node, call.ask().ids().get(i));
      }
    }
    end(id, ask -> new Input.CopiesTold(ask.call(), ask.member(), told));
  }

  private void fail(long id, String detail) {
    end(id, ask -> new Input.CopiesNotTold(ask.call(), ask.member(), detail));
  }

  private void end(long id, Function<Effect.AskCopies, Input> outcome) {
    Call call = calls.remove(id);
    if (call != null) {
      send(call.caller(), new Tunnel.Close(id, Tunnel.Reason.DONE));
      call.caller().mailbox.put(outcome.apply(call.ask()));
    }
  }

  private static void send(NodeRun run, Tunnel frame) {
    run.mailbox.put(new Input.FromTunnel(frame));
  }
}
