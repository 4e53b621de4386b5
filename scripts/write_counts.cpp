// For scripts/train. The program ends by `_exit`, which would not write the
// counts of its branches.

extern "C" void __gcov_dump();
extern "C" [[noreturn]] void __real__exit(int code);

extern "C" [[noreturn]] void __wrap__exit(int code) {
  __gcov_dump();
  __real__exit(code);
}
