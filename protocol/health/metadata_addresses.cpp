#include "protocol/health/metadata_addresses.hpp"

#include "protocol/base/ip_network.hpp"

namespace praetor::health {

// Other link-local addresses stay open: node-local DNS caches and the tasks of
// Amazon ECS listen there.
bool is_metadata_address(std::string_view address) {
  static const auto* const addresses = new network_list({
      "169.254.169.254/32",     // most clouds
      "64:ff9b::a9fe:a9fe/128", // the same through NAT64
      "169.254.170.2/32",       // Amazon ECS
      "169.254.170.23/32",      // Amazon EKS
      "fd00:ec2::23/128",
      "fd00:ec2::254/128",  // Amazon EC2
      "169.254.169.252/32", // Google Kubernetes Engine
      "fd20:ce::254/128",   // Google Compute Engine
      "168.63.129.16/32",   // Azure
      "100.100.100.200/32", // Alibaba Cloud
      "192.0.0.192/32",     // Oracle Cloud
      "fd00:c1::a9fe:a9fe/128",
      "169.254.0.23/32",  // Tencent Cloud
      "169.254.42.42/32", // Scaleway
      "fd00:42::42/128",
      "fd00:a9fe:a9fe::1/128", // Akamai
      "fe80::a9fe:a9fe/128",   // OpenStack
  });
  return addresses->contains(address);
}

} // namespace praetor::health
