#!/usr/bin/env node
// The firn command of @firndb/cli and of each @firndb/server-OS-CPU. It runs the binary for this machine, which
// may be another package's: pnpm installs the tarballs of all platforms, and links the command of any one of them.
const { spawn } = require("node:child_process");
const { constants } = require("node:os");

function fail(message) {
  console.error(`firn: ${message}`);
  process.exit(1);
}

const [family] = require("./package.json").name.split("-");
const name = `${family}-${process.platform}-${process.arch}`;
let binary;
try {
  binary = require.resolve(`${name}/bin/${process.platform === "win32" ? "firn.exe" : "firn"}`);
} catch {
  fail(`the package ${name} is not installed; install it, and do not omit optional dependencies`);
}

const child = spawn(binary, process.argv.slice(2), { stdio: "inherit" });
child.on("error", (error) => fail(error.message));
child.on("exit", (status, signal) => process.exit(status ?? 128 + constants.signals[signal]));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) {
  // The binary ignores the copy of a signal that its whole process group has received. On Windows the
  // console always signals the child too, and kill would end it without cleaning up.
  process.on(signal, () => {
    if (process.platform !== "win32") child.kill(signal);
  });
}
