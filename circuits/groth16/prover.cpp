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
// Montgomery form.
template <class G, class F> static void sumOf(Terms<F> terms, int windows, WindowSum<G> *scratch, F result[2]) {
  const Point<F> sum = scratch->total(terms, windows);
  result[0] = sum.x.plain(), result[1] = sum.y.plain();
}
EXPORT(sumSize) u32 sumSize() { return sizeof(Prover::Scratch); }
EXPORT(sumG1) void sumG1(const Point<Fq> *points, const Fr *scalars, u32 n, int windows, WindowSum<G1> *scratch, Fq *result) {
  sumOf({points, scalars, n}, windows, scratch, result);
}
EXPORT(sumG2) void sumG2(const Point<Fq2> *points, const Fr *scalars, u32 n, int windows, WindowSum<G2> *scratch, Fq2 *result) {
  sumOf({points, scalars, n}, windows, scratch, result);
}
