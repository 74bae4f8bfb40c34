package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.boundary.Exclusion;
import java.util.Optional;

/** Decision whether a peer may take part in this node's network. */
public sealed interface Admission {

  /**
   * The peer is accepted.
   *
   * @param member what its certificate says, if an authority signed it
   */
  record Admitted(Optional<Member> member) implements Admission {}

  /**
   * The peer is refused.
   *
   * @param detail the cause with its values and a remedy, in one line for people at both ends
   */
  record Refused(Exclusion why, String detail) implements Admission {}
}
