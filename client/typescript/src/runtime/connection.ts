// Firn's own transport for Node.js. A lone append takes 1.4 times its processor time with undici's
// dispatcher, 1.5 to 2 times with `node:http`, and 2.6 times with `fetch`.

import net, { type Socket } from "node:net";
import { StringDecoder } from "node:string_decoder";
import tls from "node:tls";
import { HTTPParser } from "http-parser-js";
import { clusterHeader } from "../cluster.js";
import { type Head, NotSent, PendingExchange, type Request } from "../exchange.js";

const connectMaxMs = 10_000;
const keepAliveMs = 60_000;
const clusterField = clusterHeader.toLowerCase();
const readBuffer = Buffer.allocUnsafe(256 * 1024); // all connections share it: a read is decoded at once

/** An HTTP/1.1 connection, which carries one request at a time. */
export class Connection {
  readonly #onIdle: (connection: Connection) => void;
  readonly #socket: Socket;
  readonly #parser = new HTTPParser();
  readonly #decoder = new StringDecoder();
  #exchange: PendingExchange | undefined;
  #onText: Request["onText"];
  #head: Head = { status: 0, cluster: null };
  #text = "";
  #keepAlive = false;
  /** The first request waits here, so that a failure to connect is known to have sent nothing. */
  #unsent: string | undefined = "";

  constructor(url: URL, onIdle: (connection: Connection) => void) {
    this.#onIdle = onIdle;
    this.#parser[HTTPParser.kOnHeadersComplete] = (head) => {
      this.#head = { status: head.statusCode, cluster: clusterIn(head.headers) };
      this.#keepAlive = head.shouldKeepAlive && this.#exchange !== undefined;
    };
    this.#parser[HTTPParser.kOnBody] = (chunk) => this.#onBody(chunk);
    this.#parser[HTTPParser.kOnMessageComplete] = () => this.#onEnd();

    const socket = connect(url, (bytes) => this.#read(bytes));
    this.#socket = socket;
    socket.setTimeout(connectMaxMs, () => this.close(new Error("no connection in time")));
    socket.once(url.protocol === "https:" ? "secureConnect" : "connect", () => {
      socket.setTimeout(0).setNoDelay(true).setKeepAlive(true, keepAliveMs);
      socket.write(this.#unsent ?? "");
      this.#unsent = undefined;
    });
    socket.on("error", this.close);
    socket.once("end", () => this.close(this.#parser.finish() ?? undefined));
    socket.once("close", () => this.close());
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  send(message: string, onText: Request["onText"]): PendingExchange {
    const exchange = new PendingExchange();
    exchange.onAbort = this.close;
    this.#exchange = exchange;
    this.#onText = onText;
    this.#parser.initialize(HTTPParser.RESPONSE);
    if (this.#unsent === undefined) this.#socket.ref().write(message);
    else this.#unsent = message;
    return exchange;
  }

  readonly close = (reason?: Error): void => {
    const exchange = this.#exchange;
    this.#exchange = undefined;
    this.#socket.destroy();
    if (!exchange) return;
    const cause = reason ?? new Error("other side closed");
    exchange.fail(this.#unsent === undefined ? cause : new NotSent(cause.message, { cause }));
  };

  #read(bytes: Buffer): void {
    try {
      // Bytes that nobody has asked for must not become the next request's response.
      if (!this.#exchange) throw new Error("a response has no request");
      const result = this.#parser.execute(bytes);
      if (typeof result !== "number") throw result;
    } catch (error) {
      this.close(error as Error); // thrown from a listener, it would end the process
      return;
    }
    if (this.#exchange) return;
    // A peer can answer before it has read the whole request.
    if (!this.#keepAlive || this.#socket.writableLength > 0) return void this.close();
    this.#socket.unref();
    this.#onIdle(this);
  }

  #onBody(chunk: Buffer): void {
    const text = this.#decoder.write(chunk);
    if (this.#onText && this.#head.status === 200) this.#onText(this.#head, text);
    else this.#text += text;
  }

  #onEnd(): void {
    const { status, cluster } = this.#head;
    if (status < 200) return; // the real response follows
    this.#exchange?.answer({ status, cluster, text: this.#text + this.#decoder.end() });
    this.#exchange = this.#onText = undefined;
    this.#text = "";
  }
}

function clusterIn(fields: string[]): string | null {
  for (let i = 0; i < fields.length; i += 2) {
    if (fields[i]?.toLowerCase() === clusterField) return fields[i + 1] ?? null;
  }
  return null;
}

/** Node.js tries each address of a host name, and the next one too if an address is silent. */
function connect(url: URL, read: (bytes: Buffer) => void): Socket {
  const callback = (length: number) => {
    read(readBuffer.subarray(0, length));
    return true;
  };
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const options = { host, onread: { buffer: readBuffer, callback } };
  if (url.protocol === "http:") return net.connect({ ...options, port: Number(url.port || 80) });
  const servername = net.isIP(host) ? undefined : host;
  const port = Number(url.port || 443);
  return tls.connect({ ...options, port, servername, ALPNProtocols: ["http/1.1"] });
}
