/**
 * A worker thread of the fast prover (wasm-prover.ts). It is plain JavaScript, because Node's TypeScript loader costs 9 MB and 0.1 s
 * per thread.
 */
import { parentPort, workerData } from 'node:worker_threads';

/** @type {import('./wasm-prover.ts').ThreadData} */
const { module, memory } = workerData;
const exports = /** @type {import('./wasm-prover.ts').ProverModule} */ (new WebAssembly.Instance(module, { env: { memory } }).exports);

parentPort?.on('message', (/** @type {import('./wasm-prover.ts').ThreadWork} */ { prover, thread, stack }) => {
  exports.__stack_pointer.value = stack;
  exports.work(prover, thread);
  parentPort?.postMessage(null);
});
