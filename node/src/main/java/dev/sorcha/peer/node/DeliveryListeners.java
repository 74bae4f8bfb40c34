package dev.sorcha.peer.node;

import dev.sorcha.peer.store.Delivery;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the embedding application of committed transactions. Listeners run on the store's
 * thread, so they must return quickly. An exception in one affects neither the store nor other
 * listeners.
 */
final class DeliveryListeners {

  private static final Logger log = LoggerFactory.getLogger(DeliveryListeners.class);

  private final List<Consumer<List<Delivery>>> listeners = new CopyOnWriteArrayList<>();
  private volatile @Nullable Thread notifying;

  void add(Consumer<List<Delivery>> listener) {
    listeners.add(listener);
  }

  void committed(List<Delivery> batch) {
    notifying = Thread.currentThread();
    try {
      for (Consumer<List<Delivery>> listener : listeners) {
        notifyListener(listener, batch);
      }
    } finally {
      notifying = null;
    }
  }

  /** Whether the caller is a listener during its notification. */
  boolean isNotifying() {
    return Thread.currentThread().equals(notifying);
  }

  private static void notifyListener(Consumer<List<Delivery>> listener, List<Delivery> batch) {
    try {
      listener.accept(batch);
    } catch (RuntimeException | Error bug) {
      log.error(
          "listener {} failed for deliveries {} to {}; the node continues",
          listener.getClass().getName(),
          batch.getFirst().sequence(),
          batch.getLast().sequence(),
          bug);
    }
  }
}
