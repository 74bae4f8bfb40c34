package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.Message;
import io.cloudevents.CloudEvent;
import io.cloudevents.SpecVersion;
import io.cloudevents.http.HttpMessageFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** The webhook sink and receivers that are not well-behaved. */
@Timeout(60)
final class WebhookSinkTest {

  private static void post(Duration timeout, HttpHandler receiver) throws Exception {
    post(Deliveries.orders(2), timeout, receiver);
  }

  private static void post(List<Item> orders, Duration timeout, HttpHandler receiver)
      throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", receiver);
    server.start();
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/?key=secret");
    try (Sink sink = new WebhookSink(url, Map.of(), Optional.empty(), timeout)) {
      sink.write(orders, Written.NONE);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void gapIsAHeaderOfTheNextTransactionOnly() throws Exception {
    List<String> gaps = new CopyOnWriteArrayList<>();

    post(
        List.of(Deliveries.after(new Gap(0, 0, "absent")), Deliveries.orders(2).getLast()),
        WebhookSink.TIMEOUT,
        exchange -> {
          gaps.add(String.valueOf(exchange.getRequestHeaders().getFirst(Sink.GAP)));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });

    assertThat(gaps).containsExactly("{\"after\":0,\"through\":0,\"cause\":\"absent\"}", "null");
  }

  @Test
  void cloudEventsSdkParsesAMessageWhoseHeadersReplaceNothing() throws Exception {
    Map<String, String> headers =
        Map.of(
            "order-id", " 5 € + 100% \"Köln\" \\ 😀 ",
            "orderid", "",
            "content-type", "application/cloudevents+json",
            "ce-id", "other",
            "webhook-id", "other");
    Delivery late =
        Deliveries.message(
            7, Message.Order.LATE, headers, List.of(new Message.Missing("e0", 2, 3)));
    List<Headers> requests = new CopyOnWriteArrayList<>();
    List<byte[]> bodies = new CopyOnWriteArrayList<>();

    post(
        List.of(new Item(late, Optional.empty())),
        WebhookSink.TIMEOUT,
        exchange -> {
          requests.add(exchange.getRequestHeaders());
          bodies.add(exchange.getRequestBody().readAllBytes());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });

    CloudEvent event =
        HttpMessageFactory.createReaderFromMultimap(requests.getFirst(), bodies.getFirst())
            .toEvent();
    assertThat(event.getSpecVersion()).isEqualTo(SpecVersion.V1);
    assertThat(event.getId()).isEqualTo(late.hash());
    assertThat(event.getSource()).hasToString("urn:sorcha:origin:" + "ab".repeat(32));
    assertThat(event.getType()).isEqualTo("dev.sorcha.peer.message");
    assertThat(event.getSubject()).isEqualTo("stock.eu");
    assertThat(event.getTime()).isEqualTo("2026-01-02T03:04:05.006Z");
    assertThat(event.getDataContentType()).isEqualTo("application/octet-stream");
    assertThat(event.getExtensionNames()).allMatch(name -> name.matches("[a-z0-9]{1,20}"));
    assertThat(extension(event, "sorchaoriginname")).isEqualTo("Köln");
    assertThat(extension(event, "sorchastanding")).isEqualTo("member");
    assertThat(extension(event, "sorchakeystatus")).isEqualTo("unknown");
    assertThat(extension(event, "sorchaepoch")).isEqualTo("00000000000000e1");
    assertThat(extension(event, "sorchanumber")).isEqualTo("7");
    assertThat(extension(event, "sorchaorder")).isEqualTo("late");
    assertThat(extension(event, "sorchamissing"))
        .isEqualTo("[{\"epoch\":\"e0\",\"first\":2,\"last\":3}]");
    assertThat(JsonMapper.shared().readValue(extension(event, "sorchaheaders"), Object.class))
        .isEqualTo(headers);
    assertThat(requests.getFirst().get("webhook-id")).containsExactly(late.hash());
    assertThat(bodies.getFirst()).isEmpty();
  }

  /** The SDK leaves the percent-decoding to its caller. */
  private static String extension(CloudEvent event, String name) {
    String value = String.valueOf(event.getExtension(name));
    assertThat(value).matches("[!#-~]+");
    return URLDecoder.decode(value, UTF_8);
  }

  @Test
  void receiverThatDropsTheBodyOfAnUpgradeRequestGetsAllBytes() throws Exception {
    List<String> bodies = new CopyOnWriteArrayList<>();

    post(
        WebhookSink.TIMEOUT,
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          bodies.add(exchange.getRequestHeaders().containsKey("Upgrade") ? "" : body);
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });

    assertThat(bodies).containsExactly("order 1", "order 2");
  }

  @ParameterizedTest
  @CsvSource({
    "400, REFUSED",
    "413, REFUSED",
    "422, REFUSED",
    "410, GONE",
    "302, OUTAGE",
    "401, OUTAGE",
    "404, OUTAGE",
    "429, OUTAGE",
    "431, OUTAGE",
    "500, OUTAGE",
    "503, OUTAGE"
  })
  void statusDecidesWhatAFailureMeans(int status, DestinationException.Kind kind) {
    HttpHandler failing =
        exchange -> {
          exchange.getResponseHeaders().add("Retry-After", "20");
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        };

    DestinationException failure =
        catchThrowableOfType(DestinationException.class, () -> post(WebhookSink.TIMEOUT, failing));

    assertThat(failure.kind()).isEqualTo(kind);
    assertThat(failure.retryAfter()).hasSeconds(20);
    assertThat(failure).hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "413, 1025, UNFIT",
    "413, 1024, REFUSED",
    "431, 1025, UNFIT",
    "431, 1, REFUSED",
    "400, 1025, REFUSED"
  })
  void onlyALargeItemIsBlamedForItsSize(int status, int bytes, DestinationException.Kind kind) {
    Delivery delivery =
        status == 431
            ? Deliveries.message(1, Message.Order.NEXT, Map.of("a", "x".repeat(bytes)), List.of())
            : Delivery.of(1, new byte[bytes]);
    HttpHandler failing =
        exchange -> {
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        };

    DestinationException failure =
        catchThrowableOfType(
            DestinationException.class,
            () -> post(Deliveries.items(delivery), WebhookSink.TIMEOUT, failing));

    assertThat(failure.kind()).isEqualTo(kind);
  }

  @Test
  void responseWithoutAnEndFailsTheWrite() {
    HttpHandler stalling =
        exchange -> {
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().write('o');
          exchange.getResponseBody().flush();
        };

    assertThatIOException()
        .isThrownBy(() -> post(Duration.ofSeconds(1), stalling))
        .withMessageContaining("no complete response")
        .withMessageNotContaining("secret");
  }

  @Test
  void formatsHaveTheKeyAndTheMarksOfAMessage() {
    var message =
        new Message(
            1,
            "",
            "stock",
            new Message.Origin("", "", ""),
            "",
            1,
            Message.Order.LATE,
            Instant.EPOCH,
            Instant.EPOCH,
            "",
            "",
            Map.of(),
            new byte[0],
            List.of(),
            Optional.empty(),
            true,
            "sale-1",
            2,
            true,
            Message.KeyStatus.RETIRED,
            Optional.empty(),
            false);

    assertThat(MessageFormat.cloudEventHeaders(message))
        .containsEntry("ce-sorchaidempotencykey", "sale-1")
        .containsEntry("ce-sorcharequestindex", "2")
        .containsEntry("ce-sorchakeystatus", "retired")
        .containsKeys("ce-sorcharetry", "ce-sorchabeganearlier");
    assertThat(MessageFormat.brokerHeaders(message))
        .containsKeys("sorcha-idempotency-key", "sorcha-began-earlier");
    assertThat(new Item(Delivery.of(message), Optional.empty()).headers())
        .containsKey("sorcha-retry");
  }

  @Test
  void deadlineAndFlagBecomeHeadersOnlyIfTheMessageHasThem() {
    Message plain =
        Deliveries.message(7, Message.Order.NEXT, Map.of(), List.of()).message().orElseThrow();
    Instant far = Instant.ofEpochMilli(9_000_000_000_000L);

    assertThat(MessageFormat.brokerHeaders(plain).keySet()).noneMatch(it -> it.contains("expire"));
    assertThat(MessageFormat.brokerHeaders(plain.withExpiry(far, false)))
        .containsEntry("sorcha-expires-at", "9000000000000")
        .doesNotContainKey("sorcha-expired");
    assertThat(MessageFormat.brokerHeaders(plain.withExpiry(far, true)))
        .containsEntry("sorcha-expired", "true");
    assertThat(MessageFormat.cloudEventHeaders(plain.withExpiry(far, true)))
        .containsEntry("ce-sorchaexpiresat", "9000000000000")
        .containsEntry("ce-sorchaexpired", "true");
  }
}
