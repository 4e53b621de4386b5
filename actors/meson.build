caf_core = declare_dependency(dependencies: [
  cxx.find_library('caf_core', has_headers: ['caf/actor_system.hpp']),
  threads,
])
caf_version = cxx.get_define('CAF_VERSION', prefix: '#include <caf/config.hpp>')
assert(caf_version.to_int() == 1706, 'praetor needs CAF 0.17.6')
caf_io = declare_dependency(dependencies: [
  cxx.find_library('caf_io', has_headers: ['caf/io/middleman.hpp']),
  caf_core,
])
libuv = dependency('libuv')
spdlog = dependency('spdlog')
crypto = dependency('libcrypto')
ssl = dependency('libssl')
# Of the compiler: names the functions of a crash.
backtrace = cxx.find_library('backtrace')
if not cxx.has_header('backtrace.h')
  # Only GCC searches the directory in which it installs this header.
  gcc_headers = run_command('g++', '-print-file-name=include', check: true)
  backtrace = declare_dependency(dependencies: backtrace,
    compile_args: ['-idirafter', gcc_headers.stdout().strip()])
endif

# These checks, at each use of a pointer, take a quarter of the time to compile
# what brings CAF along. The address sanitizer sees null pointers as well.
actors_args = is_instrumented ? ['-fno-sanitize=null,alignment,vptr'] : []

actors_uses = [http_dep, dns_dep, storage_dep, caf_io, libuv, spdlog, crypto,
  ssl, backtrace]
libs = {}
foreach part : ['actors', 'sim']
  libs += {part: []}
  foreach ending, heat : heats
    name = part + ending
    libs += {part: libs[part] + static_library('praetor_' + name,
      units_of[name], cpp_args: actors_args + heat['args'],
      cpp_pch: precompiled['actors'], override_options: heat['options'],
      dependencies: actors_uses)}
  endforeach
endforeach
catching_lib = static_library('praetor_catching', units_of['catching'],
  cpp_args: actors_args, override_options: hot_options,
  dependencies: actors_uses)
# A library of its own, so that a new commit recompiles nothing else.
version_source = custom_target('version', output: 'version.cpp',
  command: [find_program('../scripts/version.py'), '@OUTPUT@'],
  build_always_stale: true)
version_lib = static_library('praetor_version', version_source,
  include_directories: root_include, override_options: hot_options)
actors_libs = libs['actors'] + [catching_lib, version_lib]
# Units begin with the prelude by themselves; tests get it here.
actors_dep = declare_dependency(link_with: actors_libs,
  compile_args: ['-include', 'actors/runtime/caf/caf_prelude.hpp'],
  dependencies: actors_uses)
# The simulator: whole servers under CAF's test scheduler.
sim_dep = declare_dependency(link_with: libs['sim'], dependencies: actors_dep)

# Its own `new` and `delete`, where no sanitizer brings them.
allocation = is_instrumented ? [] : static_library('praetor_allocation',
  'allocation.cpp', override_options: hot_options, dependencies: protocol_dep)
praetor_exe = executable('praetor', units_of['program'], cpp_args: actors_args,
  override_options: cold_options, link_whole: allocation,
  link_with: libs['sim'] + actors_libs, dependencies: actors_uses,
  install: true)
