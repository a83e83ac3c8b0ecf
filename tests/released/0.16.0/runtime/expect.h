// EXPECT(condition) ends the program with exit code 1 if the condition is false.
#pragma once
#include <cstdio>
#include <cstdlib>

inline void expect(bool holds, const char* condition, const char* file, int line) {
  if (holds) return;
  static_cast<void>(std::fprintf(stderr, "%s:%d: this should hold: %s\n", file, line, condition));
  std::_Exit(1);
}

#define EXPECT(...) expect(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__, __FILE__, __LINE__)
