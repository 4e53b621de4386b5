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
  override_options: ['optimization=1', 'unity_size=19'])

# The same for session.diff. These sources share their object files with
# others that the tests need, so the copies must override them at link time.
session_sources = files(
  '../../../actors/gossip/member_reconciler.cpp',
  '../../../actors/gossip/unlisted_nodes.cpp',
  '../../../actors/leader/session_expirer.cpp',
  '../../../actors/leader/time_limits.cpp')
copies = []
foreach file : session_sources
  copies += 'planted_' + fs.name(file)
endforeach
planted = custom_target('session_mutants',
  input: ['session.diff', session_sources],
  output: ['session_names.cpp'] + copies,
  command: [find_program('plant.py'), '@INPUT@', '--', '@OUTPUT@'])
session_mutants_lib = static_library('session_mutants', planted,
  include_directories: root_include, dependencies: all_deps,
  build_by_default: false, override_options: sim_options + ['unity=off'])
