zlib = dependency('zlib')

storage_libs = []
foreach ending, heat : heats
  name = 'storage' + ending
  storage_libs += static_library('praetor_' + name, units_of[name],
    cpp_args: heat['args'], override_options: heat['options'],
    cpp_pch: precompiled['standard'], dependencies: [protocol_dep, zlib])
endforeach
storage_dep = declare_dependency(link_with: storage_libs,
  dependencies: [protocol_dep, zlib])
