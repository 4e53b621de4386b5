boost_json = cxx.find_library('boost_json')
zlib = dependency('zlib')
crypto = dependency('libcrypto')
# Only their headers: these two are loaded when they are first needed.
curl = dependency('libcurl').partial_dependency(compile_args: true,
  includes: true)
yaml = dependency('yaml-0.1').partial_dependency(compile_args: true,
  includes: true)
dl = dependency('dl')
re2 = dependency('re2')
nghttp2 = dependency('libnghttp2')

subdir('ui')

http_uses = [protocol_dep, boost_json, zlib, crypto, curl, dl, re2, nghttp2,
  yaml]
http_libs = []
foreach ending, heat : heats
  name = 'http' + ending
  http_libs += static_library('praetor_' + name, units_of[name],
    name == 'http' ? ui_assets : [], cpp_args: heat['args'],
    override_options: heat['options'], dependencies: http_uses)
endforeach
http_dep = declare_dependency(link_with: http_libs, dependencies: http_uses)
