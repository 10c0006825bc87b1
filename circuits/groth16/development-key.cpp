// This WebAssembly module makes a proving key from the secrets of a single party. circuits/proving-key-writer.ts calls
// it. Anyone who knows the secrets can forge proofs, so these keys are for development only.
//
// The equations are from Groth 2016, section 3.2, with gamma = 1. The input file has iden3's r1cs format, version 1.
// The output has the zkey format of snarkjs 0.7.
#include "module.h"
#include "multiples.h"

// The module never frees memory, because each instance of the module makes only one key.
static u64 used;
static char *allocate(u64 size) {
  u64 start = (used + 63) / 64 * 64, have = __builtin_wasm_memory_size(0) * 65536ull;
  used = start + size;
  if (used > have && (used >> 32 || __builtin_wasm_memory_grow(0, (used - have + 65535) / 65536) == ~0ul)) __builtin_trap();
  return (char *)start;
}
static Fr *numbers(u32 n) { return (Fr *)allocate(n * (u64)sizeof(Fr)); }

template <class T> static T read(const char *&at) {
  T value;
  __builtin_memcpy(&value, at, sizeof value);
  at += sizeof value;
  return value;
}

// The constraints of an r1cs file. A constraint has the form a * b = c, and a, b and c are called its sides. The file
// stores each side as the number of its entries, followed by the entries. An entry is a wire index and a coefficient.
// The coefficient is not in Montgomery form.
struct System {
  const char *constraints = 0, *end;
  u32 wires, publics, count;

  // Reads the file's header. Returns false unless the data is an r1cs file for BN254.
  bool open(const char *data, u32 size) {
    const char *header = 0, *last = data + size;
    if (size < 12 || __builtin_memcmp(data, "r1cs\1\0\0\0", 8)) return false;
    for (data += 12; last - data >= 12;) {
      u32 type = read<u32>(data);
      u64 length = read<u64>(data);
      if (length > (u64)(last - data)) return false;
      if (type == 1 && length == 64) header = data;
      if (type == 2) constraints = data, end = data + length;
      data += length;
    }
    if (!header || !constraints || __builtin_memcmp(header + 4, PrimeR::p, 32)) return false;
    header += 36;
    wires = read<u32>(header);
    publics = read<u32>(header); // outputs
    publics += read<u32>(header); // public inputs
    header += 12;
    count = read<u32>(header);
    // The key's matrices have count + publics + 1 rows, and each row needs 2 of the field's 2^28 roots of unity.
    return publics < wires && count + (u64)publics < 1 << 27;
  }
};

// Writes the sections of a zkey file. Call begin() to start a section, and end() to fill in the section's length.
struct Writer {
  char *at, *start;

  template <class T> void put(const T &value) {
    __builtin_memcpy(at, &value, sizeof value);
    at += sizeof value;
  }
  void begin(u32 section) { put(section), start = at += 8; }
  void end() {
    u64 length = at - start;
    __builtin_memcpy(start - 8, &length, 8);
  }
};

// Returns a list of n values. Value i is factor * x / (tau - x), where x = first * step^i.
// All denominators are inverted in one batch, which needs only one division.
static Fr *fractions(u32 n, const Fr &tau, const Fr &factor, Fr first, const Fr &step) {
  Fr *out = numbers(n), *x = numbers(n), product = Fr::one();
  for (u32 i = 0; i < n; i++) x[i] = first, out[i] = product, product = product * (tau - first), first = first * step;
  Fr rest = factor * product.inverse();
  for (u32 i = n; i--;) out[i] = out[i] * rest * x[i], rest = rest * (tau - x[i]);
  return out;
}

// Writes the matrices A and B. Also evaluates each wire's polynomials A, B and C at tau, and stores the results in
// `sums`. Returns false if the constraints are damaged.
static bool writeMatrices(Writer &out, const System &system, const Fr *lagrange, Fr *const sums[3]) {
  typedef Lanes<PrimeR> R;
  const Fr big = Fr::entry();
  const char *in = system.constraints;
  out.begin(4);
  out.put(0); // placeholder for the number of entries, which is filled in at the end
  for (u32 row = 0; row < system.count; row++) {
    // Each entry needs two products, and each SIMD lane computes one of them. Lane 0 computes coefficient * 2^512 for
    // the key, and lane 1 computes coefficient * lagrange[row]. Converting a number to the Montgomery form of lanes.h
    // doubles it, so `factors` is halved first.
    R factors = R::same(R::limbs((big * big).half()));
    factors.set(1, R::limbs((big * lagrange[row]).half()));
    for (u32 side = 0; side < 3; side++) {
      if (system.end - in < 4) return false;
      u32 entries = read<u32>(in);
      if (entries > (u32)(system.end - in) / 36) return false;
      while (entries--) {
        u32 wire = read<u32>(in);
        if (wire >= system.wires) return false;
        const R products = (R::same(R::limbs(read<Fr>(in))) * factors).centred();
        sums[side][wire] = sums[side][wire] + R::number(products.get(1));
        if (side < 2) out.put(side), out.put(row), out.put(wire), out.put(R::number(products.get(0)));
      }
    }
  }
  // Add one row for each wire that holds a public signal or the constant 1. The extra rows make the polynomials of
  // these wires linearly independent, as Groth16 requires.
  for (u32 wire = 0, row = system.count; wire <= system.publics; wire++, row++) {
    sums[0][wire] = sums[0][wire] + lagrange[row];
    out.put(0), out.put(row), out.put(wire), out.put(big);
  }
  u32 entries = (out.at - out.start) / 44;
  __builtin_memcpy(out.start, &entries, 4);
  out.end();
  return true;
}

static Jacobian<Fq2> generator2() {
  const Fq x[2] = {{{0x46debd5cd992f6ed, 0x674322d4f75edadd, 0x426a00665e5c4479, 0x1800deef121f1e76}},
                   {{0x97e485b7aef312c2, 0xf1aa493335a9e712, 0x7260bfb731fb5d25, 0x198e9393920d483a}}};
  const Fq y[2] = {{{0x4ce6cc0166fa7daa, 0xe3d1e7690c43d37b, 0x4aab71808dcb408f, 0x12c85ea5db8c6deb}},
                   {{0x55acdadcd122975b, 0xbc4b313370b38ef3, 0xec9e99ad690c3395, 0x090689d0585ff075}}};
  const Fq big = Fq::entry();
  return {{big * x[0], big * x[1]}, {big * y[0], big * y[1]}, Fq2::one()};
}

static char *key;

// Returns whether this processor has fused multiply-add, which the module needs. Call this function first.
EXPORT(usable) int usable() { return roundsOnce(); }

// Makes the proving key for an r1cs file. Returns the key's length in bytes, or 0 if the file is invalid.
// `random` points to four blocks of 64 random bytes, for the secrets tau, alpha, beta and delta.
// The function may overwrite any memory that follows the r1cs file.
EXPORT(make) u32 make(const Fr *random, const char *r1cs, u32 size) {
  System system;
  if (!system.open(r1cs, size)) return 0;
  used = (u64)r1cs + size;
  const u32 wires = system.wires, publics = system.publics;
  const Fr one = Fr::one(), big = Fr::entry();
  Fr secret[4];
  for (int i = 0; i < 4; i++) secret[i] = big * random[2 * i] + big * big * random[2 * i + 1]; // low + 2^256 * high
  const Fr &tau = secret[0], &alpha = secret[1], &beta = secret[2], &delta = secret[3];

  u32 domain = 1, log = 0;
  while (domain < system.count + publics + 1) domain *= 2, log++;
  // The number 5 generates the multiplicative group, whose order is r - 1 = 2^28 * odd. So 5^odd has order 2^28.
  u64 odd[4];
  for (int i = 0; i < 4; i++) odd[i] = PrimeR::p[i] >> 28 | (i < 3 ? PrimeR::p[i + 1] << 36 : 0);
  Fr root = Fr::of(5).power(odd), power = tau;
  for (u32 i = 28; i > log + 1; i--) root = root.square(); // afterwards, root has order 2 * domain
  for (u32 i = 0; i < log; i++) power = power.square();
  // Let n be the domain size. Each n-th root of unity x has a Lagrange polynomial, whose value at tau is
  // ((tau^n - 1) / n) * x / (tau - x). snarkjs represents the quotient polynomial by its values at the odd powers of
  // `root`, which is a 2n-th root of unity.
  const Fr n = Fr::of(domain), step = root.square();
  const Fr *lagrange = fractions(domain, tau, (power - one) * n.inverse(), one, step);
  const Fr *quotient = fractions(domain, tau, (power.square() - one) * (n.twice() * delta).inverse(), root, step);

  Multiples<G1> &g1 = *(Multiples<G1> *)allocate(sizeof(Multiples<G1>));
  Multiples<G2> &g2 = *(Multiples<G2> *)allocate(sizeof(Multiples<G2>));
  g1.start({Fq::one(), Fq::of(2), Fq::one()});
  g2.start(generator2());
  Fr *a = numbers(wires), *b = numbers(wires), *c = numbers(wires), *const sums[3] = {a, b, c};
  for (Fr *s : sums) __builtin_memset(s, 0, wires * sizeof(Fr));

  // A matrix entry takes 36 bytes in the r1cs file and 44 bytes in the key. The points of one wire take 320 bytes.
  key = allocate(2048 + size / 36 * 44ull + (publics + 1) * 44ull + wires * 320ull + domain * 64ull);
  Writer out = {key};
  const char magic[8] = {'z', 'k', 'e', 'y', 1};
  out.put(magic), out.put(10); // the number of sections
  out.begin(1), out.put(1), out.end(); // Groth16
  out.begin(2);
  out.put(32), out.put(PrimeQ::p), out.put(32), out.put(PrimeR::p);
  out.put(wires), out.put(publics), out.put(domain);
  out.at = g1.write(out.at, &alpha, 1);
  out.at = g1.write(out.at, &beta, 1);
  out.at = g2.write(out.at, &beta, 1);
  out.at = g2.write(out.at, &one, 1);
  out.at = g1.write(out.at, &delta, 1);
  out.at = g2.write(out.at, &delta, 1);
  out.end();
  // In the file, the points of the public signals come before the matrices. But these points depend on the results of
  // writeMatrices(), so reserve space for the points now and write them later.
  out.begin(3);
  char *publicPoints = out.at;
  out.at += (publics + 1) * sizeof(Point<Fq>);
  out.end();
  if (!writeMatrices(out, system, lagrange, sums)) return 0;
  const Fr inverse = delta.inverse();
  for (u32 i = 0; i < wires; i++) c[i] = (beta * a[i] + alpha * b[i] + c[i]) * (i > publics ? inverse : one);
  g1.write(publicPoints, c, publics + 1);
  out.begin(5), out.at = g1.write(out.at, a, wires), out.end();
  out.begin(6), out.at = g1.write(out.at, b, wires), out.end();
  out.begin(7), out.at = g2.write(out.at, b, wires), out.end();
  out.begin(8), out.at = g1.write(out.at, c + publics + 1, wires - publics - 1), out.end();
  out.begin(9), out.at = g1.write(out.at, quotient, domain), out.end();
  // Section 10 lists the contributions to a setup ceremony. This key has none, so the section contains only zeros.
  const char none[68] = {};
  out.begin(10), out.put(none), out.end();
  return out.at - key;
}

// Returns the address of the key that make() wrote.
EXPORT(address) const char *address() { return key; }
