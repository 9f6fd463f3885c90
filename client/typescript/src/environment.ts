/** A browser has no variables, and Deno refuses to read them without --allow-env. */
export function environmentVariable(name: string): string | undefined {
  try {
    return globalThis.process.env[name];
  } catch {
    return undefined;
  }
}
