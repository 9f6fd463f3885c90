import { clusterHeader } from "./cluster.js";
import type { Exchange, Reply, Request } from "./exchange.js";

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export function viaFetch(request: Request, fetch: Fetch = globalThis.fetch): Exchange {
  const controller = new AbortController();
  const reply = replyTo(fetch, request, controller.signal);
  return { reply, abort: (reason) => controller.abort(reason) };
}

async function replyTo(fetch: Fetch, request: Request, signal: AbortSignal): Promise<Reply> {
  const { address, target, method, headers, body, streaming, onText } = request;
  const init = { method, headers, body, signal, redirect: "manual" } as const;
  const response = await fetch(address + target, init);
  const head = { status: response.status, cluster: response.headers.get(clusterHeader) };
  if (streaming && response.ok) return { ...head, text: "", stream: response };
  if (!onText || head.status !== 200) return { ...head, text: await response.text() };

  // The responses of some libraries, such as node-fetch, have no web stream.
  const reader = response.body?.getReader?.();
  if (!reader) onText(head, await response.text());
  const decoder = new TextDecoder();
  for (let chunk = await reader?.read(); chunk?.value; chunk = await reader?.read()) {
    onText(head, decoder.decode(chunk.value, { stream: true }));
  }
  return { ...head, text: "" };
}
