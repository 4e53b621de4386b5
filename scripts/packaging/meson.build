# What is installed beside the binary. Every package is made of this tree.

fs = import('fs')

lib_dir = get_option('prefix') / 'lib'
config_dir = get_option('prefix') / get_option('sysconfdir') / 'praetor.d'
data_dir = get_option('prefix') / get_option('datadir')
doc_dir = data_dir / 'doc' / 'praetor'
man_dir = get_option('prefix') / get_option('mandir')
completions = {
  'praetor.bash': data_dir / 'bash-completion' / 'completions' / 'praetor',
  'praetor.zsh': data_dir / 'zsh' / 'site-functions' / '_praetor',
  'praetor.fish': data_dir / 'fish' / 'vendor_completions.d' / 'praetor.fish',
}

settings = {
  'program': get_option('prefix') / get_option('bindir') / 'praetor',
  'config_dir': config_dir,
  'documents': doc_dir,
  'license': ', '.join(meson.project_license()),
}
configured = {
  'praetor.service': lib_dir / 'systemd' / 'system',
  'praetor.hcl': config_dir,
  'copyright': doc_dir,
}
foreach file, target : configured
  configure_file(input: file + '.in', output: file, configuration: settings,
    install_dir: target)
endforeach
install_data('sysusers.conf', rename: 'praetor.conf',
  install_dir: lib_dir / 'sysusers.d')
install_data('resolved.conf', rename: 'praetor.conf',
  install_dir: lib_dir / 'systemd' / 'resolved.conf.d')
install_subdir('../../docs', install_dir: doc_dir, strip_directory: true)
monitoring_dir = data_dir / 'praetor' / 'monitoring'
install_data('monitoring/alerts.yml', 'monitoring/prometheus.yml',
  install_dir: monitoring_dir)
configure_file(output: 'dashboard.json', capture: true,
  command: [find_program('monitoring/dashboard.py')],
  install_dir: monitoring_dir)
foreach file, target : completions
  install_data('completions' / file, install_dir: fs.parent(target),
    rename: fs.name(target))
endforeach

# The program says itself what the manual pages say, so it has to run here.
if meson.can_run_host_binaries()
  meson.add_install_script('manual.py', praetor_exe.full_path(), man_dir)
else
  warning('manual pages are left out: the program does not run here')
endif
meson.add_install_script('notices.py', praetor_exe.full_path(),
  doc_dir / 'NOTICES')

if get_option('consul_link')
  install_symlink('consul', pointing_to: 'praetor',
    install_dir: get_option('bindir'))
endif
