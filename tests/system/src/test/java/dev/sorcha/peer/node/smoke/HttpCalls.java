package dev.sorcha.peer.node.smoke;

import dev.sorcha.peer.api.http.ApiNames;
import dev.sorcha.peer.net.peerport.rest.PeerRestPaths;
import dev.sorcha.peer.node.Outsider;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.support.ApiClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes HTTP requests, one after the other. A call is a line of the form {@code STATUS METHOD PATH
 * [BODY]}; a body of the form {@code @NAME} is the content of that file.
 */
final class HttpCalls {

  private final Path folder;
  private final Observations seen;

  HttpCalls(Path folder, Observations seen) {
    this.folder = folder;
    this.seen = seen;
  }

  List<String> required() throws Exception {
    return Stream.concat(
            ApiNames.routes().stream().map("route "::concat),
            PeerRestPaths.all().stream().map("peer-route "::concat))
        .toList();
  }

  /**
   * Calls a local listener.
   *
   * @param listener api or telemetry
   */
  void call(Program.Node node, String listener, String calls) throws Exception {
    for (String call : seen.calls(calls)) {
      String[] parts = call.split(" +", 4);
      ApiClient client =
          ApiClient.at(node.fact(listener))
              .withHeaders("Authorization", node.bearer())
              .withTimeout(Program.TIMEOUT)
              .keepAlive();
      String route = "route " + ApiNames.routeOf(parts[1], URI.create(parts[2]).getPath());
      HttpResponse<InputStream> response =
          client.send(
              client.request(parts[2]).method(parts[1], body(parts)),
              HttpResponse.BodyHandlers.ofInputStream());
      String type = response.headers().firstValue("Content-Type").orElse("");
      String content = read(response.body(), type.startsWith("text/event-stream"));
      seen.called.add(route);
      seen.expect(call, parts[0], response.statusCode(), content);
    }
  }

  /** Calls the peer port over HTTP/1.1. */
  void call(Outsider peer, String calls) throws Exception {
    for (String call : seen.calls(calls)) {
      String[] parts = call.split(" +", 4);
      HttpResponse<String> response = peer.send(peer.to(parts[2]).method(parts[1], body(parts)));
      seen.called.add("peer-route " + parts[2].replaceFirst("(\\p{XDigit}{64}|\\?.*)$", ""));
      seen.expect(call, parts[0], response.statusCode(), response.body());
    }
  }

  private BodyPublisher body(String[] call) throws IOException {
    if (call.length < 4) {
      return BodyPublishers.noBody();
    }
    return call[3].startsWith("@")
        ? BodyPublishers.ofFile(folder.resolve(call[3].substring(1)))
        : BodyPublishers.ofString(call[3]);
  }

  /** Returns the whole body, or the data of the first event if the stream is endless. */
  private static String read(InputStream body, boolean isEndless) throws IOException {
    try (body) {
      if (!isEndless) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
      return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))
          .lines()
          .filter(line -> line.startsWith("data: "))
          .findFirst()
          .orElseThrow(() -> new AssertionError("a stream ended without an event"))
          .substring("data: ".length());
    }
  }
}
