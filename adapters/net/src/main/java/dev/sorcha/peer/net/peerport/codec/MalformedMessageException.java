package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A message that this program refuses. Most such messages are no protocol violation, because
 * another version or another client may send them: a longer list, a larger value, a mistyped path.
 * Caught where the message was read; never leaves this package.
 */
public final class MalformedMessageException extends Exception {

  private static final long serialVersionUID = 1L;

  /** Details may quote what the peer sent. */
  private static final int MAX_DETAIL = 300;

  /** Null if another version may send the message. */
  private final @Nullable Offence offence;

  private MalformedMessageException(String message, @Nullable Offence offence) {
    // Without a stack trace, because peers decide how often this is thrown.
    super(
        message.length() <= MAX_DETAIL ? message : message.substring(0, MAX_DETAIL) + "...",
        null,
        false,
        false);
    this.offence = offence;
  }

  /** A message that no honest program sends. */
  public MalformedMessageException(Offence offence, String message) {
    this(message, offence);
  }

  public MalformedMessageException(String message) {
    this(message, null);
  }

  public Optional<Offence> offence() {
    return Optional.ofNullable(offence);
  }

  /** Reports a violation to the core. */
  public void report(PeerId from, CoreInbox inbox) {
    offence().ifPresent(provable -> inbox.put(new Input.Offended(from, provable, detail())));
  }

  /** The text for the peer and the log. */
  public String detail() {
    return String.valueOf(getMessage());
  }
}
