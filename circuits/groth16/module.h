// Shared definitions for the WebAssembly modules, which have no C++ standard library.
#pragma once

// Makes a function callable from JavaScript under its own name.
#define EXPORT(name) extern "C" __attribute__((export_name(#name)))

inline void *operator new(__SIZE_TYPE__, void *at) noexcept { return at; }

extern "C" int memcmp(const void *a, const void *b, __SIZE_TYPE__ n) {
  const unsigned char *x = (const unsigned char *)a, *y = (const unsigned char *)b;
  for (; n; n--, x++, y++)
    if (*x != *y) return *x - *y;
  return 0;
}
