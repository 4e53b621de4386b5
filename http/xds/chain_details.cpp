#include "http/xds/chain_details.hpp"

#include "protocol/model/mesh/chain_graph.hpp"

namespace praetor::http::xds {
namespace {

// Follows nested splitters in the order in which a chain flattens them. The
// entries may form a cycle for a moment; hence the limits.
void collect_splits(mesh& view, const std::string& service, split_path path,
                    std::size_t count_max, std::vector<split_path>& paths) {
  const auto& splits = view.entry<model::service_splitter>(service).splits;
  if (splits.empty() || path.size() == model::chain_depth_max)
    return paths.push_back(std::move(path));
  path.emplace_back();
  for (const auto& split : splits) {
    if (paths.size() > count_max)
      return;
    path.back() = &split;
    if (or_else(split.service, service) == service || !split.subset.empty())
      paths.push_back(path);
    else
      collect_splits(view, split.service, path, count_max, paths);
  }
}

} // namespace

const model::service_resolver& resolver_of(mesh& view,
                                           const model::chain_target& target) {
  return view.entry<model::service_resolver>(target.service);
}

std::vector<split_path> splits_of(mesh& view, const std::string& key,
                                  std::size_t count) {
  auto service = key.substr(key.find(':') + 1);
  service.resize(std::min(service.size(), service.rfind(".default")));
  std::vector<split_path> paths;
  collect_splits(view, service, {}, count, paths);
  return paths.size() == count ? paths : std::vector<split_path>(count);
}

} // namespace praetor::http::xds
