#pragma once

// A client agent keeps the instances of each service that its host looks up.
// Of a huge service it gets a sample, which is enough for DNS in an outage.

#include "storage/state/views/list_store.hpp"

namespace praetor::storage {

/// A service with more instances is huge.
inline constexpr std::size_t whole_service_max = 512;
inline constexpr std::size_t sampled_instances_max = 64;

/// Instances that are not critical. Each `number` selects others, and the same
/// ones for as long as possible.
std::shared_ptr<const stored_list>
sample_instances(const state& from, const std::string& service,
                 const model::authorizer* reader, std::uint8_t number);

} // namespace praetor::storage
