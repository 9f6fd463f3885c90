// Deno's fetch sends a text body again if a used connection breaks, which would hide that the first
// attempt may have arrived. It does not send a Blob again.

import { type Exchange, NotSent, type Request } from "../exchange.js";
import { type Fetch, viaFetch } from "../via-fetch.js";

export { callsShareWork, commonHeaders, dropIdleConnections, newLocalStorage } from "./server.js";

const fetchOnce: Fetch = (url, init) =>
  fetch(url, { ...init, body: init.body && new Blob([init.body as string]) }).catch((error) => {
    // The error has no code. A request without a body may have been sent before.
    const wasNotSent = init.body && String(error?.cause).includes("client error (Connect)");
    throw wasNotSent ? new NotSent(error.message, { cause: error.cause }) : error;
  });

export const startExchange = (request: Request): Exchange => viaFetch(request, fetchOnce);
