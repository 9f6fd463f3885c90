import { Agent, type IncomingMessage, request } from "node:http";
import { Readable } from "node:stream";

const agent = new Agent({ keepAlive: true });

/**
 * As much of `fetch` as the client uses, straight to the address. The global one may go through a
 * proxy, even to loopback, or be a mock of the test.
 */
export async function directFetch(url: string, init: RequestInit = {}): Promise<Response> {
  const { method, body, signal } = init;
  signal?.throwIfAborted();
  const headers = new Headers(init.headers);
  const outgoing = request(url, { method, headers: Object.fromEntries(headers), agent });
  let incoming: IncomingMessage | undefined;
  const abort = () => (incoming ?? outgoing).destroy(signal?.reason);
  signal?.addEventListener("abort", abort);
  outgoing.once("close", () => signal?.removeEventListener("abort", abort));
  incoming = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing
      .once("response", resolve)
      .on("error", reject)
      .end(body ?? undefined);
  });
  return new Response(Readable.toWeb(incoming) as ReadableStream, {
    status: incoming.statusCode,
    headers: Object.entries(incoming.headers).map(([name, value]): [string, string] => [
      name,
      String(value),
    ]),
  });
}
