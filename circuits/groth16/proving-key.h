// A snarkjs proving key (.zkey, Groth16 on BN254) in memory. The caller reads the file and adds its sections one by one.
#pragma once
#include "curve.h"

struct Coefficient {
  Fr stored;   // as in StoredEntry
  Limbs limbs; // in the Montgomery form of lanes.h
};

// An entry of the matrix A or B. The entries take up half of the key file, but they have only a few distinct
// coefficients. To save memory, entries share their coefficients. Each coefficient is stored directly after the first
// entry that uses it.
struct Entry {
  u32 column : 31, matrix : 1;
  const Coefficient *coefficient;

  const Entry *next() const { return (const void *)coefficient == this + 1 ? (const Entry *)(coefficient + 1) : this + 1; }
};

// An entry as the file stores it. The value is the coefficient times 2^512.
struct __attribute__((packed)) StoredEntry {
  u32 matrix, row, column;
  Fr value;
};

struct Key {
  const char *section[10]; // indexed by the section numbers of the zkey format; section 2 is the header
  u32 length[10];
  u32 variables, publics, domain;
  const Entry **rowStart; // the first entry of each row; an extra element marks the end of the last row

  void clear() { __builtin_memset(this, 0, sizeof *this); }

  // Adds any section except the matrices. Returns false for a repeated section or an unsupported header.
  bool addSection(u32 type, const char *data, u32 size) {
    if (type >= 10) return true;
    if (section[type]) return false;
    section[type] = data, length[type] = size;
    if (type != 2) return true;
    if (size != 660 || __builtin_memcmp(data + 4, PrimeQ::p, 32) || __builtin_memcmp(data + 40, PrimeR::p, 32)) return false;
    __builtin_memcpy(&variables, data + 72, 4);
    __builtin_memcpy(&publics, data + 76, 4);
    __builtin_memcpy(&domain, data + 80, 4);
    return publics < variables && domain >= 256 * LANES && domain <= 1u << 22 && !(domain & (domain - 1));
  }

  // Returns the maximum number of bytes that addEntries() writes for `count` entries.
  u32 entriesSize(u32 count) const { return (domain + 2) * sizeof(Entry *) + count * (sizeof(Entry) + sizeof(Coefficient)); }

  // Converts `count` matrix entries to the compact type Entry, and writes them at `out`. Returns the address after the
  // written data, or null if an entry is invalid. The next call must pass the returned address as `out`.
  void *addEntries(const StoredEntry *in, u32 count, void *out) {
    if (!rowStart) rowStart = (const Entry **)out, end = (Entry *)(rowStart + domain + 2);
    else if (out != end) return nullptr;
    for (; count; count--, in++) {
      if (in->matrix > 1 || in->row >= domain || in->row + 1 < rows || in->column >= variables) return nullptr;
      while (rows <= in->row) rowStart[rows++] = end;
      *end = {in->column, in->matrix, shared(in->value, (Coefficient *)(end + 1))};
      end = (Entry *)end->next();
    }
    return end;
  }

  // Returns whether the key is complete.
  bool finish() {
    if (!rowStart || length[1] != 4 || __builtin_memcmp(section[1], "\1\0\0\0", 4)) return false;
    while (rows <= domain) rowStart[rows++] = end;
    u64 v = variables;
    return length[5] == v * 64 && length[7] == v * 128 && length[8] == (v - publics - 1) * 64 &&
           length[9] == (u64)domain * 64;
  }

  template <class F> Point<F> headerPoint(int at) const {
    Point<F> p;
    __builtin_memcpy(&p, section[2] + at, sizeof p);
    return p;
  }

private:
  static const int hashBits = 16, probes = 8;
  const Coefficient *known[(1 << hashBits) + probes];
  Entry *end;
  u32 rows;

  // Returns a known coefficient with the value `stored`. If none is found, writes the coefficient at the address `free`.
  const Coefficient *shared(Fr stored, Coefficient *free) {
    const Coefficient **slot = known + (stored.v[0] * 0x9e3779b97f4a7c15 >> (64 - hashBits));
    for (int i = 0; i < probes && *slot; i++, slot++)
      if ((*slot)->stored == stored) return *slot;
    *free = {stored, Lanes<PrimeR>::limbs(stored.plain().half())};
    return *slot = free;
  }
};
