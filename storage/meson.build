zlib = dependency('zlib')

storage_libs = []
foreach name, options : {'storage': hot_options, 'storage_cold': cold_options}
  storage_libs += static_library('praetor_' + name, units_of[name],
    cpp_args: no_exceptions + (name == 'storage' ? trained : []),
    override_options: options, dependencies: [protocol_dep, zlib])
endforeach
storage_dep = declare_dependency(link_with: storage_libs,
  dependencies: [protocol_dep, zlib])
