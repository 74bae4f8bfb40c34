import { PeerError } from "./errors.js";
import type { Origin } from "./messages.js";

/** Text if its bytes are UTF-8, and otherwise the bytes. `Buffer.from(value)` returns them in both cases. */
export type Value = string | Uint8Array;

/** How good a node's copy of a table is. */
export interface TableState {
  readonly topic: string;
  readonly origin: Origin;
  readonly version: number;
  /** Whether the origin once had exactly these values. If not, keys may be missing, outdated or deleted. */
  readonly complete: boolean;
  /** When the origin last changed or repeated it, in Unix milliseconds by its clock. Even a complete table can be old. */
  readonly confirmedAt: number;
}

/** A copy of one origin's table. */
export interface ValueTable extends TableState {
  /** This is a map because the origin chooses the keys, and one such as `__proto__` would disturb an object. */
  readonly values: ReadonlyMap<string, Value>;
}

/** One value of a table. */
export interface ValueEntry extends TableState {
  /** Undefined if the table lacks the key, which proves nothing unless the table is complete. */
  readonly value: Value | undefined;
}

/** What a write has done. If the client had to repeat the request, the counts are those of the last attempt. */
export interface ValuesReceipt {
  readonly version: number;
  readonly added: number;
  readonly changed: number;
  readonly deleted: number;
  /** How many keys the table has afterwards. */
  readonly keys: number;
  /** False after a dry run, and after an update that has changed nothing. */
  readonly published: boolean;
}

/** A node's response with a table. */
export interface TableJson extends TableState {
  readonly etag: string;
  /** The etag of the table to which `values` and `deleted` are changes, if they are. */
  readonly base?: string;
  readonly deleted?: readonly string[];
  readonly values: Record<string, string | { data: string }>;
}

/** Returns a whole table, and its JSON, to which a later response may have changes. */
export function parseTable(document: unknown, last?: TableJson): { table: ValueTable; json: TableJson } {
  try {
    const json = withChanges(document as TableJson, last);
    const { topic, origin, version, complete, confirmedAt, etag, values: members } = json;
    if (typeof etag !== "string" || typeof complete !== "boolean") {
      throw new TypeError("etag or complete is missing");
    }
    const values = new Map<string, Value>();
    for (const [key, value] of Object.entries(members)) {
      values.set(key, typeof value === "string" ? value : Buffer.from(value.data, "base64"));
    }
    return { table: { topic, origin, version, complete, confirmedAt, values }, json };
  } catch (cause) {
    throw new PeerError("HTTP_502", 502, "HTTP_502: the response does not describe a table", undefined, { cause });
  }
}

function withChanges({ base, deleted, ...response }: TableJson, last: TableJson | undefined): TableJson {
  if (base === undefined) {
    return response;
  }
  if (base !== last?.etag) {
    throw new TypeError("the changes belong to another state");
  }
  const gone = new Set(deleted);
  const entries = Object.entries({ ...last.values, ...response.values }).filter(([key]) => !gone.has(key));
  return { ...response, values: Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1))) };
}

export function parseReceipt(document: unknown): ValuesReceipt {
  const { version, added, changed, deleted, keys, published } = (document ?? {}) as ValuesReceipt;
  if (typeof published !== "boolean") {
    throw PeerError.of({ detail: "the response has no receipt" }, 502);
  }
  return { version, added, changed, deleted, keys, published };
}
