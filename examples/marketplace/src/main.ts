import { Firn } from "@firndb/client";
import { createApi } from "./api.js";
import { events, groups, type Store } from "./firn.gen.js";
import { chargeFee, openWallet, platform } from "./wallets.js";

const { WEBHOOK_SECRET, PORT = "8000" } = process.env;
if (!WEBHOOK_SECRET) throw new Error("set WEBHOOK_SECRET to the payment provider's signing key");

const firn: Store = new Firn({ events });
await openWallet(firn, platform, {});

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop.abort());

const api = createApi(firn, WEBHOOK_SECRET);
api.listen({ host: "127.0.0.1", port: Number(PORT), signal: stop.signal }, () => {
  const { port } = api.address() as { port: number };
  console.log(`http://127.0.0.1:${port}`);
});
await firn.work(groups.fees, (due) => chargeFee(firn, due), { signal: stop.signal });
