package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reports a failed dial to the core. If a name led to an unexpected key, the report also says
 * whether that name stands for several machines.
 */
public final class FailedDial {

  private FailedDial() {}

  /**
   * Returns a handler of failures that goes on with the remaining routes, and reports when none is
   * left.
   *
   * @param redial starts a dial that gives its failure to the consumer
   */
  public static Consumer<Input.DialFailed> afterOtherRoutes(
      Connector.Dial carriers,
      BooleanSupplier isStopping,
      BiConsumer<Connector.Dial, Consumer<Input.DialFailed>> redial,
      Consumer<Input.DialFailed> report) {
    return failed -> {
      Optional<Connector.Dial> others = carriers.remaining();
      if (others.isEmpty() || cameFromPeer(failed) || isStopping.getAsBoolean()) {
        report.accept(failed);
      } else {
        // A connection says more about the peer than a route that made none.
        redial.accept(
            others.get(), next -> report.accept(next.stage() == DialStage.CONNECT ? failed : next));
      }
    };
  }

  /** Whether the peer itself declined, so that another route would get the same response. */
  private static boolean cameFromPeer(Input.DialFailed failed) {
    Failure.Kind kind = failed.failure().kind();
    return kind == Failure.Kind.EXCLUDED || kind == Failure.Kind.BUSY;
  }

  public static void report(CoreInbox inbox, Input.DialFailed failed) {
    report(inbox, failed, Machines::areSeveral);
  }

  /**
   * Reports a failed dial.
   *
   * @param areSeveral whether a host name stands for several machines; may block
   */
  static void report(CoreInbox inbox, Input.DialFailed failed, Predicate<String> areSeveral) {
    String host = failed.address().host();
    if (failed.failure().kind() != Failure.Kind.IDENTITY || Hosts.isIpLiteral(host)) {
      inbox.put(failed);
      return;
    }
    Thread.ofVirtual()
        .name("look-up " + host)
        .start(() ->
            inbox.put(
                new Input.DialFailed(
                    failed.address(),
                    failed.transport(),
                    failed.stage(),
                    failed.presented(),
                    failed.failure(),
                    areSeveral.test(host))));
  }
}
