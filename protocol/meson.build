sodium = dependency('libsodium')
protocol_libs = []
foreach ending, heat : heats
  name = 'protocol' + ending
  protocol_libs += static_library('praetor_' + name, units_of[name],
    include_directories: root_include, cpp_args: heat['args'],
    cpp_pch: precompiled['standard'], override_options: heat['options'],
    dependencies: sodium)
endforeach
protocol_dep = declare_dependency(link_with: protocol_libs,
  include_directories: root_include, dependencies: sodium)
