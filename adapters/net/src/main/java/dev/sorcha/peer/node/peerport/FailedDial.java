package dev.sorcha.peer.node.peerport;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.node.loop.CoreInbox;
import java.util.function.Predicate;

/**
 * Reports a failed dial to the core. If a name led to an unexpected key, the report also says
 * whether that name stands for several machines.
 */
final class FailedDial {

  private FailedDial() {}

  static void report(CoreInbox inbox, Input.DialFailed failed) {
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
