import { Connection, type ConnectionListener } from "./connection.js";
import { type Exchange, NotSent, PendingExchange, type Request } from "./exchange.js";
import { Bytes, backgroundTimer } from "./node-modules.js";

const idleMaxMs = 4000; // as for fetch: many proxies close a connection after 5 s
const unsafeInTarget = /[^!-~]/;
const unsafeInHeader = /[^ -~]/;

const pools = new Map<string, Pool>();

/** The connections to one address. All clients of the process share them. */
export class Pool implements ConnectionListener {
  readonly #url: URL;
  readonly #path: string;
  readonly #fields: string;
  /** The one that was used last is last. */
  #idle: Connection[] = [];
  #expiry: ReturnType<typeof setTimeout> | undefined;

  /** Returns nothing if the address is no URL. */
  static of(address: string): Pool | undefined {
    if (!pools.has(address) && URL.canParse(address)) pools.set(address, new Pool(address));
    return pools.get(address);
  }

  static dropIdle(address: string): void {
    const pool = pools.get(address);
    if (pool) pool.#closeIdle(0);
  }

  private constructor(address: string) {
    this.#url = new URL(address);
    this.#path = this.#url.pathname.replace(/\/$/, "");
    // Some firewalls refuse a request without the last two, which fetch sends too.
    this.#fields = `Host: ${this.#url.host}\r\nAccept: */*\r\nUser-Agent: node\r\n`;
  }

  start(request: Request): Exchange {
    try {
      const message = this.#format(request);
      return this.#connection().send(message, request.onText);
    } catch (cause) {
      const exchange = new PendingExchange();
      exchange.fail(new NotSent("the request was not sent", { cause }));
      return exchange;
    }
  }

  #format({ method = "GET", target, headers, body }: Request): string {
    if (unsafeInTarget.test(target)) throw new TypeError("the path has an invalid character");
    let head = `${method} ${this.#path}${target} HTTP/1.1\r\n${this.#fields}`;
    for (const name of Object.keys(headers)) {
      const value = headers[name] as string;
      if (unsafeInHeader.test(value)) throw new TypeError(`${name} has an invalid character`);
      head += `${name}: ${value}\r\n`;
    }
    if (method === "GET") return `${head}\r\n`;
    return `${head}Content-Length: ${body ? Bytes.byteLength(body) : 0}\r\n\r\n${body ?? ""}`;
  }

  #connection(): Connection {
    const last = this.#idle.pop();
    // The timer is late in a process that was blocked or suspended.
    if (last && Date.now() - last.idleSince < idleMaxMs) return last;
    last?.close();
    return new Connection(this.#url, this);
  }

  onIdle(connection: Connection): void {
    connection.idleSince = Date.now();
    this.#idle.push(connection);
    this.#expiry ??= backgroundTimer(this.#expire, idleMaxMs);
  }

  onClose(connection: Connection): void {
    this.#idle = this.#idle.filter((other) => other !== connection);
  }

  readonly #expire = () => {
    this.#closeIdle(idleMaxMs);
    this.#expiry = this.#idle.length > 0 ? backgroundTimer(this.#expire, idleMaxMs) : undefined;
  };

  #closeIdle(ageMs: number): void {
    const now = Date.now();
    for (const connection of this.#idle) {
      if (Math.abs(now - connection.idleSince) >= ageMs) connection.close();
    }
  }
}
