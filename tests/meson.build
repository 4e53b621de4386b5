fs = import('fs')

# Meson has no globs and wants lists, so that ninja sees a new file. Here the
# files are found when meson runs: a test that nobody listed would never run
# and nobody would notice. scripts/test runs meson again when a file came or
# went.
found = run_command('sh', '-c', 'find . -name "*.cpp" | LC_ALL=C sort',
  check: true).stdout().strip().split('\n')

# Unit tests take longer to compile than to run, so they are not optimized.
# Simulations are, except with sanitizers. One unity size in all build trees
# means that private names collide in all of them or in none.
test_options = ['optimization=0', 'unity_size=24']
sim_options = is_instrumented ? test_options : [
  'optimization=1', 'unity_size=24']
# Each assertion is one call, not an object and a handler of exceptions.
test_args = ['-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS']
# Undefined behaviour is looked for in the code under test. In the tests' own,
# it would double the time that they take to compile. Doctest names the lines
# of tests without debug information.
if is_instrumented
  test_args += ['-fno-sanitize=undefined', '-g0']
endif

# Below the actors nothing links CAF, and the suppressions that CAF needs
# would hide reports of ours there.
lower_deps = []
foreach folder : ['protocol', 'storage', 'http', 'dns']
  if is_variable(folder + '_dep')
    lower_deps += get_variable(folder + '_dep')
  endif
endforeach
all_deps = lower_deps
if is_variable('actors_dep')
  all_deps += actors_dep
endif
if is_variable('sim_dep')
  all_deps += sim_dep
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
support_sources = []
foreach file : found
  if file.startswith('./support/')
    support_sources += file
  endif
endforeach
support_libs = []
if support_sources.length() > 0
  # The linker takes from it what a test uses, so one library serves those
  # with and those without CAF.
  support_libs += static_library('tests_support', support_sources,
    cpp_args: test_args, include_directories: root_include,
    override_options: sim_options, dependencies: all_deps,
    build_by_default: false)
endif
test_libs = [main_lib] + support_libs

subdir('sim/mutants')

# Executable, the folders of its tests, the library it needs. One for each
# folder and not one for each file: linking costs more than compiling.
units = [
  ['unit_protocol', './unit/protocol/', 'protocol_dep'],
  ['unit_storage', './unit/storage/', 'storage_dep'],
  ['unit_http', './unit/http/', 'http_dep'],
  ['unit_dns', './unit/dns/', 'dns_dep'],
  ['unit_actors', './unit/actors/', 'actors_dep'],
  ['unit_sim', './sim/', 'protocol_dep'],
  ['unit_mutants', './sim/mutants/', 'protocol_dep'],
]
test_programs = []
core_programs = []
foreach unit : units
  # Sanitizers make the hunts for mutants too slow.
  if is_instrumented and unit[0] == 'unit_mutants'
    continue
  endif
  unit_sources = []
  foreach file : found
    is_mutant = file.startswith('./sim/mutants/')
    if file.startswith(unit[1]) and is_mutant == (unit[0] == 'unit_mutants')
      unit_sources += file
    endif
  endforeach
  if unit_sources.length() > 0 and is_variable(unit[2])
    with_actors = unit[0] in ['unit_actors', 'unit_sim', 'unit_mutants']
    # Mutants bring the Raft core along, so nothing of the real one is linked.
    has_mutants = unit[0] == 'unit_mutants'
    own_core = has_mutants ? [raft_mutants_lib, session_mutants_lib] : []
    is_sim = unit[1].startswith('./sim/')
    unit_exe = executable(unit[0], unit_sources, cpp_args: test_args,
      include_directories: root_include, link_with: test_libs,
      link_whole: own_core,
      cpp_pch: unit[0] == 'unit_actors' ? 'unit/actors/pch/actors.h' : [],
      link_args: has_mutants ? ['-Wl,--allow-multiple-definition'] : [],
      dependencies: with_actors ? all_deps : lower_deps,
      build_by_default: false,
      override_options: is_sim ? sim_options : test_options)
    test_programs += unit_exe
    if has_mutants
      # It uses every core, which would disturb the end-to-end tests.
      test(unit[0], unit_exe, env: actors_environment,
        suite: ['sim', 'exhaustive'], is_parallel: false, priority: -2,
        timeout: 2400)
      continue
    endif
    core_programs += unit_exe
    if not is_sim
      test(unit[0], unit_exe, suite: 'unit', timeout: 2400,
        env: with_actors ? actors_environment : lower_environment)
    elif is_instrumented
      # One process for all files would finish long after the other tests.
      foreach file : unit_sources
        test('sim_' + fs.stem(file), unit_exe, env: actors_environment,
          args: ['--source-file=*/' + fs.name(file), '--short-sweeps'],
          suite: ['unit', 'sim'], priority: 1, timeout: 2400)
      endforeach
    else
      test(unit[0], unit_exe, args: '--short-sweeps', suite: ['unit', 'sim'],
        priority: 1, timeout: 2400)
      test('sim_full_sweeps', unit_exe,
        args: '--source-file=*_hunt_test.cpp,*/play_test.cpp',
        suite: ['sim', 'exhaustive'], is_parallel: false, priority: -2,
        timeout: 2400)
    endif
  endif
endforeach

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
binary = is_variable('praetor_exe') ? praetor_exe.full_path() : (
  meson.project_build_root() / 'praetor')
e2e_depends = is_variable('praetor_exe') ? [praetor_exe] : []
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
      include_directories: root_include, link_with: test_libs,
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
  'crowd_test', 'docker_test', 'generated_input_test', 'hostile_test',
  'large_commands_test', 'scale_test']
# The suite `churn` also runs under the sanitizers.
e2e_sanitized = ['churn_test', 'generated_input_test']
# The longest of each tier begin first.
e2e_long = {'large_snapshot_test': 4, 'bad_days_test': 3,
  'package_test': 2, 'ui_test': 1, 'ttl_test': 1}
e2e_exhaustive = ['gibibyte_snapshot_test', 'model_test']
# The files whose tests are all in the extended tier. Other files mark single
# tests with `extended=True`.
e2e_extended = e2e_sanitized + [
  # A browser.
  'picture_test', 'ui_changes_test', 'ui_forms_test', 'ui_incidents_test',
  'ui_failures_test',
  'ui_paging_test', 'ui_peers_test', 'ui_test', 'ui_work_test',
  'oidc_clients_test',
  'reverse_proxy_test',
  # Several clusters.
  'oidc_test',
  'acl_custom_templates_test',
  'catalog_xds_test',
  'enrollment_mistakes_test',
  'enrollment_test',
  'migration_bridge_test', 'restore_findings_test',
  'doctor_faults_test', 'false_success_test',
  'gateway_federation_test', 'live_migration_test', 'migration_cutover_test',
  'migration_forward_test', 'migration_mirror_test', 'peering_api_test',
  'migration_fence_test', 'migration_mistakes_test', 'migration_phases_test',
  'peering_mesh_test', 'peering_stream_test', 'peering_traffic_test',
  # Packages, containers, namespaces or root.
  'secure_cluster_test',
  'auto_join_test', 'btrfs_test', 'bundles_test', 'container_test',
  'host_setup_test',
  'docker_test', 'failing_disk_test', 'faults_test', 'package_test',
  'nat_test', 'nsswitch_test',
  # Third-party programs, or an earlier release.
  'check_expectations_test', 'check_tags_test',
  'advisories_mesh_test', 'allocator_test', 'clients_test', 'envoy_test',
  'grpc_test',
  'gateways_test', 'monitoring_test', 'nomad_test',
  'terraform_test', 'upgrade_test', 'vault_test', 'migration_vault_test',
  'restore_gates_test',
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
    test('e2e_' + run[0], find_program('python3'),
      args: [files(file), '--bin', binary] + run[1],
      env: e2e_environment, depends: e2e_depends, suite: run[2],
      is_parallel: not is_alone,
      priority: is_alone ? -1 : e2e_long.get(name, 0), timeout: 1200)
  endforeach
endforeach

# Only in the trees of `scripts/build --portable`.
if meson.get_external_property('portable', false)
  foreach name : ['portable_builds', 'release_packages']
    test(name, find_program('python3'), suite: 'portable', is_parallel: false,
      args: [meson.current_source_dir() / 'e2e' / name + '.py', '--bin',
        meson.project_build_root() / 'dist/bin/praetor'],
      env: e2e_environment, timeout: 3600)
  endforeach
endif

# Benchmarks are built when asked for by name, as BUILD/tests/NAME.
foreach file : found
  if file.startswith('./bench/')
    executable(fs.stem(file), file, include_directories: root_include,
      link_with: support_libs, dependencies: all_deps,
      build_by_default: false)
  endif
endforeach
