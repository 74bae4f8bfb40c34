package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cases that a real node cannot show quickly. {@code PeerContract} has the others. */
@Timeout(120)
final class ValuesTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private static String table(String etag) {
    return "{\"etag\":\"" + etag + "\",\"complete\":true,\"values\":{\"tea\":\"" + etag + "\"}}";
  }

  @Test
  void watchOutlastsAnUnknownTableAnOutageAndATimeoutButNotARefusal() throws IOException {
    AtomicInteger step = new AtomicInteger();
    List<String> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Throwable> end = new CompletableFuture<>();
    try (FakeNode node =
            new FakeNode((exchange, request) -> {
              switch (step.getAndIncrement()) {
                case 0, 4 -> FakeNode.refuse(exchange, 404, "TABLE_UNKNOWN");
                case 1 -> FakeNode.say(exchange, 200, table("a"));
                case 2 -> exchange.sendResponseHeaders(304, -1);
                case 3 -> FakeNode.refuse(exchange, 503, "SHUTTING_DOWN");
                case 5 -> FakeNode.say(exchange, 200, table("b"));
                default -> FakeNode.refuse(exchange, 409, "VALUES_OFF");
              }
            });
        PeerClient client = node.client().build()) {
      Consumer watch =
          client
              .values("prices", "office")
              .watch(table -> seen.add(table.text("tea").orElseThrow()), end::complete);

      assertThat(end).succeedsWithin(LONG).isInstanceOf(PeerException.ValuesOff.class);
      assertThatThrownBy(watch::await).isInstanceOf(PeerException.ValuesOff.class);
      assertThat(seen).containsExactly("a", "b");
      assertThat(node.requests)
          .map(it -> it.replace("GET /api/v1/values/prices?origin=office&after=", ""))
          .map(it -> it.replace("&confirmedAt=0&changes=true", "+"))
          .containsExactly("none", "none", "a+", "a+", "a+", "none", "b+");
    }
  }

  @Test
  void watchPassesWholeTablesAfterChangesAndConfirmations() throws IOException {
    var script =
        List.of(
                "{'etag':'a','values':{'milk':'1','salt':'2','tea':'3'}}",
                "{'etag':'b','base':'other','deleted':['tea'],'values':{}}",
                "{'etag':'b','base':'a','deleted':['salt','absent'],'values':{'jam':'4','milk':'5'}}",
                "{'etag':'b','base':'b','deleted':[],'values':{},'confirmedAt':7}",
                "{'etag':'c','values':{'rice':'6'}}")
            .iterator();
    List<String> seen = new CopyOnWriteArrayList<>();
    try (FakeNode node =
            new FakeNode((exchange, request) -> {
              if (script.hasNext()) {
                FakeNode.say(exchange, 200, script.next().replace('\'', '"'));
              } else {
                FakeNode.refuse(exchange, 409, "VALUES_OFF");
              }
            });
        PeerClient client = node.client().build()) {
      Consumer watch =
          client
              .values("prices")
              .watch(
                  table -> {
                    seen.add(table.texts() + " at " + table.confirmedAt().toEpochMilli());
                    table.values().values().forEach(bytes -> bytes[0] = 'x');
                  },
                  error -> {});

      assertThatThrownBy(watch::await).isInstanceOf(PeerException.ValuesOff.class);
      assertThat(seen)
          .containsExactly(
              "{milk=1, salt=2, tea=3} at 0",
              "{jam=4, milk=5, tea=3} at 0",
              "{jam=4, milk=5, tea=3} at 7",
              "{rice=6} at 0");
    }
  }

  @Test
  void exceptionOfTheHandlerEndsTheWatch() throws IOException {
    try (FakeNode node =
            new FakeNode((exchange, request) -> FakeNode.say(exchange, 200, table("a")));
        PeerClient client = node.client().build()) {
      Consumer watch =
          client
              .values("prices")
              .watch(
                  table -> {
                    throw new NumberFormatException(table.etag());
                  },
                  error -> {});

      assertThatThrownBy(watch::await).isInstanceOf(NumberFormatException.class);
      assertThat(node.requests).hasSize(1);
    }
  }

  @Test
  void missingRouteIsAnErrorAndNotAnUnknownTable() throws IOException {
    try (FakeNode node =
            new FakeNode((exchange, request) -> FakeNode.refuse(exchange, 404, "NO_SUCH_PATH"));
        PeerClient client = node.client().build()) {
      Values prices = client.values("prices");

      assertThat(prices.get())
          .failsWithin(LONG)
          .withThrowableThat()
          .withMessageContaining("NO_SUCH_PATH");
      assertThat(prices.replace(Map.of()))
          .failsWithin(LONG)
          .withThrowableThat()
          .withMessageContaining("NO_SUCH_PATH");
    }
  }

  @Test
  void pageOfAProxyIsAnErrorAndNotAnEmptyTable() throws IOException {
    try (FakeNode node =
            new FakeNode((exchange, request) -> FakeNode.say(exchange, 200, "<p>Sign in</p>"));
        PeerClient client = node.client().patience(Duration.ZERO).build()) {
      assertThat(client.values("prices").get())
          .failsWithin(LONG)
          .withThrowableThat()
          .withMessageContaining("does not match");
    }
  }

  @Test
  void mistakesAreRefusedWithoutARequest() throws IOException {
    try (FakeNode node = new FakeNode((exchange, request) -> {});
        PeerClient client = node.client().build()) {
      Values prices = client.values("prices");

      assertThatThrownBy(() -> client.values("all.*")).hasMessageStartingWith("topic:");
      assertThatThrownBy(() -> client.values("prices", "")).hasMessageStartingWith("origin:");
      assertThatThrownBy(() -> client.values("prices", "office").update(Map.of("a", "b")))
          .isInstanceOf(IllegalStateException.class);
      for (String key : List.of("", "a\nb", "ä".repeat(513), "\ud800")) {
        assertThatThrownBy(() -> prices.get(key)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> prices.replace(Map.of(key, "1")))
            .isInstanceOf(IllegalArgumentException.class);
      }
      assertThat(node.requests).isEmpty();
    }
  }
}
