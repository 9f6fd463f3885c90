// Node.js's own HTTP parser, llhttp, without the streams that `node:http` puts around it. These
// alone take twice the processor time of a PostgreSQL driver's whole call, and `fetch` ten times.
// Node.js does not document the parser, so it is used only if it passes a trial.

import { clusterHeader } from "./cluster.js";
import type { Head } from "./exchange.js";
import { Bytes, builtIn } from "./node-modules.js";

export interface ResponseListener {
  onHead(head: Head, keepAlive: boolean): void;
  onBody(chunk: Buffer): void;
  onEnd(): void;
}

interface Native {
  [callback: number]: unknown;
  initialize(type: number, resource: object): void;
  execute(bytes: Buffer): number | Error;
  finish(): Error | undefined;
  close(): void;
}

type Constant = "RESPONSE" | "kOnHeaders" | "kOnHeadersComplete" | "kOnBody" | "kOnMessageComplete";
type NativeClass = (new () => Native) & Record<Constant, number>;
type HeadArguments = [
  major: number,
  minor: number,
  fields: string[] | undefined,
  method: unknown,
  url: unknown,
  status: number,
  reason: string,
  upgrade: boolean,
  keepAlive: boolean,
];

const clusterField = clusterHeader.toLowerCase();

/** Parses the responses of one connection. */
export class ResponseParser {
  readonly #native: Native;

  constructor(listener: ResponseListener) {
    const { HTTPParser } = builtIn("_http_common") as { HTTPParser: NativeClass };
    const native = new HTTPParser();
    let cluster: string | null = null; // many fields come in several parts
    let isInterim = false;
    native.initialize(HTTPParser.RESPONSE, {});
    native[HTTPParser.kOnHeaders] = (fields: string[]) => {
      cluster ??= clusterIn(fields);
    };
    native[HTTPParser.kOnHeadersComplete] = (...head: HeadArguments) => {
      const status = head[5];
      isInterim = status < 200;
      if (!isInterim) listener.onHead({ status, cluster: cluster ?? clusterIn(head[2]) }, head[8]);
      return 0;
    };
    native[HTTPParser.kOnBody] = (chunk: Buffer) => listener.onBody(chunk);
    native[HTTPParser.kOnMessageComplete] = () => {
      cluster = null;
      if (!isInterim) listener.onEnd();
    };
    this.#native = native;
  }

  /** Returns an error if the bytes are not HTTP. They can be overwritten afterwards. */
  read(bytes: Buffer): Error | undefined {
    const result = this.#native.execute(bytes);
    if (typeof result !== "number") return result;
    return result === bytes.length ? undefined : new Error("the peer has switched protocols");
  }

  /** The peer has closed the connection, which ends a response without a length. */
  end(): void {
    this.#native.finish();
  }

  /** Frees the parser. It must not be called from the listener. */
  close(): void {
    this.#native.close();
  }
}

function clusterIn(fields: string[] = []): string | null {
  for (let i = 0; i < fields.length; i += 2) {
    const name = fields[i] as string;
    const isCluster = name.length === clusterField.length && name.toLowerCase() === clusterField;
    if (isCluster) return fields[i + 1] ?? null;
  }
  return null;
}

let passed: boolean | undefined;

export function hasResponseParser(): boolean {
  passed ??= passesTrial();
  return passed;
}

function passesTrial(): boolean {
  try {
    const seen: unknown[] = [];
    const parser = new ResponseParser({
      onHead: ({ status, cluster }, keepAlive) => seen.push(status, cluster, keepAlive),
      onBody: (chunk) => seen.push(chunk),
      onEnd: () => seen.push("end"),
    });
    const bytes = Bytes.from(
      `HTTP/1.1 200 OK\r\n${clusterHeader}: c\r\nContent-Length: 2\r\n\r\n{}`,
    );
    const error = parser.read(bytes);
    bytes.fill(0);
    parser.end();
    parser.close();
    return !error && seen.join() === "200,c,true,{},end";
  } catch {
    return false;
  }
}
