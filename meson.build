project('praetor', 'cpp',
  version: '0.6.0',
  # The owner's to choose. This is the one place that names it: packages tell
  # what stands here.
  license: 'not chosen yet',
  meson_version: '>=1.0.0',
  default_options: [
    'cpp_std=c++20', 'warning_level=2', 'werror=false',
    # What is left out of -O3 is more code in memory, not speed.
    'buildtype=release', 'optimization=2', 'b_ndebug=false',
    # Code for shared libraries may not be inlined into its neighbours.
    'default_library=static', 'b_staticpic=false',
    # Of tests; the program's units are in scripts/units.txt.
    'unity=on', 'unity_size=16',
  ])

cxx = meson.get_compiler('cpp')
root_include = include_directories('.')
# The last one has the compiler take a gigabyte before it collects garbage.
add_project_arguments(
  cxx.get_supported_arguments('-Werror=unused-result', '-Werror=switch',
    '-Wno-unused-parameter', '-Wno-missing-field-initializers',
    '--param=ggc-min-heapsize=1000000'),
  language: 'cpp')

# Newer versions of Meson turn on the assertions of libstdc++. One of them fails
# in CAF 0.17.6, which dereferences a null pointer to an empty tuple when it
# starts an actor without arguments.
add_project_arguments('-U_GLIBCXX_ASSERTIONS', language: 'cpp')

# Servers must compute the same state on every architecture. On arm64, `char`
# is unsigned by default, and a fused multiply-add rounds differently.
if host_machine.cpu_family() != 'x86_64'
  add_project_arguments('-fsigned-char', '-ffp-contract=off', language: 'cpp')
endif
if host_machine.cpu_family() == 'aarch64'
  add_project_arguments('-march=armv8-a+crc', language: 'cpp')
endif

# A node keeps its code in memory, so it carries none that nothing calls.
if get_option('optimization') != '0'
  add_project_arguments('-ffunction-sections', '-fdata-sections',
    language: 'cpp')
  add_project_link_arguments('-Wl,--gc-sections', language: 'cpp')
  # A call into a shared library then takes one jump, not two.
  add_project_arguments('-fno-plt', language: 'cpp')
endif

is_instrumented = get_option('b_sanitize') != 'none'
# Older versions of Clang lack GCC's macro.
if (get_option('b_sanitize').contains('address')
    and cxx.get_define('__SANITIZE_ADDRESS__', args: '-fsanitize=address') == '')
  add_project_arguments('-D__SANITIZE_ADDRESS__', language: 'cpp')
endif

# The tree of `scripts/build --dev`, where a source may be compiled alone.
is_dev = get_option('dev')

# The units of each library. They are written before every build, so a new
# source has to be listed nowhere.
write_units = find_program('scripts/units.py')
unit_names = run_command(write_units, '--list', meson.project_build_root(),
  check: true).stdout().split()
# Meson runs again when a file that it has read changes.
fs = import('fs')
fs.read('scripts/units.txt')
written_units = custom_target('units', output: unit_names,
  command: [write_units, '@OUTDIR@'], build_always_stale: true)
units_of = {}
foreach place : range(unit_names.length())
  name = unit_names[place].split('-')[0]
  # Each library would precompile its header again.
  name = is_dev ? name.replace('_cold', '') : name
  units_of += {name: units_of.get(name, []) + [written_units[place]]}
endforeach
hot_options = ['unity=off']
cold_options = hot_options
if get_option('optimization') != '0'
  cold_options += 'optimization=1'
endif
# Our code throws nothing. Cleaning up after each call that might would take a
# fifth of the time to compile.
no_exceptions = ['-fno-exceptions']
# A folder has two libraries, which differ by these endings of their names.
heats = {'': {'args': no_exceptions, 'options': hot_options}}
if not is_dev
  heats += {'_cold': {'args': no_exceptions, 'options': cold_options}}
endif

precompiled = {}
foreach name : ['standard', 'http', 'actors', 'tests']
  header = meson.project_source_root() / 'scripts/precompiled' / name + '.h'
  precompiled += {name: is_dev ? header : []}
endforeach
if cxx.get_id() == 'clang'
  # libstdc++ 12 calls its own deprecated functions.
  add_project_arguments('-Wno-deprecated-declarations',
    '-Wno-unused-lambda-capture', language: 'cpp')
  # With a timestamp, ccache would miss after the header was compiled again.
  add_project_arguments('-fpch-instantiate-templates', '-Xclang',
    '-fno-pch-timestamp', language: 'cpp')
  # A precompiled header names its sources by absolute paths. This unused macro
  # keeps ccache from giving it to another checkout, where `#pragma once` would
  # not recognize them.
  add_project_arguments('-DPRAETOR_CHECKOUT=' + meson.project_source_root(),
    language: 'cpp')
endif

threads = dependency('threads')

# The folders, lowest first: a folder may use only those above its line.
subdir('protocol')
subdir('storage')
subdir('http')
subdir('dns')
subdir('actors')
subdir('tests')
subdir('scripts/packaging')
