import { types } from "node:util";

/** Bytes, or text that is sent as UTF-8. */
export type Payload = Uint8Array | ArrayBufferView | ArrayBuffer | string;

/**
 * Copies a payload, so that the caller may reuse its buffer.
 *
 * @param what names the value in the error
 */
export function copyOf(what: string, payload: unknown): Uint8Array {
  if (typeof payload === "string") {
    return Buffer.from(payload);
  }
  if (ArrayBuffer.isView(payload)) {
    // Small buffers come from a pool, whereas each typed array would need native memory of its own.
    return Buffer.from(new Uint8Array(payload.buffer, payload.byteOffset, payload.byteLength));
  }
  if (types.isAnyArrayBuffer(payload)) {
    return new Uint8Array(payload).slice();
  }
  if (Array.isArray(payload) && payload.every(Number.isInteger)) {
    return Uint8Array.from(payload);
  }
  throw new TypeError(`${what} (expected: bytes or a string; serialise an object first)`);
}
