package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.auth.Right;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An HTTP route of the program.
 *
 * @param method in upper case
 * @param path with its parameters, such as {@code /api/v1/peers/{id}}
 */
record Route(String method, String path) {

  /** Returns the routes of both listeners. */
  static List<Route> all() {
    return Stream.concat(
            Operations.ALL.stream().map(it -> new Route(it.method(), it.path())),
            Stream.concat(Operations.PAGES.keySet().stream(), TelemetryApi.ROUTES.keySet().stream())
                .sorted()
                .map(path -> new Route("GET", path)))
        .toList();
  }

  /** Returns the right that this route needs; empty if it needs no token. */
  Optional<Right> right() {
    return Operations.ALL.stream()
        .filter(it -> equals(new Route(it.method(), it.path())))
        .map(Operation::right)
        .findFirst();
  }

  /** Whether a request for this path gets here. */
  boolean serves(String requested) {
    return requested.matches(path.replaceAll("\\{\\w+}", "[^/]+").replaceAll("<\\w+>", ".+"));
  }
}
