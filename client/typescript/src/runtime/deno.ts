// Deno's fetch sends a text body again if a used connection breaks, which would hide that the first
// attempt may have arrived. It does not send a Blob again.

import type { Exchange, Request } from "../exchange.js";
import { type Fetch, viaFetch } from "../via-fetch.js";

export { callsShareWork, commonHeaders, dropIdleConnections, newLocalStorage } from "./server.js";

const fetchOnce: Fetch = (url, init) =>
  fetch(url, { ...init, body: init.body && new Blob([init.body as string]) });

export function startExchange(request: Request): Exchange {
  return viaFetch(request, fetchOnce);
}
