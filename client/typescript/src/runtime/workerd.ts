// Cloudflare Workers. A promise, a timer and I/O belong to the incoming request that has made them.
// When it ends they are dropped, and not even a `finally` runs. So calls share only plain values.

export { commonHeaders, dropIdleConnections, newLocalStorage, startExchange } from "./server.js";

export const callsShareWork: boolean = false;
