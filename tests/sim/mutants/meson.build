# The linker takes inline functions from these copies, so without optimization
# they would slow down the whole program.
mutant_options = ['optimization=1', 'unity_size=24']
mutant_args = cxx.get_supported_arguments('-Wno-parentheses-equality')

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
  cpp_args: mutant_args,
    override_options: mutant_options)

# The same for the other diffs. These sources share their object files with
# others that the tests need, so the copies must override them at link time.
# GCC keeps values in registers across the calls within one object file, so all
# files of `answer_store`, and of `server_client`, are copied together.
mutated_sources = {
  'session': [
    'actors/gossip/member_reconciler.cpp', 'actors/gossip/unlisted_nodes.cpp',
    'actors/leader/session_expirer.cpp', 'actors/leader/time_limits.cpp'],
  'agent': [
    'actors/leader/floor_upkeep.cpp', 'actors/serving/blocking_queries.cpp',
    'actors/serving/rpc/hashed_tokens.cpp',
    'actors/lookups/servers/server_answers.cpp',
    'actors/lookups/servers/server_client.cpp',
    'actors/lookups/servers/server_cluster.cpp',
    'actors/lookups/servers/server_dns.cpp',
    'actors/lookups/servers/server_failover.cpp',
    'actors/lookups/servers/server_outage.cpp',
    'actors/lookups/store/grant_table.cpp',
    'actors/lookups/store/store_codec.cpp',
    'actors/lookups/store/store_hashed.cpp',
    'actors/lookups/store/store_reads.cpp',
    'actors/lookups/store/store_views.cpp',
    'actors/lookups/store/store_updates.cpp',
    'actors/lookups/store/store_upkeep.cpp', 'protocol/agent/resuming.cpp',
    'protocol/agent/syncing.cpp', 'storage/state/acl/token_version.cpp',
    'storage/state/restore/generation.cpp'],
}
mutant_libs = [raft_mutants_lib]
foreach kind, paths : mutated_sources
  originals = []
  copies = []
  foreach path : paths
    originals += files('../../..' / path)
    copies += 'planted_' + kind + '_' + fs.name(path)
  endforeach
  planted = custom_target(kind + '_mutants', input: [kind + '.diff', originals],
    output: [kind + '_names.cpp'] + copies,
    command: [find_program('plant.py'), '@INPUT@', '--', '@OUTPUT@'])
  mutant_libs += static_library(kind + '_mutants', planted,
    include_directories: root_include, dependencies: all_deps,
    build_by_default: false, cpp_args: mutant_args,
    override_options: mutant_options)
endforeach
