# A target NAME_fuzz.cpp defines LLVMFuzzerTestOneInput. Everywhere it is run by
# a replay program, which needs no fuzzer; with the option `fuzzers` and clang
# it also becomes NAME_fuzz, which is libFuzzer's.
if get_option('fuzzers') and cxx.get_id() != 'clang'
  error('the option "fuzzers" needs clang: CXX=clang++ meson setup ...')
endif

# Readers of configuration and scenarios, and what CAF reads. What needs no CAF
# is linked without it, as the unit tests are.
fuzz_with_actors = ['config', 'containers', 'cutover', 'docker', 'link',
  'node', 'outage', 'script']

# Under the sanitizers, these take more than a millisecond for each input.
slow_fuzz_targets = ['acl', 'archive', 'config', 'consul', 'cutover', 'history',
  'json', 'peering_stream', 'snapshot', 'template', 'wal']

# One program for many targets: headers and linking cost more than they do.
foreach program : ['replay', 'replay_actors']
  needs_actors = program == 'replay_actors'
  names = []
  sources = ''
  entries = ''
  foreach file : found
    if file.startswith('./fuzz/') and file.endswith('_fuzz.cpp')
      name = fs.stem(file).replace('_fuzz', '')
      if fuzz_with_actors.contains(name) == needs_actors
        names += name
        sources += '''#define LLVMFuzzerTestOneInput fuzz_@0@
#include "tests/fuzz/@0@_fuzz.cpp"
#undef LLVMFuzzerTestOneInput

'''.format(name)
        entries += '    {"@0@", fuzz_@0@},\n'.format(name)
      endif
    endif
  endforeach
  targets = configure_file(input: 'replay_targets.cpp.in',
    output: program + '_targets.cpp', configuration: {
      'program': program, 'sources': sources, 'names': entries})
  replay = executable(program, targets, 'replay_main.cpp',
    include_directories: root_include,
    dependencies: needs_actors ? all_deps : lower_deps,
    build_by_default: false, override_options: sim_options)
  test_programs += replay
  foreach name : names
    mutations = slow_fuzz_targets.contains(name) ? '2000' : '20000'
    test(name + '_replay', replay,
      args: [name, meson.current_source_dir() / 'corpus' / name, mutations],
      env: needs_actors ? actors_environment : lower_environment,
      suite: 'fuzz', timeout: 900)
    if get_option('fuzzers')
      executable(name + '_fuzz', name + '_fuzz.cpp',
        include_directories: root_include,
        dependencies: needs_actors ? all_deps : lower_deps,
        link_args: '-fsanitize=fuzzer')
    endif
  endforeach
endforeach
