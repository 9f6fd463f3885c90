import type { Socket } from "node:net";
import { type Head, NotSent, PendingExchange, type Request } from "./exchange.js";
import { Bytes, backgroundTimer, builtIn } from "./node-modules.js";
import { type ResponseListener, ResponseParser } from "./response-parser.js";

const connectMaxMs = 10_000;
const keepAliveMs = 60_000;
const lineFeed = 10;

let readBuffer: Buffer | undefined; // all connections share it: a read is parsed before the next

/** What a connection tells its pool. */
export interface ConnectionListener {
  onIdle(connection: Connection): void;
  onClose(connection: Connection): void;
}

/** An HTTP/1.1 connection, which carries one request at a time. */
export class Connection implements ResponseListener {
  idleSince = 0;
  readonly #listener: ConnectionListener;
  readonly #socket: Socket;
  readonly #parser = new ResponseParser(this);
  readonly #chunks: Buffer[] = [];
  readonly #abort = (reason: Error) => this.close(reason);
  #exchange: PendingExchange | undefined;
  #onText: Request["onText"];
  #head: Head = { status: 0, cluster: null };
  #keepAlive = false;
  #isConnected = false;
  /** The first request waits here, so that a failure to connect is known to have sent nothing. */
  #unsent = "";

  constructor(url: URL, listener: ConnectionListener) {
    this.#listener = listener;
    const socket = connect(url, (bytes) => this.#read(bytes));
    this.#socket = socket;
    const timer = backgroundTimer(
      () => this.close(new Error("no connection in time")),
      connectMaxMs,
    );
    socket.once(url.protocol === "https:" ? "secureConnect" : "connect", () => {
      timer.close();
      this.#isConnected = true;
      socket.setNoDelay(true).setKeepAlive(true, keepAliveMs).write(this.#unsent);
      this.#unsent = "";
    });
    socket.on("error", this.#abort);
    socket.once("end", () => {
      this.#parser.end();
      this.close();
    });
    socket.once("close", () => {
      timer.close();
      this.close();
      this.#parser.close();
    });
  }

  send(message: string, onText: Request["onText"]): PendingExchange {
    const exchange = new PendingExchange();
    exchange.onAbort = this.#abort;
    this.#exchange = exchange;
    this.#onText = onText;
    if (this.#isConnected) this.#socket.ref().write(message);
    else this.#unsent = message;
    return exchange;
  }

  close(reason?: Error): void {
    const exchange = this.#exchange;
    this.#exchange = undefined;
    this.#socket.destroy();
    this.#listener.onClose(this);
    if (!exchange) return;
    const cause = reason ?? new Error("other side closed");
    exchange.fail(this.#isConnected ? cause : new NotSent(cause.message, { cause }));
  }

  #read(bytes: Buffer): void {
    // Bytes that nobody has asked for must not become the next request's response.
    if (!this.#exchange) return void this.close();
    const error = this.#parser.read(bytes);
    if (error) return void this.close(error);
    if (this.#exchange) return;
    if (!this.#isReusable()) return void this.close();
    this.#socket.unref();
    this.#listener.onIdle(this);
  }

  /** A peer can answer before it has read the whole request. */
  #isReusable(): boolean {
    return this.#keepAlive && !this.#socket.destroyed && this.#socket.writableLength === 0;
  }

  onHead(head: Head, keepAlive: boolean): void {
    this.#head = head;
    this.#keepAlive = keepAlive && this.#exchange !== undefined;
    if (head.status !== 200) this.#onText = undefined;
  }

  onBody(chunk: Buffer): void {
    // A chunk may end inside a character, but a line never does.
    const lineEnd = this.#onText ? chunk.lastIndexOf(lineFeed) + 1 : 0;
    if (lineEnd === 0) {
      this.#chunks.push(chunk);
      return;
    }
    this.#chunks.push(chunk.subarray(0, lineEnd));
    this.#onText?.(this.#head, this.#takeText());
    this.#chunks.push(chunk.subarray(lineEnd));
  }

  onEnd(): void {
    const { status, cluster } = this.#head;
    this.#onText?.(this.#head, this.#takeText());
    this.#exchange?.answer({ status, cluster, text: this.#takeText() });
    this.#exchange = undefined;
    this.#onText = undefined;
  }

  #takeText(): string {
    const chunks = this.#chunks;
    const bytes = chunks.length > 1 ? Bytes.concat(chunks.splice(0)) : chunks.pop();
    return bytes ? bytes.toString() : "";
  }
}

/** Node.js tries each address of a host name, and the next one too if an address is silent. */
function connect(url: URL, read: (bytes: Buffer) => void): Socket {
  readBuffer ??= Bytes.allocUnsafe(256 * 1024);
  const buffer = readBuffer;
  const callback = (length: number) => {
    read(buffer.subarray(0, length));
    return true;
  };
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const options = { host, onread: { buffer, callback } };
  const net = builtIn("node:net");
  if (url.protocol === "http:") return net.connect({ ...options, port: Number(url.port || 80) });
  return builtIn("node:tls").connect({
    ...options,
    port: Number(url.port || 443),
    servername: net.isIP(host) ? undefined : host,
    ALPNProtocols: ["http/1.1"],
  });
}
