package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.FailurePolicy;
import dev.sorcha.peer.client.Invalid;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.client.TopicSubscriber;
import dev.sorcha.peer.client.TryLater;
import dev.sorcha.peer.client.ValueTable;
import dev.sorcha.peer.client.Values;
import dev.sorcha.peer.client.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Carries out the commands of a {@link Driver} with the Java library. */
final class JavaDriver {

  private @Nullable PeerClient client;

  private CompletableFuture<Boolean> fixed = new CompletableFuture<>();

  private JavaDriver() {}

  static void main() throws IOException {
    JavaDriver driver = new JavaDriver();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode command = JsonMapper.shared().readTree(line);
      switch (command.required("command").asString()) {
        case "connect" -> driver.connect(Path.of(command.required("dataFolder").asString()));
        case "publish" -> driver.publish(command.required("messages"), command.path("wait"));
        case "subscribe" -> driver.subscribe(command);
        case "fix" -> driver.fixed.complete(true);
        case "replace" -> driver.replace(command);
        case "update" -> driver.update(command);
        case "watch" -> driver.watch(command);
        case "validate" -> driver.validate();
        case "submit" -> driver.submit(command.required("transactions"));
        default -> throw new IllegalArgumentException("unknown command: " + line);
      }
      write(Map.of("event", "done"));
    }
  }

  private static void write(Map<String, ?> event) {
    System.out.println(JsonMapper.shared().writeValueAsString(event));
  }

  private void connect(Path dataFolder) throws IOException {
    if (client != null) {
      client.close();
    }
    fixed = new CompletableFuture<>();
    client = PeerClient.builder().dataFolder(dataFolder).patience(Duration.ofMinutes(5)).build();
  }

  private Topic topic(JsonNode name) {
    return Objects.requireNonNull(client).topic(name.asString());
  }

  private void publish(JsonNode messages, JsonNode wait) {
    Wait copies =
        wait.isMissingNode()
            ? Wait.none()
            : Wait.copies(wait.required("copies").asInt())
                .strict()
                .atMost(Duration.ofSeconds(wait.required("seconds").asInt()));
    Map<Integer, CompletableFuture<PublishReceipt>> receipts = new HashMap<>();
    for (JsonNode each : messages) {
      OutgoingMessage message = OutgoingMessage.of(each.required("data").binaryValue());
      if (each.has("key")) {
        message = message.withKey(each.required("key").asString());
      }
      if (each.has("expiresAt")) {
        message = message.withExpiry(Instant.ofEpochMilli(each.required("expiresAt").asLong()));
      }
      receipts.put(
          each.required("id").asInt(),
          topic(each.required("topic")).withWait(copies).publish(message).toCompletableFuture());
    }
    for (JsonNode each : messages) {
      int id = each.required("id").asInt();
      var _ =
          Objects.requireNonNull(receipts.get(id))
              .whenComplete((receipt, failure) -> {
                if (each.has("waitsFor")) {
                  Objects.requireNonNull(receipts.get(each.required("waitsFor").asInt())).join();
                }
                if (failure instanceof PeerException refusal) {
                  write(
                      Map.of(
                          "event",
                          "failure",
                          "id",
                          id,
                          "code",
                          refusal.code(),
                          "notSent",
                          refusal.isNotSent()));
                } else {
                  write(
                      Map.of(
                          "event",
                          "receipt",
                          "id",
                          id,
                          "envelope",
                          receipt.envelope(),
                          "number",
                          receipt.number()));
                }
              });
    }
  }

  private void subscribe(JsonNode command) {
    Topic topic = topic(command.required("topics"));
    if (command.has("origins")) {
      topic =
          topic.fromOrigins(
              command
                  .required("origins")
                  .valueStream()
                  .map(JsonNode::asString)
                  .toArray(String[]::new));
    }
    TopicSubscriber subscriber = topic.subscriber(command.required("subscriber").asString());
    (command.path("countExcess").asBoolean(false) ? subscriber.countExcessRejections() : subscriber)
        .startAfter(0)
        .onFailure(
            command.has("patient")
                ? FailurePolicy.retryForever().backoff(Duration.ofSeconds(2), Duration.ofSeconds(2))
                : FailurePolicy.rejectAfter(1))
        .onGap(gap -> write(Map.of("event", "gap", "cause", gap.cause())))
        .consume(this::handle);
  }

  private Values ownTable(JsonNode command) {
    return Objects.requireNonNull(client).values(command.required("topic").asString());
  }

  private void replace(JsonNode command) {
    Map<String, byte[]> values = new HashMap<>();
    command.required("values").forEachEntry((key, value) -> values.put(key, value.binaryValue()));
    ownTable(command).replaceBytes(values).toCompletableFuture().join();
  }

  private void update(JsonNode command) {
    Map<String, byte @Nullable []> changes = new HashMap<>();
    command
        .required("values")
        .forEachEntry(
            (key, value) -> changes.put(key, value.isNull() ? null : value.binaryValue()));
    ownTable(command).updateBytes(changes).toCompletableFuture().join();
  }

  private void watch(JsonNode command) {
    Objects.requireNonNull(client)
        .values(command.required("topic").asString(), command.required("origin").asString())
        .watch(JavaDriver::report);
  }

  private void validate() {
    AtomicInteger postponed = new AtomicInteger();
    Objects.requireNonNull(client)
        .validate(transaction -> {
          String word = new String(transaction.bytes(), UTF_8).split(" ", 2)[0];
          String source = transaction.source().name().toLowerCase(Locale.ROOT);
          int size = transaction.bytes().length;
          write(Map.of("event", "checked", "word", word, "source", source, "size", size));
          if (word.equals("forged")) {
            throw new Invalid("bad \"signature\" é");
          } else if (word.equals("garbage")) {
            throw new StackOverflowError("unusable");
          } else if (word.equals("early") && postponed.getAndIncrement() < 4) {
            throw new TryLater();
          }
          return true;
        });
  }

  private void submit(JsonNode transactions) {
    for (int i = 0; i < transactions.size(); i++) {
      int id = i;
      var _ =
          Objects.requireNonNull(client)
              .submit(transactions.get(id).binaryValue())
              .whenComplete((receipt, failure) ->
                  write(
                      failure instanceof PeerException.InvalidTransaction invalid
                          ? Map.of("event", "failure", "id", id, "reason", invalid.reason())
                          : Map.of("event", "receipt", "id", id, "hash", receipt.hash())));
    }
  }

  private static void report(ValueTable table) {
    write(
        Map.of(
            "event",
            "table",
            "topic",
            table.topic(),
            "complete",
            table.complete(),
            "values",
            table.values()));
  }

  private void handle(Message message) throws IOException {
    if (message.text().equals("hang")) {
      fixed.join();
    }
    if (message.text().startsWith("bad") && !fixed.isDone()) {
      throw new IOException("unusable");
    }
    write(
        Map.of(
            "event",
            "message",
            "id",
            message.id(),
            "topic",
            message.topic(),
            "data",
            message.bytes(),
            "origin",
            message.origin().name(),
            "envelope",
            message.envelope(),
            "number",
            message.number()));
  }
}
