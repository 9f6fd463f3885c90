// The TypeScript client's turn in AppendBenchmark. For each line of input, it appends and prints how often.
import { createInterface } from "node:readline";
import { Firn } from "../../client/typescript/dist/index.js";

const [url, writers, milliseconds, note] = process.argv.slice(2);
const firn = new Firn(url);

for await (const _ of createInterface({ input: process.stdin })) {
  const end = performance.now() + Number(milliseconds);
  let count = 0;
  const write = async (writer) => {
    while (performance.now() < end) {
      await firn.append(`ts-${writer}`, [
        { type: "Placed", data: { writer, note }, tags: [`ts:${writer}`] },
      ]);
      count++;
    }
  };
  await Promise.all(Array.from({ length: Number(writers) }, (_, writer) => write(writer)));
  console.log(count);
}
