fs = import('fs')

# Meson has no globs and wants lists, so that ninja sees a new file. Here the
# files are found when meson runs: a test that nobody listed would never run
# and nobody would notice. scripts/test runs meson again when a file came or
# went.
found = run_command('sh', '-c', 'find . -name "*.cpp" | LC_ALL=C sort',
  check: true).stdout().strip().split('\n')

# What each layer adds to a test program. With `product_tree`, the libraries
# come from that tree, and this one compiles only the tests.
product = {'protocol': protocol_dep, 'pattern': pattern_dep,
  'storage': storage_dep, 'http': http_dep, 'dns': dns_dep,
  'actors': actors_dep, 'sim': sim_dep}
product_tree = get_option('product_tree')
if product_tree != ''
  archives = {
    'protocol': protocol_libs,
    'pattern': protocol_libs + pattern_lib,
    'storage': protocol_libs + storage_libs,
    'http': protocol_libs + pattern_lib + http_libs,
    'dns': protocol_libs + dns_lib,
    'actors': actors_libs,
    'sim': libs['sim'],
  }
  foreach layer, own_libs : archives
    prebuilt = []
    foreach library : own_libs
      directory = fs.name(fs.parent(library.full_path()))
      prebuilt += cxx.find_library(library.name(), static: true,
        dirs: product_tree / directory)
    endforeach
    product += {layer: declare_dependency(dependencies: prebuilt
      + product[layer].partial_dependency(compile_args: true, includes: true,
        link_args: true))}
  endforeach
endif
is_unoptimized = get_option('optimization') == '0' and product_tree == ''

# Unit tests take longer to compile than to run, so they are not optimized.
# Simulations are, where the tree is. One unity size in all build trees means
# that private names collide in all of them or in none.
test_options = ['optimization=0', 'unity_size=24']
sim_options = get_option('optimization') == '0' ? test_options : [
  'optimization=1', 'unity_size=24']
# Each assertion is one call, not an object and a handler of exceptions.
test_args = ['-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS']
if is_unoptimized
  test_args += '-DPRAETOR_UNOPTIMIZED' # simulations then try fewer cases
endif
# Undefined behaviour is looked for in the code under test. In the tests' own,
# it would double the time that they take to compile. Doctest names the lines
# of tests without debug information.
if is_instrumented
  test_args += ['-fno-sanitize=undefined', '-g0']
endif

ubsan = 'halt_on_error=1:abort_on_error=1:print_stacktrace=1'
# Stack frames on the heap would slow every call of unoptimized code.
asan = 'halt_on_error=1:abort_on_error=1:detect_stack_use_after_return=0'
lower_environment = environment({
  'ASAN_OPTIONS': asan,
  'UBSAN_OPTIONS': ubsan,
})
# Loops that are stopped and CAF's clock own messages that nobody will take.
actors_environment = environment({
  'ASAN_OPTIONS': asan + ':detect_leaks=0',
  'UBSAN_OPTIONS': ubsan + ':suppressions='
    + meson.project_source_root() / 'scripts' / 'ubsan.supp',
})

main_lib = static_library('tests_main', 'main.cpp', cpp_args: test_args,
  include_directories: root_include, override_options: test_options,
  build_by_default: false)

# The sources of support/ by the lowest layer whose tests can link them.
support_layers = {
  'cluster': 'protocol', 'gossip_trial': 'protocol', 'gossip_world': 'protocol',
  'model_trace': 'protocol', 'raft_hunt': 'protocol', 'state_world': 'storage',
}
support = {}
foreach layer : ['protocol', 'storage', 'actors']
  sources = []
  foreach file : found
    if (file.startswith('./support/')
        and support_layers.get(fs.stem(file), 'actors') == layer)
      sources += file
    endif
  endforeach
  support += {layer: declare_dependency(dependencies: product[layer],
    link_with: static_library('tests_support_' + layer, sources,
      cpp_args: test_args, override_options: sim_options,
      dependencies: product[layer], build_by_default: false))}
endforeach

# Below the actors nothing links CAF, and the suppressions that CAF needs
# would hide reports of ours there.
lower_deps = [support['protocol'], support['storage'], product['http'],
  product['dns']]
all_deps = lower_deps + [support['actors'], product['sim']]

# What the tests of each directory of unit/ link: its layer and those below.
layer_deps = {
  'protocol': [support['protocol'], product['pattern']],
  'storage': [support['storage'], product['pattern']],
  'http': [product['http']],
  'dns': [product['dns']],
  'actors': all_deps,
}
actors_pch = 'unit/actors/pch/actors.h'

# One program for each directory: linking costs more than compiling.
core_programs = []
foreach layer, deps : layer_deps
  has_actors = layer == 'actors'
  sources = []
  foreach file : found
    if file.startswith('./unit/@0@/'.format(layer))
      sources += file
    endif
  endforeach
  program = executable('unit_' + layer, sources, cpp_args: test_args,
    cpp_pch: has_actors ? actors_pch : precompiled['tests'],
    link_with: main_lib, dependencies: deps, build_by_default: false,
    override_options: test_options)
  core_programs += program
  test('unit_' + layer, program, suite: 'unit', timeout: 2400,
    env: has_actors ? actors_environment : lower_environment)
  if is_dev
    # `scripts/test FILE` names that file in the source of this program.
    chosen = meson.current_build_dir() / 'chosen_' + layer + '.cpp'
    run_command('touch', '-a', chosen, check: true)
    executable('chosen_' + layer, chosen, cpp_args: test_args,
      cpp_pch: has_actors ? actors_pch : precompiled['tests'],
      link_with: main_lib, dependencies: deps, build_by_default: false,
      override_options: 'unity=off')
  endif
endforeach

sim_sources = []
mutant_sources = []
foreach file : found
  if file.startswith('./sim/mutants/')
    mutant_sources += file
  elif file.startswith('./sim/')
    sim_sources += file
  endif
endforeach
unit_sim = executable('unit_sim', sim_sources, cpp_args: test_args,
  link_with: main_lib, dependencies: all_deps, build_by_default: false,
  override_options: sim_options)
core_programs += unit_sim
# Under QEMU, the sweeps of applications would exceed their timeout.
is_emulated = host_machine.cpu_family() != build_machine.cpu_family()
# One process for all files would finish long after the other tests.
foreach file : sim_sources
  if is_emulated and fs.stem(file) == 'applications_hunt_test'
    continue
  endif
  test('sim_' + fs.stem(file), unit_sim, env: actors_environment,
    args: ['--source-file=*/' + fs.name(file), '--short-sweeps'],
    suite: ['unit', 'sim'], priority: 1, timeout: 2400)
endforeach
test_programs = core_programs

# Sanitizers make the full sweeps and the search for mutants too slow. These
# tests use every core, which would disturb others.
if not is_instrumented
  subdir('sim/mutants')
  # Mutants bring the Raft core along, so nothing of the real one is linked.
  unit_mutants = executable('unit_mutants', mutant_sources, cpp_args: test_args,
    link_with: main_lib, link_whole: mutant_libs,
    link_args: '-Wl,--allow-multiple-definition', dependencies: all_deps,
    build_by_default: false, override_options: sim_options)
  test_programs += unit_mutants
  if not is_unoptimized and not is_emulated
    core_programs += unit_mutants
    test('sim_agent_mutants_test', unit_mutants, env: actors_environment,
      args: '--source-file=*/agent_mutants_test.cpp', suite: ['unit', 'sim'],
      priority: 1, timeout: 2400)
  endif
  test('unit_mutants', unit_mutants, env: actors_environment,
    suite: ['sim', 'exhaustive'], is_parallel: false, priority: -2,
    timeout: 2400)
  test('sim_full_sweeps', unit_sim,
    args: '--source-file=*_hunt_test.cpp,*/play_test.cpp,*_year_test.cpp',
    suite: ['sim', 'exhaustive'], is_parallel: false, priority: -2,
    timeout: 7200)
endif

subdir('fuzz')

# Everything that the suites `unit`, `sim` and `fuzz` run.
alias_target('test_programs', test_programs)
# What a plain `meson test` runs.
alias_target('core_tests', core_programs)

# A test is in the core tier unless it is in the suite of another tier. A plain
# `meson test` also omits the core end-to-end tests; `--suite` overrides this.
add_test_setup('default', exclude_suites: ['e2e', 'extended', 'exhaustive'],
  is_default: true)

# The end-to-end tests start the real binary. A script gets it as --bin PATH.
e2e_environment = environment({
  # Where clients that others wrote are built.
  'PRAETOR_CLIENTS': meson.project_build_root() / 'clients',
})
if is_instrumented
  e2e_environment.set('ASAN_OPTIONS', asan + ':detect_leaks=0')
  e2e_environment.set('UBSAN_OPTIONS', ubsan + ':suppressions='
    + meson.project_source_root() / 'scripts' / 'ubsan.supp')
endif
e2e_sources = []
foreach file : found
  if file.startswith('./e2e/')
    e2e_sources += file
  endif
endforeach
if e2e_sources.length() > 0
  test('e2e_cpp',
    executable('e2e_cpp', e2e_sources,
      include_directories: root_include, link_with: main_lib,
      dependencies: all_deps, override_options: sim_options,
      build_by_default: false),
    suite: ['e2e', 'extended'], timeout: 900)
endif
e2e_scripts = run_command('sh', '-c',
  'find . -path "./e2e/*_test.py" | LC_ALL=C sort',
  check: true).stdout().strip()
# Each agent has an address of its own, so the tests may run at the same time.
# These load or measure the machine, or boot a second one, and run alone.
e2e_alone = ['bundles_test', 'busy_test', 'churn_test', 'cluster_test',
  'consul_alerts_test',
  'crowd_test', 'docker_test', 'generated_input_test', 'hostile_test',
  'large_commands_test', 'noisy_client_test', 'rolling_agents_test',
  'scale_test']
# The suite `churn` also runs under the sanitizers.
e2e_sanitized = ['churn_test', 'generated_input_test']
# The longest of each tier begin first.
e2e_long = {'large_snapshot_test': 4, 'bad_days_test': 3,
  'package_test': 2, 'ui_test': 1, 'ttl_test': 1,
  'unsupported_release_test': 1}
e2e_exhaustive = ['gibibyte_snapshot_test', 'noisy_client_test',
  'cloud_init_test',
  'docker_workflow_test', 'doctor_sweep_test', 'neighbours_test']
# The files whose tests are all in the extended tier. Other files mark single
# tests with `extended=True`.
e2e_extended = e2e_sanitized + [
  # A browser.
  'picture_test', 'ui_changes_test', 'ui_forms_test', 'ui_incidents_test',
  'ui_failures_test', 'ui_firefox_test', 'ui_live_test', 'ui_permissions_test',
  'ui_seeded_test', 'ui_writes_test',
  'ui_paging_test', 'ui_peers_test', 'ui_test', 'ui_work_test',
  'oidc_clients_test',
  'reverse_proxy_test',
  # Several clusters.
  'oidc_test',
  'acl_custom_templates_test',
  'catalog_xds_test',
  's3_backups_test',
  'enrollment_mistakes_test',
  'enrollment_test',
  'enrollment_trust_test',
  'migration_joining_test',
  'migration_bridge_test', 'restore_findings_test',
  'doctor_faults_test', 'doctor_symptoms_test', 'false_success_test',
  'gateway_federation_test', 'live_migration_test', 'migration_cutover_test',
  'migration_forward_test', 'migration_mirror_test', 'peering_api_test',
  'migration_fence_test', 'migration_mistakes_test', 'migration_phases_test',
  'peering_mesh_test', 'peering_stream_test', 'peering_traffic_test',
  # Packages, containers, namespaces or root.
  'secure_cluster_test',
  'auto_join_test', 'btrfs_test', 'bundles_test', 'container_test',
  'host_setup_test',
  'docker_test', 'failing_disk_test', 'faults_test', 'package_test',
  'hung_follower_test', 'nat_test', 'nsswitch_test',
  # Third-party programs, or an earlier release.
  'check_expectations_test', 'check_tags_test',
  'advisories_mesh_test', 'allocator_test', 'clients_test', 'envoy_test',
  'grpc_test', 'model_test', 'rolling_agents_test',
  'consul_alerts_test', 'envoy_reconnect_test',
  'gateways_test', 'monitoring_test', 'nomad_test',
  'terraform_test', 'upgrade_test', 'vault_test', 'migration_vault_test',
  'outage_traffic_test', 'restore_gates_test',
  'zones_and_floors_traffic_test',
  # Heavy load.
  'busy_test', 'crowd_test', 'hostile_test', 'large_commands_test',
  'scale_test',
  # Hundreds of processes.
  'cli_help_test', 'consul_inventory_test', 'responses_test', 'lab_test',
  # A minute or more.
  'advisories_limits_test', 'bad_days_test', 'journal_expiry_test',
  'journal_test', 'lost_servers_test', 'members_test', 'permissions_test',
  'wire_permissions_test',
]
python = find_program('python3')
foreach file : e2e_scripts.split()
  name = fs.stem(file)
  suites = e2e_sanitized.contains(name) ? ['e2e', 'churn'] : ['e2e']
  # The name, the arguments and the suites of each run of this file.
  if e2e_exhaustive.contains(name)
    runs = [[name, [], ['exhaustive']]]
  elif e2e_extended.contains(name)
    runs = [[name, [], suites + 'extended']]
  else
    runs = [[name, ['--tier=core'], suites]]
    if fs.read(file).contains('extended=True')
      runs += [[name + '_extended', ['--tier=extended'], suites + 'extended']]
    endif
  endif
  is_alone = e2e_alone.contains(name)
  foreach run : runs
    test('e2e_' + run[0], python,
      args: [files(file), '--bin', praetor_exe.full_path()] + run[1],
      env: e2e_environment, depends: praetor_exe, suite: run[2],
      is_parallel: not is_alone,
      priority: is_alone ? -1 : e2e_long.get(name, 0),
      timeout: e2e_exhaustive.contains(name) ? 3600 : 1200)
  endforeach
endforeach

# Only in the trees of `scripts/build --portable`.
if meson.get_external_property('portable', false)
  foreach name : ['portable_builds', 'release_packages']
    test(name, python, suite: 'portable', is_parallel: false,
      args: [meson.current_source_dir() / 'e2e' / name + '.py', '--bin',
        meson.project_build_root() / 'dist/bin/praetor'],
      env: e2e_environment, timeout: 3600)
  endforeach
endif

# Benchmarks are built when asked for by name, as BUILD/tests/NAME.
foreach file : found
  if file.startswith('./bench/')
    executable(fs.stem(file), file, dependencies: all_deps,
      build_by_default: false)
  endif
endforeach
