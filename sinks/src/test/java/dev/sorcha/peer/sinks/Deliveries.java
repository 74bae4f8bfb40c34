package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes deliveries for tests of a sink without a node. */
final class Deliveries {

  private Deliveries() {}

  /** Returns "order NUMBER", whose hash is its number. */
  static Delivery order(long number, long sequence, Optional<Gap> gap)
      throws ReflectiveOperationException {
    Constructor<Delivery> constructor =
        Delivery.class.getDeclaredConstructor(
            long.class, String.class, byte[].class, Optional.class);
    constructor.setAccessible(true);
    byte[] bytes = ("order " + number).getBytes(UTF_8);
    return constructor.newInstance(
        sequence, "%012x".formatted(number) + "0".repeat(52), bytes, gap);
  }

  /** Returns "order 1" to "order COUNT", whose sequences are their numbers. */
  static List<Item> orders(int count) throws ReflectiveOperationException {
    List<Item> orders = new ArrayList<>();
    for (long number = 1; number <= count; number++) {
      orders.add(new Item(order(number, number, Optional.empty()), Optional.empty()));
    }
    return orders;
  }

  /** Returns the first order as the item that follows a gap. */
  static Item after(Gap gap) throws ReflectiveOperationException {
    return new Item(order(1, 1, Optional.empty()), Optional.of(gap));
  }
}
