package dev.sorcha.peer.net.peerport.unary;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The end of an answer, which may come before or after its listener. */
public final class Handover {

  private @Nullable Consumer<Boolean> listener;
  private @Nullable Boolean result;

  /** Sets the listener, which is called once with whether the whole answer was written. */
  public synchronized void then(Consumer<Boolean> over) {
    if (result == null) {
      listener = over;
    } else {
      over.accept(result);
    }
  }

  /**
   * Marks the end; later calls change nothing.
   *
   * @param written whether the whole answer was written
   */
  public synchronized void end(boolean written) {
    if (result == null) {
      result = written;
      if (listener != null) {
        listener.accept(written);
      }
    }
  }
}
