package dev.sorcha.peer.sim.spread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.seeds.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class EventQueueTest {

  private record Event(long at, int number) {}

  @Test
  @Tag("random")
  void runsEventsByTimeThenInOrderOfInsertion() {
    SplittableRandom random = new SplittableRandom(Seeds.next(7));
    EventQueue queue = new EventQueue();
    List<Event> waiting = new ArrayList<>();
    long now = 0;
    for (int i = 0; i < 20_000; i++) {
      Event event = new Event(now + random.nextInt(50), i);
      queue.add(event.at(), i, -i, event);
      waiting.add(event);
      // Removes some events in between, so that slots are reused.
      if (i % 3 == 0) {
        now = queue.nextNanos();
        queue.runNext((to, from, content) -> {
          assertThat(content).isEqualTo(waiting.stream().min(byTimeAndNumber()).orElseThrow());
          assertThat(to).isEqualTo(((Event) content).number()).isEqualTo(-from);
          waiting.remove(content);
        });
      }
      if (waiting.size() > 200) {
        drain(queue, waiting);
      }
    }
    drain(queue, waiting);
    assertThat(queue.nextNanos()).isEqualTo(Long.MAX_VALUE);
  }

  private static void drain(EventQueue queue, List<Event> waiting) {
    List<Object> happened = new ArrayList<>();
    while (queue.nextNanos() < Long.MAX_VALUE) {
      queue.runNext((to, from, content) -> happened.add(content));
    }
    waiting.sort(byTimeAndNumber());
    assertThat(happened).isEqualTo(waiting);
    waiting.clear();
  }

  private static Comparator<Event> byTimeAndNumber() {
    return Comparator.comparingLong(Event::at).thenComparingInt(Event::number);
  }
}
