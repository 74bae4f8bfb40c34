package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A process that calls one library for {@link LibraryScenariosIT}, and asserts nothing. It reads a
 * JSON command from each line of its input, and writes a JSON event on each line of its output. The
 * event {@code done} ends each command. Payloads are in Base64.
 *
 * <ul>
 *   <li>{@code connect} closes the previous consumers and client, and makes a client for {@code
 *       dataFolder} that retries for five minutes.
 *   <li>{@code publish} publishes {@link Outgoing messages} without waiting for their receipts, and
 *       with the strict {@code wait} if there is one. The callback of each writes {@code receipt}
 *       with id, envelope and number, or {@code failure} with id, code and notSent.
 *   <li>{@code subscribe} starts a consumer of {@code topics} after position 0, with the optional
 *       {@code origins} and {@code countExcess}. It rejects a payload that begins with "bad" as
 *       "unusable". For others it writes {@code message} with id, topic, data, origin, envelope and
 *       number. Its listener writes {@code gap} with the cause.
 *   <li>With {@code patient}, that consumer instead retries every one or two seconds, and it hangs
 *       on "hang". Python uses asyncio if there is also {@code async}. After {@code fix}, and until
 *       the next {@code connect}, the handler takes every payload.
 *   <li>{@code replace} and {@code update} write {@code values} to the own table of {@code topic}.
 *   <li>{@code watch} follows the table of {@code topic} and {@code origin}, and writes {@code
 *       table} with topic, complete and values.
 *   <li>{@code validate} starts a validator that writes {@code checked} with the first word, source
 *       and size of each transaction. It rejects "forged", fails on "garbage", and postpones
 *       "early" four times.
 *   <li>{@code submit} submits {@code transactions} at once. Each writes {@code receipt} with its
 *       index as id, or {@code failure} with id and the validator's reason.
 * </ul>
 */
final class Driver implements AutoCloseable {

  /**
   * A message to publish.
   *
   * @param waitsFor the ID of a later message, for whose receipt this one's callback first blocks
   * @param expiresAt its deadline in Unix milliseconds
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @SuppressWarnings("ArrayRecordComponent") // Nobody changes or compares it.
  record Outgoing(
      int id,
      String topic,
      byte[] data,
      @Nullable String key,
      @Nullable Integer waitsFor,
      @Nullable Long expiresAt) {

    Outgoing(int id, String topic, byte[] data, @Nullable String key, @Nullable Integer waitsFor) {
      this(id, topic, data, key, waitsFor, null);
    }
  }

  private final String name;
  private final Path log;
  private final Process process;
  private final Queue<JsonNode> events = new ConcurrentLinkedQueue<>();

  Driver(Library library, Path parent) throws Exception {
    name = library.name().toLowerCase(Locale.ROOT);
    log = parent.resolve(name + ".log");
    List<String> command = library.prepare(Files.createDirectory(parent.resolve(name)));
    process = Command.of(command).errorsTo(Redirect.to(log.toFile())).start();
    Thread.ofPlatform()
        .daemon()
        .start(() ->
            process.inputReader().lines().map(JsonMapper.shared()::readTree).forEach(events::add));
  }

  /** Returns a name for a topic or subscriber that no other library uses. */
  String own(String suffix) {
    return name + "." + suffix;
  }

  /** Starts again with a new client, and forgets all events. */
  void connect(RunningNode node) throws IOException {
    send("connect", Map.of("dataFolder", node.dataDir().toString()));
    events.clear();
  }

  void publish(List<Outgoing> messages, Map<String, ?> options) throws IOException {
    send("publish", options, Map.of("messages", messages));
  }

  void subscribe(String topics, String subscriber, Map<String, ?> options) throws IOException {
    send("subscribe", options, Map.of("topics", topics, "subscriber", own(subscriber)));
  }

  void fix() throws IOException {
    send("fix", Map.of());
  }

  void replace(String topic, Map<String, byte[]> values) throws IOException {
    send("replace", Map.of("topic", topic, "values", values));
  }

  void update(String topic, Map<String, byte @Nullable []> changes) throws IOException {
    send("update", Map.of("topic", topic, "values", changes));
  }

  void watch(String topic, String origin) throws IOException {
    send("watch", Map.of("topic", topic, "origin", origin));
  }

  void validate() throws IOException {
    send("validate", Map.of());
  }

  void submit(List<byte[]> transactions) throws IOException {
    send("submit", Map.of("transactions", transactions));
  }

  /** Waits until a watch has reported a complete table with exactly these values. */
  void awaitTable(String topic, Map<String, byte[]> values) throws IOException {
    JsonMapper json = JsonMapper.shared();
    Map<String, ?> table =
        Map.of("event", "table", "topic", topic, "complete", true, "values", values);
    JsonNode expected = json.readTree(json.writeValueAsString(table));
    awaitThat(expected.toString(), () -> events.contains(expected));
  }

  private void send(String command, Map<String, ?> members) throws IOException {
    send(command, members, Map.of());
  }

  private void send(String command, Map<String, ?> options, Map<String, ?> members)
      throws IOException {
    Map<String, Object> json = new HashMap<>(options);
    json.putAll(members);
    json.put("command", command);
    int before = events("done").size();
    Writer input = process.outputWriter();
    input.write(JsonMapper.shared().writeValueAsString(json) + "\n");
    input.flush();
    awaitThat("the end of " + command, () -> events("done").size() > before);
  }

  List<JsonNode> events(String kind) {
    return events.stream().filter(it -> it.required("event").asString().equals(kind)).toList();
  }

  /** Returns the receipts and failures so far, by the IDs of their messages. */
  Map<Integer, JsonNode> outcomes() {
    Map<Integer, JsonNode> outcomes = new HashMap<>();
    for (String kind : List.of("receipt", "failure")) {
      events(kind).forEach(each -> outcomes.put(each.required("id").asInt(), each));
    }
    return outcomes;
  }

  Map<Integer, JsonNode> awaitOutcomes(int count) throws IOException {
    awaitThat(count + " receipts or failures", () -> outcomes().size() >= count);
    return outcomes();
  }

  /** Waits for this many different messages, and returns the first delivery of each. */
  List<JsonNode> awaitMessages(int count) throws IOException {
    awaitThat(count + " messages", () -> firstDeliveries().size() >= count);
    return firstDeliveries();
  }

  private List<JsonNode> firstDeliveries() {
    Map<String, JsonNode> first = new LinkedHashMap<>();
    events("message").forEach(each -> first.putIfAbsent(each.required("id").asString(), each));
    return List.copyOf(first.values());
  }

  void awaitThat(String what, Callable<Boolean> condition) throws IOException {
    await(name + ": " + what)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Program.TIMEOUT)
        .until(() -> !process.isAlive() || condition.call());
    assertThat(process.isAlive())
        .as("the driver of %s runs; its log:%n%s", name, Files.readString(log))
        .isTrue();
  }

  @Override
  public String toString() {
    return name;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
