// This WebAssembly module is the prover. core/platform/proving/wasm-prover.ts calls it. All threads share one memory.
// Each thread has its own instance of the module and its own stack, and calls work().
#include "module.h"
#include "prover.h"

static Key key;

// Returns whether this processor has fused multiply-add, which the module needs. Call this function first.
EXPORT(usable) int usable() { return roundsOnce(); }

// The next five functions load a proving key. See proving-key.h.
EXPORT(clearKey) void clearKey() { key.clear(); }
EXPORT(addSection) int addSection(u32 type, const char *data, u32 size) { return key.addSection(type, data, size); }
EXPORT(entriesSize) u32 entriesSize(u32 count) { return key.entriesSize(count); }
EXPORT(addEntries) void *addEntries(const StoredEntry *in, u32 count, void *out) { return key.addEntries(in, count, out); }
EXPORT(finishKey) int finishKey() { return key.finish(); }

// Returns the number of witness values that the key expects.
EXPORT(witnessValues) u32 witnessValues() { return key.variables; }

// Returns the number of bytes that the caller must reserve for the argument `memory` of start().
EXPORT(proverSize) u32 proverSize(u32 threads) { return (sizeof(Prover) + 63) / 64 * 64 + Prover::memory(key, threads); }

EXPORT(start) Prover *start(void *memory, Fr *witness, const u64 *random) {
  return new (memory) Prover(key, witness, random, (char *)memory + (sizeof(Prover) + 63) / 64 * 64);
}
EXPORT(work) void work(Prover *p, u32 thread) { p->work(thread); }
EXPORT(cancel) void cancel(Prover *p) { p->cancel(); }
EXPORT(failed) int failed(Prover *p) { return p->failed(); }
EXPORT(proof) const Proof *proof(Prover *p) { return &p->proof; }

// Lets tests call the prover's multi-scalar multiplication, which computes the sum of scalars[i] * points[i].
// The points are encoded as in a proving key. The result is an affine point. Neither the scalars nor the result are in
// Montgomery form. The call overwrites the scalars.
template <class G> static void sumOf(const char *points, Fr *scalars, u32 n, int bits, void *memory, typename G::Number result[2]) {
  typedef Jacobian<typename G::Number> J;
  WindowSum<G> *window = (WindowSum<G> *)memory;
  Windows windows = Windows::of(bits);
  u64 bias[4];
  windows.bias(bias);
  for (u32 i = 0; i < n; i++) scalars[i] = withBias(scalars[i], bias);
  J sum = J::infinity();
  for (int w = windows.count - 1; w >= 0; w--) {
    for (int k = 0; k < bits; k++) sum = sum.twice();
    sum = sum + window->sum(points, scalars, n, windows, w, (u32 *)(window + 1));
  }
  auto affine = sum.affine();
  result[0] = affine.x.plain(), result[1] = affine.y.plain();
}
EXPORT(sumSize) u32 sumSize(u32 n) { return sizeof(WindowSum<G2>) + n * sizeof(u32); }
EXPORT(sumG1) void sumG1(const char *points, Fr *scalars, u32 n, int bits, void *memory, Fq *result) {
  sumOf<G1>(points, scalars, n, bits, memory, result);
}
EXPORT(sumG2) void sumG2(const char *points, Fr *scalars, u32 n, int bits, void *memory, Fq2 *result) {
  sumOf<G2>(points, scalars, n, bits, memory, result);
}
