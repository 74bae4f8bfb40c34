package dev.sorcha.peer.net.address;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A router on loopback with UPnP: SSDP for the search, SOAP for calls. */
final class UpnpRouter implements AutoCloseable {

  static final String OUTSIDE = "44.7.7.7";

  private static final String TYPE = "urn:schemas-upnp-org:service:WANIPConnection:1";

  private final DatagramSocket search;
  private final HttpServer http;
  private final Thread thread;
  private final Map<Integer, Entry> table = new LinkedHashMap<>();
  private final List<String> calls = new ArrayList<>();
  private String location;
  private String preamble = "<?xml version=\"1.0\"?>";
  private int refusesLeases;
  private int longestLease = 604_800;

  /** The destination of an external port. */
  record Entry(String host, int port, int lease) {}

  UpnpRouter() throws IOException {
    InetAddress local = InetAddress.getLoopbackAddress();
    this.http = HttpServer.create(new InetSocketAddress(local, 0), 10);
    this.location = "http://127.0.0.1:" + http.getAddress().getPort() + "/root.xml";
    this.search = new DatagramSocket(new InetSocketAddress(local, 0));
    http.createContext("/root.xml", exchange -> says(exchange, 200, description()));
    http.createContext("/ctl", this::called);
    http.start();
    this.thread = Thread.ofVirtual().start(this::answerSearches);
  }

  int searchPort() {
    return search.getLocalPort();
  }

  /** Accepts only permanent leases, and answers others with this error. */
  synchronized void refuseLeases(int error) {
    refusesLeases = error;
  }

  /** Grants at most this many seconds. */
  synchronized void limitLeases(int seconds) {
    longestLease = seconds;
  }

  /** Answers searches with this URL. */
  synchronized void setLocation(String url) {
    location = url;
  }

  /** Begins the description with this text. */
  synchronized void setPreamble(String text) {
    preamble = text;
  }

  synchronized void forward(int outside, String host, int port) {
    table.put(outside, new Entry(host, port, 0));
  }

  synchronized Map<Integer, Entry> table() {
    return Map.copyOf(table);
  }

  /** The names of all called actions, each with its port. */
  synchronized List<String> calls() {
    return List.copyOf(calls);
  }

  private void answerSearches() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[2_048], 2_048);
        search.receive(packet);
        byte[] answer =
            ("HTTP/1.1 200 OK\r\nST: x\r\nLocation: " + location() + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        search.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (SocketException closed) {
      return;
    } catch (IOException broken) {
      throw new IllegalStateException(broken);
    }
  }

  private synchronized String location() {
    return location;
  }

  private synchronized String description() {
    return preamble
        + "<root xmlns=\"urn:schemas-upnp-org:device-1-0\"><device><serviceList><service>"
        + "<serviceType>urn:schemas-upnp-org:service:Layer3Forwarding:1</serviceType>"
        + "<controlURL>/other</controlURL></service><service><serviceType>"
        + TYPE
        + "</serviceType><controlURL>/ctl</controlURL></service></serviceList></device></root>";
  }

  private void called(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String action = exchange.getRequestHeaders().getFirst("SOAPAction");
    // Some routers refuse an unquoted name.
    String answer =
        action.startsWith("\"" + TYPE + "#") && action.endsWith("\"")
            ? answer(action.substring(TYPE.length() + 2, action.length() - 1), body)
            : error(401, "Invalid Action");
    says(
        exchange,
        answer.contains("errorCode") ? 500 : 200,
        "<s:Envelope><s:Body>" + answer + "</s:Body></s:Envelope>");
  }

  private synchronized String answer(String action, String body) {
    int port = number(body, "NewExternalPort");
    calls.add(port == 0 ? action : action + " " + port);
    Entry entry = table.get(port);
    return switch (action) {
      case "GetExternalIPAddress" -> told("NewExternalIPAddress", OUTSIDE);
      case "AddPortMapping" -> add(port, body);
      case "GetSpecificPortMappingEntry" ->
          entry == null
              ? error(714, "NoSuchEntryInArray")
              : told("NewInternalPort", String.valueOf(entry.port()))
                  + told("NewInternalClient", entry.host())
                  + told("NewLeaseDuration", String.valueOf(entry.lease()));
      case "DeletePortMapping" -> {
        table.remove(port);
        yield "<u:DeletePortMappingResponse/>";
      }
      default -> error(401, "Invalid Action");
    };
  }

  private String add(int port, String body) {
    int lease = number(body, "NewLeaseDuration");
    Entry entry = table.get(port);
    if (lease > 0 && refusesLeases > 0) {
      return error(refusesLeases, "OnlyPermanentLeasesSupported");
    }
    if (entry != null) {
      // Strict routers refuse even the host that has the port.
      return error(718, "ConflictInMappingEntry");
    }
    String host = body.replaceAll("(?s).*<NewInternalClient>(.*?)<.*", "$1");
    table.put(
        port, new Entry(host, number(body, "NewInternalPort"), Math.min(lease, longestLease)));
    return "<u:AddPortMappingResponse/>";
  }

  private static String told(String name, String value) {
    return "<" + name + ">" + value + "</" + name + ">";
  }

  private static String error(int code, String words) {
    return "<s:Fault><detail><UPnPError><errorCode>"
        + code
        + "</errorCode><errorDescription>"
        + words
        + "</errorDescription></UPnPError></detail></s:Fault>";
  }

  private static int number(String body, String name) {
    Matcher found = Pattern.compile("<" + name + ">(\\d+)<").matcher(body);
    return found.find() ? Integer.parseInt(found.group(1)) : 0;
  }

  private static void says(HttpExchange exchange, int status, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    search.close();
    http.stop(0);
    try {
      thread.join();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
