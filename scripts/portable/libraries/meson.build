# The libraries that Debian ships only in shared form. toolchain.py unpacks
# their sources into a copy of this directory. The headers are Debian's.
project('libraries', 'cpp', default_options: ['cpp_std=c++17', 'debug=false',
  'optimization=2', 'warning_level=0', 'b_staticpic=false', 'unity_size=24'])

add_project_arguments('-w', '-ffunction-sections', '-fdata-sections',
  '-fno-plt', '-fstack-protector-strong', '-D_FORTIFY_SOURCE=2',
  '-fsigned-char', language: 'cpp')

# Without `install`, an archive only refers to its object files.
static_library('compat', 'compat.cpp', install: true)
static_library('spdlog', 'fmtlib/src/format.cc', 'spdlog/src/spdlog.cpp',
  'spdlog/src/stdout_sinks.cpp', 'spdlog/src/color_sinks.cpp',
  'spdlog/src/async.cpp', cpp_args: '-DSPDLOG_COMPILED_LIB', install: true)

foreach name : ['caf_core', 'caf_io']
  sources = run_command('sh', '-c',
    'find caf/lib@0@/src -name "*.cpp" | LC_ALL=C sort'.format(name),
    check: true).stdout().split()
  static_library(name, sources, install: true,
    override_options: ['cpp_std=c++14', 'unity=on'])
endforeach
