project('praetor', 'cpp',
  version: '0.1.0',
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
    # Most of a source's time goes into headers: several are compiled as one.
    # More at a time build faster anew, fewer after an edit.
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

# A node keeps its code in memory, so it carries none that nothing calls.
if get_option('optimization') != '0'
  add_project_arguments('-ffunction-sections', '-fdata-sections',
    language: 'cpp')
  add_project_link_arguments('-Wl,--gc-sections', language: 'cpp')
endif

# Instrumented trees are built whole and seldom edited: in larger units, what
# headers bring along is compiled less often.
is_instrumented = get_option('b_sanitize') != 'none'

threads = dependency('threads')

# The folders, lowest first: a folder may use only those above its line.
subdir('protocol')
subdir('storage')
subdir('http')
subdir('dns')
subdir('actors')
subdir('tests')
subdir('scripts/packaging')
