protocol_libs = []
foreach name, options : {'protocol': hot_options, 'protocol_cold': cold_options}
  protocol_libs += static_library('praetor_' + name, units_of[name],
    include_directories: root_include,
    cpp_args: no_exceptions + (name == 'protocol' ? trained : []),
    override_options: options)
endforeach
protocol_dep = declare_dependency(link_with: protocol_libs,
  include_directories: root_include)
