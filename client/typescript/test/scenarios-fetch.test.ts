// Plays the scenarios through `fetch`. The client uses that once a program has wrapped it.

const builtIn = globalThis.fetch;
globalThis.fetch = (url, init) => builtIn(url, init);
await import("./scenarios.test.js");

export {};
