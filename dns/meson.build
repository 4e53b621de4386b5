dns_lib = static_library('praetor_dns', units_of['dns'],
  cpp_args: no_exceptions, override_options: hot_options,
  cpp_pch: precompiled['standard'], dependencies: protocol_dep)
dns_dep = declare_dependency(link_with: dns_lib, dependencies: protocol_dep)
