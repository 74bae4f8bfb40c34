import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { Agent as HttpAgent } from "node:http";
import { Agent as HttpsAgent, type AgentOptions, type RequestOptions } from "node:https";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { connect, type ConnectionOptions } from "node:tls";
import { editedText, strictPem } from "./edited-text.js";

/** Where a node is, and what opens its API. */
export type NodeOptions =
  | {
      /** Data folder of a node on this machine. Its address and token are read there, also after a restart. */
      dataFolder: string;
      /** A token to use instead of the folder's own, which has all rights. */
      token?: string;
      /** A file with such a token. It is read again when the node refuses the token. */
      tokenFile?: string;
    }
  | {
      /** Address of the API, such as `https://peer-1.example.org:5002`, perhaps with the prefix of a proxy. */
      api: string;
      token: string;
      /** Certificates in PEM that may sign that of the API; by default those of Node.js. */
      ca?: string;
    }
  | {
      api: string;
      /** A file with the token. It is read again when the node refuses the token. */
      tokenFile: string;
      ca?: string;
    };

type AnyOptions = Partial<Record<"dataFolder" | "api" | "token" | "tokenFile" | "ca", string>>;

/** Address of an API with its connections. */
export interface Access {
  readonly base: URL;
  readonly token: string;
  readonly agent: HttpAgent;
  /** Connections for requests that wait for custody, so that they cannot hold up the others. */
  readonly waitingAgent: HttpAgent;
  /** Connections for validators, because submissions wait for them. */
  readonly validatorAgent: HttpAgent;
}

interface Found {
  api: string;
  ca?: string | undefined;
  /** PEM of the only certificate that the node may present. */
  only?: string;
}

const MAX_CONNECTIONS = 64;
const MAX_WAITING_CONNECTIONS = 32;

/** Finds a node, again after each failure: a restart may change its port, token and certificate. */
export class Finder {
  readonly #options: AnyOptions;
  #known = "";
  #connections: Omit<Access, "token"> | undefined;

  /** Throws if the options can never work. No message quotes a value, because it might be a misplaced token. */
  constructor(options: NodeOptions) {
    this.#options = { ...options };
    const { dataFolder, api, token, tokenFile } = this.#options;
    if (dataFolder === undefined ? api === undefined : typeof dataFolder !== "string") {
      throw new TypeError("options (expected: dataFolder, or api with token or tokenFile)");
    }
    if (dataFolder === undefined && !isHttpUrl(api)) {
      throw new TypeError("api (expected: a URL that starts with http:// or https://)");
    }
    if (token !== undefined && tokenFile !== undefined) {
      throw new TypeError("options (expected: token or tokenFile, but not both)");
    }
    if (tokenFile !== undefined) {
      try {
        checkedToken(editedText(readFileSync(tokenFile)), "tokenFile");
      } catch (failure) {
        const { code } = failure as NodeJS.ErrnoException;
        throw code ? new TypeError(`tokenFile: ${code} (expected: the path of a readable file)`) : failure;
      }
    } else if (token !== undefined || dataFolder === undefined) {
      checkedToken(token, "token");
    }
  }

  async find(): Promise<Access> {
    const { dataFolder, api = "", ca, token, tokenFile } = this.#options;
    const found = dataFolder === undefined ? { api, ca } : await ofFolder(dataFolder);
    const known = JSON.stringify(found);
    if (this.#connections === undefined || known !== this.#known) {
      this.#connections = open(found);
      this.#known = known;
    }
    const connections = this.#connections;
    const file = tokenFile ?? join(dataFolder ?? "", "api.token");
    return { ...connections, token: checkedToken(token ?? editedText(await readFile(file)), file) };
  }
}

function isHttpUrl(text: unknown): boolean {
  return typeof text === "string" && URL.canParse(text) && /^https?:$/.test(new URL(text).protocol);
}

/** Returns a token without the white space around it, such as the line end of a file. */
function checkedToken(text: unknown, source: string): string {
  const token = typeof text === "string" ? text.trim() : "";
  if (!/^[ -~]+$/.test(token)) {
    throw new TypeError(`${source} (expected: a token, which is one line of printable ASCII characters)`);
  }
  return token;
}

async function ofFolder(folder: string): Promise<Found> {
  const node = JSON.parse(await readFile(join(folder, "node.json"), "utf8")) as {
    api?: string;
    apiCertificate?: string;
  };
  if (!node.api) {
    throw new Error(`${join(folder, "node.json")} names no API`);
  }
  return node.apiCertificate ? { api: node.api, only: await readFile(node.apiCertificate, "utf8") } : { api: node.api };
}

function open(found: Found): Omit<Access, "token"> {
  const base = new URL(found.api.endsWith("/") ? found.api : found.api + "/");
  const agent = (maxSockets: number): HttpAgent => {
    const options = { keepAlive: true, maxSockets };
    return base.protocol !== "https:"
      ? new HttpAgent(options)
      : found.only !== undefined
        ? new OneCertificateAgent(found.only, options)
        : new HttpsAgent(found.ca ? { ...options, ca: strictPem(found.ca) } : options);
  };
  return {
    base,
    agent: agent(MAX_CONNECTIONS),
    waitingAgent: agent(MAX_WAITING_CONNECTIONS),
    validatorAgent: agent(MAX_CONNECTIONS),
  };
}

/** Accepts one certificate, whatever its names and issuer: the node itself has put the file there. */
class OneCertificateAgent extends HttpsAgent {
  readonly #expected: X509Certificate;

  constructor(pem: string, options: AgentOptions) {
    super(options);
    this.#expected = new X509Certificate(pem);
  }

  /** Gives a connection to requests only after the comparison: they carry the token. */
  override createConnection(
    options: RequestOptions,
    ready: (failure: Error | null, socket: Duplex) => void = () => {},
  ): undefined {
    const socket = connect({ ...(options as ConnectionOptions), rejectUnauthorized: false });
    const refuse = (failure: Error): void => ready(failure, socket);
    socket.once("error", refuse);
    socket.once("secureConnect", () => {
      if (socket.getPeerX509Certificate()?.raw.equals(this.#expected.raw)) {
        socket.off("error", refuse);
        ready(null, socket);
      } else {
        socket.destroy(new Error("the node's certificate is not the one in its data folder"));
      }
    });
  }
}
