package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes deliveries for tests of a sink without a node. */
final class Deliveries {

  private Deliveries() {}

  /** Returns "order NUMBER", whose hash is its number. */
  static Delivery order(long number, long sequence, Optional<Gap> gap) {
    String hash = "%012x".formatted(number) + "0".repeat(52);
    Delivery delivery = Delivery.of(sequence, hash, ("order " + number).getBytes(UTF_8));
    return gap.map(delivery::withGap).orElse(delivery);
  }

  /** Returns "order 1" to "order COUNT", whose sequences are their numbers. */
  static List<Item> orders(int count) {
    List<Item> orders = new ArrayList<>();
    for (long number = 1; number <= count; number++) {
      orders.add(new Item(order(number, number, Optional.empty()), Optional.empty()));
    }
    return orders;
  }

  /** Returns a message of the member "Köln" whose ID is its number, and that has no payload. */
  static Delivery message(
      long number,
      Message.Order order,
      Map<String, String> headers,
      List<Message.Missing> missing) {
    return Delivery.of(
        new Message(
            number + 100,
            "%012x".formatted(number) + "0".repeat(52),
            "stock.eu",
            new Message.Origin("ab".repeat(32), "Köln", "member"),
            "00000000000000e1",
            number,
            order,
            Instant.parse("2026-01-02T03:04:05.006Z"),
            Instant.EPOCH,
            "till",
            "cd".repeat(32),
            headers,
            new byte[0],
            missing,
            Optional.empty(),
            false,
            "",
            0,
            false,
            Message.KeyStatus.UNKNOWN,
            Optional.empty(),
            false));
  }

  /** Returns the first order as the item that follows a gap. */
  static Item after(Gap gap) {
    return new Item(order(1, 1, Optional.empty()), Optional.of(gap));
  }

  static List<Item> items(Delivery... deliveries) {
    return Stream.of(deliveries).map(it -> new Item(it, Optional.empty())).toList();
  }
}
