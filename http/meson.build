boost_json = cxx.find_library('boost_json')
zlib = dependency('zlib')
crypto = dependency('libcrypto')
# Only its headers: it is loaded when it is first needed.
curl = dependency('libcurl').partial_dependency(compile_args: true,
  includes: true)
yaml = dependency('yaml-0.1')
dl = dependency('dl')
re2 = dependency('re2')
nghttp2 = dependency('libnghttp2')

subdir('ui')

# A library of its own, because tests of the lower layers need it too.
pattern_lib = static_library('praetor_pattern', units_of['pattern'],
  cpp_args: no_exceptions, override_options: hot_options,
  dependencies: [protocol_dep, re2])
pattern_dep = declare_dependency(link_with: pattern_lib,
  dependencies: [protocol_dep, re2])

http_uses = [pattern_dep, boost_json, zlib, crypto, curl, dl, nghttp2, yaml]
http_libs = []
foreach ending, heat : heats
  name = 'http' + ending
  http_libs += static_library('praetor_' + name, units_of[name],
    name == 'http' ? ui_assets : [], cpp_args: heat['args'],
    cpp_pch: precompiled['http'], override_options: heat['options'],
    dependencies: http_uses)
endforeach
http_dep = declare_dependency(link_with: http_libs, dependencies: http_uses)
