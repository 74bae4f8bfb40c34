import { once } from "node:events";
import { createServer } from "node:http";

/**
 * Starts an API whose answers a test chooses, and closes it after the test.
 *
 * @param answer gets the request's name such as `GET /api/v1/status`, the response, and the sent bytes
 */
export async function fakeNode(test, answer) {
  const requests = [];
  const server = createServer(async (request, response) => {
    const parts = [];
    for await (const part of request) parts.push(part);
    const name = `${request.method} ${request.url}`;
    requests.push(name);
    response.setHeader("Sorcha-Version", "0.6.0");
    answer(name, response, Buffer.concat(parts));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  test.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return { api: `http://127.0.0.1:${server.address().port}`, token: "token", requests };
}

export function say(response, status, body) {
  response.writeHead(status).end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
}

export function refuse(response, status, code, headers = {}) {
  response.writeHead(status, headers).end(JSON.stringify({ status, code, detail: "no" }));
}

/** The node's binary form of a delivery; without bytes for a deleted one. */
export function row(sequence, bytes) {
  const head = Buffer.alloc(44);
  head.writeBigInt64BE(BigInt(sequence));
  head.fill(sequence, 8, 40);
  head.writeInt32BE(bytes === null ? -1 : bytes.length, 40);
  return Buffer.concat([head, Buffer.from(bytes ?? "")]);
}
