package dev.sorcha.peer.app.cli;

import com.sun.net.httpserver.HttpExchange;
import dev.sorcha.peer.api.model.PeerJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The peer table of a {@link FakeNode}, in pages of two in the order of IDs. */
final class FakePeers {

  private static final String ROOT = "/api/v1/peers";
  private static final int PAGE = 2;

  /** The answer to a ban, whatever its time and reason are. */
  static final String BAN =
      "{\"schema\":\"ban/v1\",\"ban\":{\"id\":\"%s\",\"address\":\"10.0.0.3:5001\",\"reason\":\"floods\","
          + "\"since\":1000,\"until\":null,\"byOperator\":true}}";

  private final List<Row> rows = new ArrayList<>();
  private final List<String> removed = new ArrayList<>();
  private final List<String> banned = new ArrayList<>();
  private boolean allLinked;

  private record Row(String id, String state, String json) {}

  /** Adds a peer; members not given are unknown. */
  synchronized String add(String idDigits, String state, String members) {
    String id = idDigits + "0".repeat(64 - idDigits.length());
    String status = PeerJson.status(state, members.replaceFirst(".*\"presence\":\"(\\w+).*", "$1"));
    String json =
        "{\"id\":\"%s\",\"address\":\"10.0.0.%d:5001\",\"state\":\"%s\",\"status\":\"%s\"%s}"
            .formatted(id, rows.size() + 1, state, status, members.isEmpty() ? "" : "," + members);
    rows.add(new Row(id, state, json));
    return id;
  }

  /** Makes further refreshes find no peer to check and no bootstrap node to dial. */
  synchronized void linkAll() {
    allLinked = true;
  }

  synchronized List<String> removed() {
    return List.copyOf(removed);
  }

  /** Returns the banned peers with the requests. */
  synchronized List<String> banned() {
    return List.copyOf(banned);
  }

  synchronized void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (path.endsWith("/ban")) {
      String id = path.substring(ROOT.length() + 1, path.length() - "/ban".length());
      banned.add(
          id + " " + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      FakeNode.json(exchange, 200, BAN.formatted(id));
      return;
    }
    switch (exchange.getRequestMethod()) {
      case "GET" -> FakeNode.json(exchange, 200, page(exchange.getRequestURI().getQuery()));
      case "POST" ->
          FakeNode.json(
              exchange,
              202,
              "{\"schema\":\"peers-refresh/v1\",\"checks\":%d,\"bootstrapDials\":%d}"
                  .formatted(allLinked ? 0 : rows.size(), allLinked ? 0 : 2));
      case "DELETE" -> remove(exchange, path.substring(ROOT.length() + 1));
      default -> FakeNode.problem(exchange, 405, "METHOD_NOT_ALLOWED");
    }
  }

  private String page(String query) {
    String state = parameter(query, "state");
    String after = parameter(query, "after");
    List<Row> rest =
        rows.stream()
            .filter(row -> !isAbsent(row))
            .filter(row -> state.isEmpty() || row.state().equals(state))
            .filter(row -> row.id().compareTo(after) > 0)
            .sorted((a, b) -> a.id().compareTo(b.id()))
            .toList();
    List<Row> page = rest.subList(0, Math.min(PAGE, rest.size()));
    String next = rest.size() > PAGE ? "\"" + page.getLast().id() + "\"" : "null";
    return "{\"schema\":\"peers/v1\",\"total\":9,\"failureThreshold\":3,\"peers\":[%s],\"absent\":[%s],\"next\":%s}"
        .formatted(json(page), json(rows.stream().filter(FakePeers::isAbsent).toList()), next);
  }

  private static boolean isAbsent(Row row) {
    return row.state().equals("gone") || row.state().equals("left");
  }

  private static String json(List<Row> rows) {
    return String.join(",", rows.stream().map(Row::json).toList());
  }

  private static String parameter(String query, String name) {
    return List.of(query.split("&")).stream()
        .filter(part -> part.startsWith(name + "="))
        .map(part -> part.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }

  private void remove(HttpExchange exchange, String id) throws IOException {
    Optional<Row> known = rows.stream().filter(row -> row.id().equals(id)).findFirst();
    if (known.isEmpty()) {
      FakeNode.problem(exchange, 404, "NO_SUCH_PEER");
      return;
    }
    rows.remove(known.get());
    removed.add(id);
    FakeNode.json(exchange, 200, "{\"schema\":\"peer-removal/v1\",\"id\":\"" + id + "\"}");
  }
}
