package dev.sorcha.peer.api.http;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** The routes of the local listeners, for tests in other packages. */
public final class ApiNames {

  private ApiNames() {}

  /** Returns the method and path of each route, including those of telemetry and the dashboard. */
  public static List<String> routes() throws IOException {
    return Route.all().stream().map(ApiNames::name).toList();
  }

  /** Returns the route that serves a request. A fixed path wins over one with a parameter. */
  public static String routeOf(String method, String path) throws IOException {
    return Route.all().stream()
        .filter(route -> route.method().equals(method) && route.serves(path))
        .min(Comparator.comparing(route -> !route.path().equals(path)))
        .map(ApiNames::name)
        .orElseThrow(() -> new AssertionError("no route serves " + method + " " + path));
  }

  private static String name(Route route) {
    return route.method() + " " + route.path();
  }
}
