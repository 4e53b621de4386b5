# Copies of the Raft core with the faults of raft.diff, each with a switch.
raft_sources = files(run_command('sh', '-c', 'ls ../../../protocol/raft/*.cpp',
  check: true).stdout().split())
copies = []
foreach file : raft_sources
  copies += 'planted_' + fs.name(file)
endforeach
planted = custom_target('raft_mutants',
  input: ['raft.diff', raft_sources], output: ['names.cpp'] + copies,
  command: [find_program('plant.py'), '@INPUT@', '--', '@OUTPUT@'])
raft_mutants_lib = static_library('raft_mutants', planted,
  include_directories: root_include, build_by_default: false,
  override_options: test_options + ['unity_size=19'])
