package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.Optional;

/**
 * Dials. Each ends in a link, or in a failure for the dialling node.
 *
 * <p>A stream opens at the far end after one and a half round trips (TCP, then TLS 1.3), and at the
 * near end after two. If only the process is down, the host refuses after a round trip. If the host
 * is down or unreachable, the attempt fails after {@link #CONNECT_TIMEOUT}.
 */
final class Dials {

  /** Time-out of a connection attempt without an answer, as in the node's {@code Channels}. */
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final Network network;
  private final Agenda agenda;
  private final LinkModel wire;
  private final SimulatedStreams streams;

  Dials(Network network, Agenda agenda, LinkModel wire, SimulatedStreams streams) {
    this.network = network;
    this.agenda = agenda;
    this.wire = wire;
    this.streams = streams;
  }

  /** Dials a peer. A dial that opens no link is a ping, answered after two round trips. */
  void dial(SimNode from, Effect.Dial dial) {
    network.traffic().onDial();
    int life = from.life();
    Optional<SimNode> there = network.nodeAt(dial.address());
    if (there.isEmpty()) {
      agenda.after(
          CONNECT_TIMEOUT,
          () -> fail(from, life, dial, Failure.Kind.TIMED_OUT, "connect timed out"));
      return;
    }
    SimNode to = there.get();
    long roundTripAndHalf =
        wire.delayNanos(from, to) + wire.delayNanos(to, from) + wire.delayNanos(from, to);
    long begun = agenda.nowNanos();
    agenda.after(roundTripAndHalf, () -> accept(from, life, to, dial, begun));
  }

  private void accept(SimNode from, int life, SimNode to, Effect.Dial dial, long begunNanos) {
    Optional<PeerId> expected = dial.expected();
    if (!from.isAlive(life)) {
      return;
    }
    if (!wire.reaches(from, to) || to.open() == Participant.Open.TO_NOBODY) {
      agenda.at(
          begunNanos + CONNECT_TIMEOUT.toNanos(),
          () -> fail(from, life, dial, Failure.Kind.TIMED_OUT, "connect timed out"));
    } else if (!to.isUp()) {
      fail(from, life, dial, Failure.Kind.NOT_LISTENING, "connection refused");
    } else if (expected.isPresent() && !expected.get().equals(to.id())) {
      from.receive(
          failed(
              dial,
              DialStage.CONNECT,
              Optional.of(to.id()),
              new Failure(Failure.Kind.IDENTITY, "another key than " + expected.get())));
    } else if (!network.areValid(from, to)) {
      from.receive(
          failed(
              dial,
              DialStage.CONNECT,
              Optional.of(to.id()),
              new Failure(Failure.Kind.EXCLUDED, "a certificate has expired")));
    } else if (!dial.opensLink()) {
      agenda.after(
          wire.delayNanos(to, from),
          () -> {
            if (from.isAlive(life)) {
              succeed(from, to, new Input.DialAnswered(dial.address(), dial.transport(), to.id()));
            }
          });
    } else if (to.open() == Participant.Open.TO_CALLS) {
      agenda.after(wire.delayNanos(to, from), () -> refuse(from, life, to, dial));
    } else {
      SimLink link = streams.open(from, to);
      long upNanos = agenda.nowNanos() + wire.delayNanos(to, from);
      link.dialler.lastArrivalNanos = upNanos;
      agenda.at(upNanos, () -> connected(link, dial));
      link.acceptor.up = true;
      network.showCertificate(from, to);
      to.receive(
          new Input.LinkUp(
              link.acceptor.id,
              from.id(),
              from.host(),
              Direction.INBOUND,
              Optional.empty(),
              dial.transport()));
    }
  }

  private void connected(SimLink link, Effect.Dial dial) {
    LinkEnd end = link.dialler;
    if (link.broken || link.cut) {
      end.down = true;
      streams.breakUp(link, "connection reset");
      fail(end.node, end.life, dial, Failure.Kind.TIMED_OUT, "no answer");
    } else {
      end.up = true;
      SimNode to = link.acceptor.node;
      succeed(
          end.node,
          to,
          new Input.LinkUp(
              end.id,
              to.id(),
              to.host(),
              Direction.OUTBOUND,
              Optional.of(dial.address()),
              dial.transport()));
    }
  }

  /** Ends a dial as the peer port does: a certificate that has expired meanwhile comes last. */
  private void succeed(SimNode from, SimNode to, Input connected) {
    if (network.isValid(to)) {
      network.showCertificate(to, from);
      from.receive(connected);
    } else {
      from.receive(connected);
      network.showCertificate(to, from);
    }
  }

  private static void refuse(SimNode from, int life, SimNode to, Effect.Dial dial) {
    if (from.isAlive(life)) {
      from.receive(
          failed(
              dial,
              DialStage.TALK,
              Optional.of(to.id()),
              new Failure(Failure.Kind.UNIMPLEMENTED, "no streams")));
    }
  }

  private void fail(SimNode from, int life, Effect.Dial dial, Failure.Kind kind, String detail) {
    if (from.isAlive(life)) {
      from.receive(failed(dial, DialStage.CONNECT, Optional.empty(), new Failure(kind, detail)));
    }
  }

  private static Input failed(
      Effect.Dial dial, DialStage stage, Optional<PeerId> presented, Failure failure) {
    return new Input.DialFailed(dial.address(), dial.transport(), stage, presented, failure);
  }
}
