package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes deliveries for tests of a sink without a node. */
final class Deliveries {

  private Deliveries() {}

  /** Returns "order 1" to "order COUNT", whose sequences and hashes are their numbers. */
  static List<Delivery> orders(int count) throws ReflectiveOperationException {
    Constructor<Delivery> constructor =
        Delivery.class.getDeclaredConstructor(long.class, String.class, byte[].class);
    constructor.setAccessible(true);
    List<Delivery> orders = new ArrayList<>();
    for (long number = 1; number <= count; number++) {
      byte[] bytes = ("order " + number).getBytes(UTF_8);
      orders.add(constructor.newInstance(number, "%064x".formatted(number), bytes));
    }
    return orders;
  }

  /** Returns the first order as the delivery that follows a gap. */
  static Delivery after(Gap gap) throws ReflectiveOperationException {
    Method after = Delivery.class.getDeclaredMethod("after", Optional.class);
    after.setAccessible(true);
    return (Delivery) after.invoke(orders(1).getFirst(), Optional.of(gap));
  }
}
