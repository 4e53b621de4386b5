#include "http/xds/schema.hpp"

#include "protocol/base/assert.hpp"

#include <sstream>

namespace praetor::http::xds {
namespace {

// A word without "=" begins a type. NAME=NUMBER:TYPE is a field of a message,
// NAME=NUMBER a value of an enumeration. Names and numbers are those of Envoy's
// API, version 3.
constexpr const char* schema_text = R"(
Listener name=1:text address=2:Address filter_chains=3:FilterChain
  use_original_dst=4:boxed per_connection_buffer_limit_bytes=5:boxed
  metadata=6:Metadata drain_type=8:DrainType listener_filters=9:ListenerFilter
  transparent=10:boxed freebind=11:boxed tcp_fast_open_queue_length=12:boxed
  socket_options=13:SocketOption listener_filters_timeout=15:duration
  traffic_direction=16:TrafficDirection
  continue_on_listener_filters_timeout=17:whole
  connection_balance_config=20:ConnectionBalanceConfig access_log=22:AccessLog
  tcp_backlog_size=24:boxed default_filter_chain=25:FilterChain
  bind_to_port=26:boxed stat_prefix=28:text enable_reuse_port=29:boxed
  enable_mptcp=30:whole ignore_global_conn_limit=31:whole
  additional_addresses=33:AdditionalAddress
  max_connections_to_accept_per_socket_event=34:boxed
  bypass_overload_manager=35:whole tcp_keepalive=37:TcpKeepalive
Address socket_address=1:SocketAddress pipe=2:Pipe
SocketAddress protocol=1:Protocol address=2:text port_value=3:whole
  named_port=4:text resolver_name=5:text ipv4_compat=6:whole
  network_namespace_filepath=7:text
Protocol TCP=0 UDP=1
Pipe path=1:text mode=2:whole
FilterChain filter_chain_match=1:FilterChainMatch filters=3:Filter
  metadata=5:Metadata transport_socket=6:TransportSocket name=7:text
  transport_socket_connect_timeout=9:duration
FilterChainMatch prefix_ranges=3:CidrRange address_suffix=4:text
  suffix_len=5:boxed source_prefix_ranges=6:CidrRange source_ports=7:whole
  destination_port=8:boxed transport_protocol=9:text
  application_protocols=10:text server_names=11:text
  source_type=12:ConnectionSourceType direct_source_prefix_ranges=13:CidrRange
CidrRange address_prefix=1:text prefix_len=2:boxed
ConnectionSourceType ANY=0 SAME_IP_OR_LOOPBACK=1 EXTERNAL=2
Filter name=1:text typed_config=4:any
Metadata filter_metadata=1:*struct typed_filter_metadata=2:*any
TransportSocket name=1:text typed_config=3:any
DrainType DEFAULT=0 MODIFY_ONLY=1
ListenerFilter name=1:text typed_config=3:any
SocketOption description=1:text level=2:whole name=3:whole int_value=4:whole
  state=6:SocketState
SocketState STATE_PREBIND=0 STATE_BOUND=1 STATE_LISTENING=2
TrafficDirection UNSPECIFIED=0 INBOUND=1 OUTBOUND=2
ConnectionBalanceConfig exact_balance=1:ExactBalance
  extend_balance=2:TypedExtensionConfig
ExactBalance
TypedExtensionConfig name=1:text typed_config=2:any
AccessLog name=1:text filter=2:AccessLogFilter typed_config=4:any
AccessLogFilter status_code_filter=1:StatusCodeFilter
  duration_filter=2:DurationFilter
  not_health_check_filter=3:NotHealthCheckFilter
  traceable_filter=4:TraceableFilter and_filter=6:AndFilter or_filter=7:OrFilter
  response_flag_filter=9:ResponseFlagFilter extension_filter=11:ExtensionFilter
StatusCodeFilter comparison=1:ComparisonFilter
ComparisonFilter op=1:Op value=2:RuntimeUInt32
Op EQ=0 GE=1 LE=2 NE=3
RuntimeUInt32 default_value=2:whole runtime_key=3:text
DurationFilter comparison=1:ComparisonFilter
NotHealthCheckFilter
TraceableFilter
AndFilter filters=1:AccessLogFilter
OrFilter filters=2:AccessLogFilter
ResponseFlagFilter flags=1:text
ExtensionFilter name=1:text typed_config=3:any
AdditionalAddress address=1:Address socket_options=2:SocketOptionsOverride
SocketOptionsOverride socket_options=1:SocketOption
Cluster name=1:text type=2:DiscoveryType eds_cluster_config=3:EdsClusterConfig
  connect_timeout=4:duration per_connection_buffer_limit_bytes=5:boxed
  lb_policy=6:LbPolicy health_checks=8:HealthCheck
  max_requests_per_connection=9:boxed circuit_breakers=10:CircuitBreakers
  http_protocol_options=13:Http1ProtocolOptions
  http2_protocol_options=14:Http2ProtocolOptions dns_refresh_rate=16:duration
  dns_lookup_family=17:DnsLookupFamily outlier_detection=19:OutlierDetection
  cleanup_interval=20:duration upstream_bind_config=21:BindConfig
  ring_hash_lb_config=23:RingHashLbConfig transport_socket=24:TransportSocket
  metadata=25:Metadata common_lb_config=27:CommonLbConfig alt_stat_name=28:text
  common_http_protocol_options=29:HttpProtocolOptions
  upstream_connection_options=30:UpstreamConnectionOptions
  close_connections_on_host_health_failure=31:whole
  ignore_health_on_host_removal=32:whole
  load_assignment=33:ClusterLoadAssignment
  typed_extension_protocol_options=36:*any
  least_request_lb_config=37:LeastRequestLbConfig
  cluster_type=38:CustomClusterType respect_dns_ttl=39:whole
  filters=40:ClusterFilter load_balancing_policy=41:LoadBalancingPolicy
  lrs_server=42:ConfigSource transport_socket_matches=43:TransportSocketMatch
  upstream_config=48:TypedExtensionConfig
  track_cluster_stats=49:TrackClusterStats preconnect_policy=50:PreconnectPolicy
  connection_pool_per_downstream_connection=51:whole
  maglev_lb_config=52:MaglevLbConfig wait_for_warm_on_init=54:boxed
  typed_dns_resolver_config=55:TypedExtensionConfig
  round_robin_lb_config=56:RoundRobinLbConfig
  lrs_report_endpoint_metrics=57:text dns_jitter=58:duration
  dns_failure_refresh_rate=44:RefreshRate
  upstream_http_protocol_options=46:UpstreamHttpProtocolOptions
RefreshRate base_interval=1:duration max_interval=2:duration
UpstreamHttpProtocolOptions auto_sni=1:whole auto_san_validation=2:whole
  override_auto_sni_header=3:text
DiscoveryType STATIC=0 STRICT_DNS=1 LOGICAL_DNS=2 EDS=3 ORIGINAL_DST=4
EdsClusterConfig eds_config=1:ConfigSource service_name=2:text
ConfigSource ads=3:AggregatedConfigSource initial_fetch_timeout=4:duration
  resource_api_version=6:ApiVersion authorities=7:Authority
AggregatedConfigSource
ApiVersion AUTO=0 V2=1 V3=2
Authority name=1:text
LbPolicy ROUND_ROBIN=0 LEAST_REQUEST=1 RING_HASH=2 RANDOM=3 MAGLEV=5
  CLUSTER_PROVIDED=6 LOAD_BALANCING_POLICY_CONFIG=7
HealthCheck timeout=1:duration interval=2:duration interval_jitter=3:duration
  unhealthy_threshold=4:boxed healthy_threshold=5:boxed alt_port=6:boxed
  reuse_connection=7:boxed http_health_check=8:HttpHealthCheck
  tcp_health_check=9:TcpHealthCheck grpc_health_check=11:GrpcHealthCheck
  no_traffic_interval=12:duration custom_health_check=13:CustomHealthCheck
  unhealthy_interval=14:duration unhealthy_edge_interval=15:duration
  healthy_edge_interval=16:duration interval_jitter_percent=18:whole
  always_log_health_check_failures=19:whole initial_jitter=20:duration
  tls_options=21:TlsOptions transport_socket_match_criteria=23:struct
  no_traffic_healthy_interval=24:duration event_logger=25:TypedExtensionConfig
  always_log_health_check_success=26:whole
HttpHealthCheck host=1:text path=2:text send=3:Payload receive=4:Payload
  request_headers_to_add=6:HeaderValueOption request_headers_to_remove=8:text
  expected_statuses=9:Int64Range codec_client_type=10:CodecClientType
  retriable_statuses=12:Int64Range method=13:RequestMethod
  response_buffer_size=14:boxed
Payload text=1:text
HeaderValueOption header=1:HeaderValue append_action=3:HeaderAppendAction
  keep_empty_value=4:whole
HeaderValue key=1:text value=2:text
HeaderAppendAction APPEND_IF_EXISTS_OR_ADD=0 ADD_IF_ABSENT=1
  OVERWRITE_IF_EXISTS_OR_ADD=2 OVERWRITE_IF_EXISTS=3
Int64Range start=1:whole end=2:whole
CodecClientType HTTP1=0 HTTP2=1 HTTP3=2
RequestMethod METHOD_UNSPECIFIED=0 GET=1 HEAD=2 POST=3 PUT=4 DELETE=5 CONNECT=6
  OPTIONS=7 TRACE=8 PATCH=9
TcpHealthCheck send=1:Payload receive=2:Payload
GrpcHealthCheck service_name=1:text authority=2:text
  initial_metadata=3:HeaderValueOption
CustomHealthCheck name=1:text typed_config=3:any
TlsOptions alpn_protocols=1:text
CircuitBreakers thresholds=1:Thresholds per_host_thresholds=2:Thresholds
Thresholds priority=1:RoutingPriority max_connections=2:boxed
  max_pending_requests=3:boxed max_requests=4:boxed max_retries=5:boxed
  track_remaining=6:whole max_connection_pools=7:boxed
  retry_budget=8:RetryBudget
RoutingPriority DEFAULT=0 HIGH=1
RetryBudget budget_percent=1:Percent min_retry_concurrency=2:boxed
Percent value=1:real
Http1ProtocolOptions allow_absolute_url=1:boxed accept_http_10=2:whole
  default_host_for_http_10=3:text enable_trailers=5:whole
  allow_chunked_length=6:whole
  override_stream_error_on_invalid_http_message=7:boxed
  send_fully_qualified_url=8:whole allow_custom_methods=10:whole
Http2ProtocolOptions hpack_table_size=1:boxed max_concurrent_streams=2:boxed
  initial_stream_window_size=3:boxed initial_connection_window_size=4:boxed
  allow_connect=5:whole allow_metadata=6:whole max_outbound_frames=7:boxed
  max_outbound_control_frames=8:boxed
  max_consecutive_inbound_frames_with_empty_payload=9:boxed
  max_inbound_priority_frames_per_stream=10:boxed
  max_inbound_window_update_frames_per_data_frame_sent=11:boxed
  custom_settings_parameters=13:SettingsParameter
  override_stream_error_on_invalid_http_message=14:boxed
  connection_keepalive=15:KeepaliveSettings use_oghttp2_codec=16:boxed
  max_metadata_size=17:boxed
SettingsParameter identifier=1:boxed value=2:boxed
KeepaliveSettings interval=1:duration timeout=2:duration
  interval_jitter=3:Percent connection_idle_interval=4:duration
DnsLookupFamily AUTO=0 V4_ONLY=1 V6_ONLY=2 V4_PREFERRED=3 ALL=4
OutlierDetection consecutive_5xx=1:boxed interval=2:duration
  base_ejection_time=3:duration max_ejection_percent=4:boxed
  enforcing_consecutive_5xx=5:boxed enforcing_success_rate=6:boxed
  success_rate_minimum_hosts=7:boxed success_rate_request_volume=8:boxed
  success_rate_stdev_factor=9:boxed consecutive_gateway_failure=10:boxed
  enforcing_consecutive_gateway_failure=11:boxed
  split_external_local_origin_errors=12:whole
  consecutive_local_origin_failure=13:boxed
  enforcing_consecutive_local_origin_failure=14:boxed
  enforcing_local_origin_success_rate=15:boxed
  failure_percentage_threshold=16:boxed enforcing_failure_percentage=17:boxed
  enforcing_failure_percentage_local_origin=18:boxed
  failure_percentage_minimum_hosts=19:boxed
  failure_percentage_request_volume=20:boxed max_ejection_time=21:duration
  max_ejection_time_jitter=22:duration
  successful_active_health_check_uneject_host=23:boxed
  monitors=24:TypedExtensionConfig always_eject_one_host=25:boxed
BindConfig source_address=1:SocketAddress freebind=2:boxed
  socket_options=3:SocketOption extra_source_addresses=5:ExtraSourceAddress
  local_address_selector=6:TypedExtensionConfig
ExtraSourceAddress address=1:SocketAddress
  socket_options=2:SocketOptionsOverride
RingHashLbConfig minimum_ring_size=1:boxed hash_function=3:HashFunction
  maximum_ring_size=4:boxed
HashFunction XX_HASH=0 MURMUR_HASH_2=1
CommonLbConfig healthy_panic_threshold=1:Percent
  locality_weighted_lb_config=3:LocalityWeightedLbConfig
  update_merge_window=4:duration ignore_new_hosts_until_first_hc=5:whole
  close_connections_on_host_set_change=6:whole
  consistent_hashing_lb_config=7:ConsistentHashingLbConfig
  override_host_status=8:HealthStatusSet
LocalityWeightedLbConfig
ConsistentHashingLbConfig use_hostname_for_hashing=1:whole
  hash_balance_factor=2:boxed
HealthStatusSet statuses=1:HealthStatus
HealthStatus UNKNOWN=0 HEALTHY=1 UNHEALTHY=2 DRAINING=3 TIMEOUT=4 DEGRADED=5
HttpProtocolOptions idle_timeout=1:duration max_headers_count=2:boxed
  max_connection_duration=3:duration max_stream_duration=4:duration
  headers_with_underscores_action=5:HeadersWithUnderscoresAction
  max_requests_per_connection=6:boxed max_response_headers_kb=7:boxed
HeadersWithUnderscoresAction ALLOW=0 REJECT_REQUEST=1 DROP_HEADER=2
UpstreamConnectionOptions tcp_keepalive=1:TcpKeepalive
  set_local_interface_name_on_upstream_connections=2:whole
  happy_eyeballs_config=3:HappyEyeballsConfig
TcpKeepalive keepalive_probes=1:boxed keepalive_time=2:boxed
  keepalive_interval=3:boxed
HappyEyeballsConfig first_address_family_version=1:FirstAddressFamilyVersion
  first_address_family_count=2:boxed
FirstAddressFamilyVersion DEFAULT=0 V4=1 V6=2
ClusterLoadAssignment cluster_name=1:text endpoints=2:LocalityLbEndpoints
  policy=4:Policy named_endpoints=5:*Endpoint
LocalityLbEndpoints locality=1:Locality lb_endpoints=2:LbEndpoint
  load_balancing_weight=3:boxed priority=5:whole proximity=6:boxed
  metadata=9:Metadata
Locality region=1:text zone=2:text sub_zone=3:text
LbEndpoint endpoint=1:Endpoint health_status=2:HealthStatus metadata=3:Metadata
  load_balancing_weight=4:boxed endpoint_name=5:text
Endpoint address=1:Address health_check_config=2:HealthCheckConfig
  hostname=3:text additional_addresses=4:EndpointAdditionalAddress
HealthCheckConfig port_value=1:whole hostname=2:text address=3:Address
  disable_active_health_check=4:whole
EndpointAdditionalAddress address=1:Address
Policy drop_overloads=2:DropOverload overprovisioning_factor=3:boxed
  endpoint_stale_after=4:duration weighted_priority_health=6:whole
DropOverload category=1:text drop_percentage=2:FractionalPercent
FractionalPercent numerator=1:whole denominator=2:DenominatorType
DenominatorType HUNDRED=0 TEN_THOUSAND=1 MILLION=2
LeastRequestLbConfig choice_count=1:boxed active_request_bias=2:RuntimeDouble
  slow_start_config=3:SlowStartConfig
RuntimeDouble default_value=1:real runtime_key=2:text
CustomClusterType name=1:text typed_config=2:any
ClusterFilter name=1:text typed_config=2:any
LoadBalancingPolicy policies=1:LoadBalancingPolicyPolicy
LoadBalancingPolicyPolicy typed_extension_config=4:TypedExtensionConfig
TransportSocketMatch name=1:text match=2:struct
  transport_socket=3:TransportSocket
TrackClusterStats timeout_budgets=1:whole request_response_sizes=2:whole
  per_endpoint_stats=3:whole
PreconnectPolicy
MaglevLbConfig table_size=1:boxed
RoundRobinLbConfig slow_start_config=1:SlowStartConfig
SlowStartConfig slow_start_window=1:duration aggression=2:RuntimeDouble
  min_weight_percent=3:Percent
RouteConfiguration internal_only_headers=3:text
  response_headers_to_remove=5:text validate_clusters=7:boxed
  request_headers_to_remove=8:text most_specific_header_mutations_wins=10:whole
  max_direct_response_body_size_bytes=11:boxed
  ignore_port_in_host_matching=14:whole
  ignore_path_parameters_in_path_matching=15:whole
Duration seconds=1:whole nanos=2:whole
Tracing client_sampling=3:Percent random_sampling=4:Percent
  overall_sampling=5:Percent verbose=6:whole max_path_tag_length=7:boxed
  custom_tags=8:CustomTag provider=9:Http spawn_upstream_span=10:boxed
  operation=11:text upstream_operation=12:text
CustomTag tag=1:text literal=2:Literal environment=3:Environment
  request_header=4:Header metadata=5:CustomTagMetadata value=6:text
Literal value=1:text
Environment name=1:text default_value=2:text
Header name=1:text default_value=2:text
CustomTagMetadata default_value=3:text
Http name=1:text typed_config=3:any
)";

} // namespace

const schema_type& schema_of(const std::string& type) {
  static const auto all = [] {
    std::map<std::string, schema_type> out;
    schema_type* open = nullptr;
    std::istringstream words(schema_text);
    for (std::string word; words >> word;) {
      auto equals = word.find('=');
      auto colon = word.find(':');
      if (equals == word.npos)
        open = &out[word];
      else
        open->push_back({word.substr(0, equals),
                         std::stoi(word.substr(equals + 1)),
                         colon == word.npos ? "" : word.substr(colon + 1)});
    }
    return out;
  }();
  auto found = all.find(type);
  PRAETOR_ASSERT(found != all.end());
  return found->second;
}

} // namespace praetor::http::xds
