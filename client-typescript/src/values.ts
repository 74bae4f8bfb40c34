import { types } from "node:util";
import type { Api } from "./api.js";
import { copyOf, type Payload } from "./bytes.js";
import { PeerError } from "./errors.js";
import { warn } from "./log.js";
import { type CallOptions, sleep } from "./signals.js";
import { parseReceipt, parseTable, type TableJson, type ValueTable, type ValueEntry, type ValuesReceipt } from "./tables.js";
import { badTopic, NAME, ORIGIN } from "./topic.js";

/** How long the node waits for a difference before it responds without one. */
const WAIT_SECONDS = 25;

/** The node may end a wait early, as when it stops, which must not make a watch spin. */
const MIN_WAIT_MILLIS = 500;

const NOT_MODIFIED = 304;

/** Keys with their values. Use a map if others choose the keys. */
export type Entries<V> = ReadonlyMap<string, V> | Readonly<Record<string, V>>;

export interface ValuesOptions {
  /** The member whose table to read, by name or full ID. The default is the node's own, which is the only one it can write. */
  origin?: string;
}

export interface UpdateOptions extends CallOptions {
  /** Only counts what would change. */
  dryRun?: boolean | undefined;
}

export interface ReplaceOptions extends UpdateOptions {
  /** The last version that any node has, if you resume publishing after a restore. */
  version?: number | undefined;
}

/** One origin's table in one topic. Keys are text, and values are text or bytes. Concurrent writes have no fixed order. */
export class Values {
  readonly #api: Api;
  readonly #topic: string;
  readonly #origin: string | undefined;

  /** Use `PeerClient.values`. */
  constructor(api: Api, topic: string, options: ValuesOptions) {
    if (typeof topic !== "string" || !NAME.test(topic)) {
      throw badTopic(topic, "the name of one topic, such as all.prices");
    }
    // Neither a name in place of the options nor a missing setting may select the node's own table.
    if (typeof options !== "object" || ("origin" in options && !(typeof options.origin === "string" && ORIGIN.test(options.origin)))) {
      throw new TypeError("options (expected: { origin } with the name of a member, or an ID of 64 lowercase hex digits)");
    }
    this.#api = api;
    this.#topic = topic;
    this.#origin = options.origin;
  }

  /** Publishes the whole table, and makes the node its owner. Readers delete all other keys. */
  async replace(values: Entries<Payload>, { version, ...options }: ReplaceOptions = {}): Promise<ValuesReceipt> {
    return this.#write("PUT", { version, values: encode(values, false) }, options);
  }

  /** Sets some keys, and deletes those with null, all at once. Before a `replace`, it fails with `NOT_OWNER`. */
  async update(changes: Entries<Payload | null>, options: UpdateOptions = {}): Promise<ValuesReceipt> {
    return this.#write("PATCH", { values: encode(changes, true) }, options);
  }

  /** Returns the node's copy of the table. Fails with `TABLE_UNKNOWN` if it has none yet. */
  async get(options: CallOptions = {}): Promise<ValueTable> {
    if (typeof options !== "object") {
      throw new TypeError("options (expected: an object; use lookup for one key)");
    }
    return this.#read({}, options.signal);
  }

  /** Does what `get` does, but reads only one value. */
  async lookup(key: string, { signal }: CallOptions = {}): Promise<ValueEntry> {
    const { values, ...state } = await this.#read({ key: checkedKey(key) }, signal);
    return { ...state, value: values.get(key) };
  }

  /**
   * Yields the table as soon as the node has it, and again whenever it changes or is confirmed. It continues after
   * restarts of the node. A slow reader skips versions.
   */
  async *watch({ signal }: CallOptions = {}): AsyncGenerator<ValueTable, never> {
    let last: TableJson | undefined;
    for (let failures = 0; ; ) {
      const start = performance.now();
      let table: ValueTable;
      try {
        const news = last && { confirmedAt: String(last.confirmedAt), changes: "true" };
        const query = { after: last?.etag ?? "none", ...news, wait: String(WAIT_SECONDS) };
        ({ table, json: last } = parseTable(await this.#request("GET", query, { signal, waits: true }), last));
      } catch (failure) {
        if (failure instanceof PeerError && (failure.status === NOT_MODIFIED || failure.code === "TABLE_UNKNOWN")) {
          if (last && failure.status !== NOT_MODIFIED) {
            warn(`the node no longer has the table ${this.#topic}; waiting for it`);
            last = undefined;
          }
          failures = 0;
          await sleep(Math.max(0, start + MIN_WAIT_MILLIS - performance.now()), signal);
        } else {
          await this.#api.backOff(failure, failures++, signal);
        }
        continue;
      }
      failures = 0;
      yield table;
    }
  }

  #read(query: Record<string, string>, signal: AbortSignal | undefined): Promise<ValueTable> {
    return this.#api.retried(async () => parseTable(await this.#request("GET", query, { signal })).table, { signal });
  }

  #write(method: string, document: object, { dryRun, signal }: UpdateOptions): Promise<ValuesReceipt> {
    if (this.#origin !== undefined) {
      throw new TypeError(`origin: ${this.#origin} (expected: none, because a node writes only its own table)`);
    }
    const query = dryRun ? { dryRun: "true" } : {};
    const options = { sent: JSON.stringify(document), signal };
    return this.#api.retried(async () => parseReceipt(await this.#request(method, query, options)), { signal });
  }

  #request(method: string, query: Record<string, string>, options: Parameters<Api["json"]>[2]): Promise<unknown> {
    const all = new URLSearchParams({ ...(this.#origin !== undefined && { origin: this.#origin }), ...query }).toString();
    return this.#api.json(method, `/values/${this.#topic}${all && `?${all}`}`, options);
  }
}

function encode(values: unknown, mayDelete: boolean): object {
  const isMap = types.isMap(values);
  if (!isMap && !isPlainObject(values)) {
    // Anything else, such as a promise, would look empty and delete every key.
    throw new TypeError("values (expected: a Map or a plain object)");
  }
  const entries = isMap ? [...values] : Object.entries(values as object);
  // Unlike an assignment, this makes `__proto__` an ordinary member.
  return Object.fromEntries(entries.map(([key, value]) => [checkedKey(key), encodeValue(key, value, mayDelete)]));
}

function isPlainObject(value: unknown): boolean {
  return Object.prototype.toString.call(value) === "[object Object]" && !(Symbol.iterator in (value as object));
}

function encodeValue(key: unknown, value: unknown, mayDelete: boolean): unknown {
  if (typeof value === "string" || (value === null && mayDelete)) {
    return value;
  }
  return { data: Buffer.from(copyOf(`value of ${JSON.stringify(key)}`, value)).toString("base64") };
}

function checkedKey(key: unknown): string {
  if (typeof key !== "string") {
    throw new TypeError("key (expected: a string)");
  }
  return key;
}
