package dev.sorcha.peer.net.address;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * An XML element of a router's answer. Name prefixes are ignored, because some routers never
 * declare them. Documents with a DOCTYPE are refused, and so are custom entities.
 */
record Xml(Element element) {

  /**
   * Reads a document, ignoring text before its first and after its last tag.
   *
   * @throws IOException if it is not well-formed
   */
  static Xml read(ByteBuffer document) throws IOException {
    byte[] bytes = new byte[document.remaining()];
    document.get(bytes);
    int from = 0;
    int to = bytes.length;
    while (from < to && bytes[from] != '<') {
      from++;
    }
    while (to > from && bytes[to - 1] != '>') {
      to--;
    }
    try {
      return new Xml(
          builder().parse(new ByteArrayInputStream(bytes, from, to - from)).getDocumentElement());
    } catch (SAXException broken) {
      throw new IOException("malformed XML: " + broken.getMessage(), broken);
    }
  }

  private static DocumentBuilder builder() {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
      factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      factory.setExpandEntityReferences(false);
      DocumentBuilder builder = factory.newDocumentBuilder();
      // The parser's default handler prints to standard error.
      builder.setErrorHandler(new DefaultHandler());
      return builder;
    } catch (ParserConfigurationException neverInAJdk) {
      throw new AssertionError(neverInAJdk);
    }
  }

  /** All descendants of this name, in document order. */
  List<Xml> all(String name) {
    List<Xml> found = new ArrayList<>();
    NodeList below = element.getElementsByTagName("*");
    for (int i = 0; i < below.getLength(); i++) {
      if (below.item(i) instanceof Element one
          && one.getTagName().substring(one.getTagName().indexOf(':') + 1).equals(name)) {
        found.add(new Xml(one));
      }
    }
    return found;
  }

  /**
   * The text of the first descendant of this name; empty if there is none, or if it has no text.
   */
  Optional<String> text(String name) {
    return all(name).stream()
        .findFirst()
        .map(it -> it.element().getTextContent().strip())
        .filter(text -> !text.isEmpty());
  }
}
