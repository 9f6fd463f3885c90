// Node.js. All clients of the process share the connections to an address.

import { type Exchange, NotSent, type Request } from "../exchange.js";
import { viaFetch } from "../via-fetch.js";
import { Connection } from "./connection.js";

export { callsShareWork, commonHeaders, newLocalStorage } from "./server.js";

const idleMaxMs = 4000; // as for fetch: many proxies close a connection after 5 s
const proxyVariables = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"];
const unsafeInTarget = /[^!-~]/;
const unsafeInHeader = /[^ -~]/;

const pools = new Map<string, Pool>();

export function startExchange(request: Request): Exchange {
  try {
    const pool = pools.get(request.address) ?? new Pool(request.address);
    pools.set(request.address, pool);
    return request.streaming || pool.hasProxy ? viaFetch(request) : pool.start(request);
  } catch (cause) {
    return { reply: Promise.reject(new NotSent("it was not sent", { cause })), abort() {} };
  }
}

export function dropIdleConnections(address: string): void {
  pools.get(address)?.dropIdle();
}

/** It has no timer, which a test might fake. A node closes the connections of an idle client. */
class Pool {
  /** The environment names a proxy. `fetch` has Node.js's rules for using it. */
  readonly hasProxy = proxyVariables.some((name) => process.env[name]);
  readonly #url: URL;
  readonly #path: string;
  /** The one that was used last is last. */
  readonly #idle: { connection: Connection; since: number }[] = [];

  constructor(address: string) {
    this.#url = new URL(address);
    this.#path = this.#url.pathname.replace(/\/$/, "");
  }

  start(request: Request): Exchange {
    const message = this.#format(request);
    return this.#connection().send(message, request.onText);
  }

  dropIdle(): void {
    for (const { connection } of this.#idle.splice(0)) connection.close();
  }

  #format({ method = "GET", target, headers, body = "" }: Request): string {
    if (unsafeInTarget.test(target)) throw new TypeError("the path has an invalid character");
    let head = `${method} ${this.#path}${target} HTTP/1.1\r\nHost: ${this.#url.host}\r\n`;
    for (const [name, value] of Object.entries(headers)) {
      if (unsafeInHeader.test(value)) throw new TypeError(`${name} has an invalid character`);
      head += `${name}: ${value}\r\n`;
    }
    if (method === "GET") return `${head}\r\n`;
    return `${head}Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
  }

  #connection(): Connection {
    for (let last = this.#idle.pop(); last; last = this.#idle.pop()) {
      // Unlike the monotonic clock, the date moves on while a process is suspended.
      if (Math.abs(Date.now() - last.since) >= idleMaxMs) last.connection.close();
      if (!last.connection.isClosed) return last.connection;
    }
    return new Connection(this.#url, (connection) => {
      this.#idle.push({ connection, since: Date.now() });
    });
  }
}
