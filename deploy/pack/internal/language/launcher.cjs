#!/usr/bin/env node
// The firn command of every server package. It runs the binary for this machine, which may be another
// package's: pnpm installs the tarballs of all platforms, and links the command of any one of them.
const { spawn } = require("node:child_process");
const { constants } = require("node:os");
const { isatty } = require("node:tty");

function fail(message) {
  console.error(`firn: ${message}`);
  process.exit(1);
}

const name = `@firndb/server-${process.platform}-${process.arch}`;
let binary;
try {
  binary = require.resolve(`${name}/bin/${process.platform === "win32" ? "firn.exe" : "firn"}`);
} catch {
  fail(`the package ${name} is not installed; install it from a Firn release`);
}

const child = spawn(binary, process.argv.slice(2), { stdio: "inherit" });
child.on("error", (error) => fail(error.message));
child.on("exit", (status, signal) => process.exit(status ?? 128 + constants.signals[signal]));
for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
process.on("SIGINT", () => {
  // A terminal sends Ctrl-C to the child too, and a second one would end it without cleaning up.
  if (![0, 1, 2].some(isatty)) child.kill("SIGINT");
});
