#include "http/records/render.hpp"

#include "http/gzip.hpp"
#include "http/records/acl/encode_acl.hpp"
#include "http/records/catalog/encode_coordinate.hpp"
#include "http/records/catalog/repeated_nodes.hpp"
#include "http/records/catalog/wan_addresses.hpp"
#include "http/records/encode_change.hpp"
#include "http/records/mesh/encode_federation.hpp"
#include "http/records/mesh/virtual_ips.hpp"
#include "http/records/operator/encode_operator.hpp"
#include "http/replies.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::http {
namespace {

// Room for the usual headers of a read, and for one usual record.
constexpr std::size_t header_bytes_typical = 247;
constexpr std::size_t body_bytes_typical = 247;

template <class List, class Each>
void write_list(json_writer& json, const List& list, Each each) {
  json.begin_array();
  for (auto& one : list)
    each(one);
  json.end_array();
}

void write_node_with_services(json_writer& json, const read_action& asked,
                              const model::node_services& found) {
  if (!found.node && !asked.as_list) {
    json.null();
    return;
  }
  json.begin_object();
  json.key("Node");
  if (found.node)
    write(json, *found.node);
  else
    json.null();
  json.key("Services");
  bool has_none = found.services.empty() && asked.query.filter.empty();
  if (!found.node || (asked.as_list && has_none)) {
    json.null();
  } else if (asked.as_list) {
    write_list(json, found.services,
               [&](auto& one) { write_node_service(json, *one); });
  } else {
    json.begin_object();
    for (auto& one : found.services) {
      json.key_text(one->id);
      write_node_service(json, *one);
    }
    json.end_object();
  }
  json.end_object();
}

void write_tags(json_writer& json, const model::tags_by_service& services) {
  json.begin_object();
  for (auto& [name, tags] : services) {
    json.key_text(name);
    write_list(json, tags, [&](auto& tag) { json.string(tag); });
  }
  json.end_object();
}

struct record_writer {
  json_writer& json;
  const read_action& asked;
  const model::read_answer& answer;

  const model::time_limit* limit_of(const std::string& name) const {
    if (!answer.limits)
      return nullptr;
    auto found = answer.limits->find(name);
    return found == answer.limits->end() ? nullptr : &found->second;
  }

  void operator()(const model::kv_list& entries) {
    write_list(json, entries,
               [&](auto& one) { write(json, *one, limit_of(one->key)); });
  }
  void operator()(const model::key_list& keys) {
    write_list(json, keys, [&](auto& one) { json.string(one); });
  }
  void operator()(const model::node_list& nodes) {
    write_list(json, nodes, [&](auto& one) { write(json, *one); });
  }
  void operator()(const model::tags_by_service& services) {
    write_tags(json, services);
  }
  void operator()(const model::entry_list& entries) {
    if (asked.form == read_form::summaries)
      return write_summaries(json, entries);
    if (asked.form != read_form::plain)
      return write_federation(json, asked, entries, answer.index);
    bool flat = asked.query.kind == model::query_kind::catalog_service ||
                asked.query.kind == model::query_kind::catalog_connect;
    write_list(json, entries, [&](auto& one) {
      if (flat)
        write_catalog_service(json, *one.node, *one.service);
      else
        write(json, one);
    });
  }
  void operator()(const model::node_services& found) {
    write_node_with_services(json, asked, found);
  }
  void operator()(const model::check_list& checks) {
    write_list(json, checks, [&](auto& one) { write(json, *one); });
  }
  void operator()(const model::node_info_list& nodes) {
    if (asked.form == read_form::overview)
      write_overview(json, nodes);
    else if (asked.query.kind == model::query_kind::node_info)
      write(json, nodes.front());
    else
      write_list(json, nodes, [&](auto& one) { write(json, one); });
  }
  void operator()(const model::usage_counts& found) {
    write_usage(json, asked.datacenter, found, answer.index);
  }
  void operator()(const model::autopilot_ptr& config) {
    write(json, config ? *config : model::autopilot_config{});
  }
  void operator()(const model::coordinate_list& places) {
    write_list(json, places, [&](auto& one) { write(json, one); });
  }
  void operator()(const model::mesh_answer_ptr&) {
    PRAETOR_ASSERT(!"rendered elsewhere");
  }
  void operator()(const model::change_answer_ptr& found) {
    write_list(json, found->changes,
               [&](auto& one) { write(json, one, *found); });
  }
  void operator()(const model::session_list& sessions) {
    write_list(json, sessions, [&](auto& one) {
      write(json, *one, limit_of(one->id) != nullptr);
    });
  }
  void operator()(const model::prepared_list& queries) {
    write_list(json, queries, [&](auto& one) { write(json, *one); });
  }
  void operator()(const model::acl_records&) {
    PRAETOR_ASSERT(!"has answers of its own");
  }
};

// Values are shown as they are; nothing may make a browser run them.
rendered_ptr raw_value(const model::kv_entry& entry) {
  auto answer = std::make_shared<rendered>();
  answer->content_type = "text/plain";
  answer->headers = {{"X-Content-Type-Options", "nosniff"},
                     {"Content-Security-Policy", "sandbox"}};
  answer->body = std::make_shared<const std::string>(entry.value);
  return answer;
}

bool is_missing(const read_action& asked, const model::read_answer& answer) {
  if (auto* entries = std::get_if<model::kv_list>(&answer.records))
    return entries->empty();
  // The whole store always exists, even when it is empty.
  if (asked.query.kind == model::query_kind::node_info)
    return std::get<model::node_info_list>(answer.records).empty();
  if (asked.query.kind == model::query_kind::coordinate_node)
    return std::get<model::coordinate_list>(answer.records).empty();
  auto* keys = std::get_if<model::key_list>(&answer.records);
  return keys && keys->empty() && !asked.query.name.empty();
}

struct result_writer {
  json_writer& json;

  void operator()(const model::kv_entry& entry) {
    json.key("KV");
    write(json, entry);
  }
  void operator()(const model::node& node) {
    json.key("Node");
    write(json, node);
  }
  void operator()(const model::service& service) {
    json.key("Service");
    write_stored_service(json, service);
  }
  void operator()(const model::check& check) {
    json.key("Check");
    write_stored_check(json, check);
  }
};

// The part that transactions of reads and of writes have in common.
void write_transaction(json_writer& json, const model::outcome& outcome) {
  json.key("Results");
  if (outcome.failures.empty()) {
    write_list(json, outcome.results, [&](auto& one) {
      json.begin_object();
      std::visit(result_writer{json}, one);
      json.end_object();
    });
  } else {
    json.null();
  }
  json.key("Errors");
  if (outcome.failures.empty()) {
    json.null();
    return;
  }
  write_list(json, outcome.failures, [&](auto& failure) {
    json.begin_object();
    json.field("OpIndex", failure.operation);
    json.field("What", failure.text);
    json.end_object();
  });
}

int transaction_status(const model::outcome& outcome) {
  return outcome.failures.empty() ? 200 : 409;
}

rendered_ptr render_transaction(const write_response_spec& spec,
                                const model::outcome& outcome) {
  std::string body;
  json_writer json(body, spec.pretty);
  json.begin_object();
  write_transaction(json, outcome);
  json.end_object();
  return json_reply(std::move(body), spec.pretty, transaction_status(outcome));
}

void add_source(header_lines& to, const read_source& source) {
  decimal_digits index(source.index);
  if (source.leader_known)
    to.add_own("X-Consul-Index: ", index, "\r\nX-Consul-Knownleader: true\r\n");
  else
    to.add_own("X-Consul-Index: ", index,
               "\r\nX-Consul-Knownleader: false\r\n");
  to.add_own("X-Consul-Lastcontact: ", decimal_digits(source.last_contact_ms),
             "\r\nX-Consul-Query-Backend: blocking-query\r\n");
  if (source.tells_consistency)
    to.add("X-Consul-Effective-Consistency",
           source.level == consistency::stale        ? "stale"
           : source.level == consistency::consistent ? "consistent"
                                                     : "leader");
}

void add_cache_status(header_lines& to, const read_source& source) {
  if (source.cache == cache_use::hit)
    to.add_own(
        "X-Cache: HIT\r\nAge: ",
        decimal_digits(
            std::chrono::round<std::chrono::seconds>(source.age).count()),
        "\r\n");
  else if (source.cache == cache_use::miss)
    to.add_own("X-Cache: MISS\r\n");
}

// What stands in place of a list of changes, if anything does.
rendered_ptr render_changes(const read_action& asked,
                            const model::change_answer& found,
                            modify_index index) {
  if (auto why = journal_fault(found); !why.empty())
    return error_reply(410, std::move(why));
  if (asked.form != read_form::events)
    return nullptr;
  auto out = std::make_shared<rendered>();
  out->content_type = event_stream;
  out->body = std::make_shared<const std::string>(events_of(found, index));
  out->index = index;
  return out;
}

} // namespace

rendered_ptr render(const read_action& asked,
                    const model::read_answer& answer) {
  if (auto* found = std::get_if<model::acl_records>(&answer.records))
    return render_acl(asked, *found, answer.index);
  if (auto* mesh = std::get_if<model::mesh_answer_ptr>(&answer.records))
    return render(asked, **mesh, answer.index);
  if (auto* found = std::get_if<model::change_answer_ptr>(&answer.records))
    if (auto instead = render_changes(asked, **found, answer.index))
      return instead;
  auto* queries = std::get_if<model::prepared_list>(&answer.records);
  if (asked.query.kind == model::query_kind::prepared_get && queries->empty())
    return without_source(error_reply(404, query_not_found().text));
  if (auto* instances = std::get_if<model::entry_list>(&answer.records);
      instances && asked.form != read_form::summaries) {
    bool has_checks = asked.query.kind != model::query_kind::catalog_service &&
                      asked.query.kind != model::query_kind::catalog_connect;
    if (auto ok = check_repeated_nodes(*instances, has_checks); !ok)
      return error_reply(500, ok.failure().text);
  }
  bool is_delta = asked.query.delta_after.has_value();
  if (!is_delta && is_missing(asked, answer)) {
    auto missing = std::make_shared<rendered>(*empty_reply(404));
    missing->index = answer.index;
    return missing;
  }
  auto* entries = std::get_if<model::kv_list>(&answer.records);
  if (asked.raw && entries) {
    auto raw = std::make_shared<rendered>(*raw_value(*entries->front()));
    raw->index = answer.index;
    return raw;
  }
  auto out = std::make_shared<rendered>();
  std::string body;
  body.reserve(body_bytes_typical);
  json_writer json(body, asked.pretty);
  if (is_delta) {
    json.begin_object();
    json.field("Complete", answer.delta == nullptr);
    json.key("Removed");
    write_removed(json, answer);
    json.key("Changed");
  }
  if (asked.shows_wan_addresses)
    std::visit(record_writer{json, asked, answer},
               with_wan_addresses(answer).records);
  else
    std::visit(record_writer{json, asked, answer}, answer.records);
  if (is_delta)
    json.end_object();
  if (asked.pretty)
    body += '\n';
  out->content_type = "application/json";
  out->body = std::make_shared<const std::string>(std::move(body));
  out->index = answer.index;
  return out;
}

// The answer to most writes. It is compressed already, so all threads may share
// it.
static rendered_ptr plain_true() {
  static const auto answer = [] {
    auto made = json_reply("true", false);
    (void)made->compressed();
    return made;
  }();
  return answer;
}

rendered_ptr render(const write_response_spec& spec,
                    const model::outcome& outcome) {
  if (outcome.failure.code != errc::ok)
    return error_reply(status_of(outcome.failure.code), outcome.failure.text);
  if (spec.reply == write_reply::transaction)
    return render_transaction(spec, outcome);
  if (spec.reply == write_reply::nothing)
    return empty_reply(200);
  if (spec.reply == write_reply::boolean && outcome.accepted && !spec.pretty &&
      !spec.tells_fence)
    return plain_true();
  std::string body;
  json_writer json(body, spec.pretty);
  if (spec.reply == write_reply::session) {
    json.begin_object();
    json.field("ID", spec.session_id);
    json.end_object();
  } else if (spec.reply == write_reply::virtual_ips) {
    write_manual_virtual_ips(json, outcome);
  } else if (spec.reply == write_reply::object) {
    json.raw("{}");
  } else {
    json.boolean(outcome.accepted);
  }
  auto answer = json_reply(std::move(body), spec.pretty);
  if (!spec.tells_fence || !outcome.accepted)
    return answer;
  auto fenced = std::make_shared<rendered>(*answer);
  fenced->headers.push_back({fence_header, std::to_string(outcome.index)});
  return fenced;
}

rendered_ptr render(const transaction_read& asked,
                    const model::outcome& outcome) {
  std::string body;
  json_writer json(body, asked.pretty);
  json.begin_object();
  write_transaction(json, outcome);
  // What other reads tell in headers, and as Consul fills it in.
  json.field("Index", std::uint64_t{0});
  json.field("LastContact", std::uint64_t{0});
  json.field("KnownLeader", true);
  json.field("ConsistencyLevel", "");
  json.end_object();
  auto told = std::make_shared<rendered>(
      *json_reply(std::move(body), asked.pretty, transaction_status(outcome)));
  told->headers = {{"X-Consul-Knownleader", "true"},
                   {"X-Consul-Lastcontact", "0"}};
  return told;
}

response finish(const request& asked, const node_context& node,
                const rendered_ptr& answer, const read_source* source,
                bool matched) {
  response out;
  out.status = answer->status;
  out.headers.reserve(header_bytes_typical);
  if (matched)
    out.headers.add_own("Vary: Accept-Encoding\r\n");
  if (std::string_view(answer->content_type) == "application/json")
    out.headers.add_own("Content-Type: application/json\r\n");
  else if (!answer->content_type.empty())
    out.headers.add("Content-Type", answer->content_type);
  for (auto& one : answer->headers)
    out.headers.add(one.name, one.value);
  if (source && !source->is_cache_only)
    add_source(out.headers, *source);
  if (source)
    add_cache_status(out.headers, *source);
  if (matched) {
    for (auto& one : node.extra_headers)
      out.headers.add(one.name, one.value);
    if (node.translate_wan_addresses)
      out.headers.add_own("X-Consul-Translate-Addresses: true\r\n");
  }
  auto* accepts = asked.find_header("Accept-Encoding");
  // An archive is compressed already, and may be large.
  bool compress =
      matched && accepts && answer->body &&
      answer->content_type != "application/x-gzip" && !answer->body->empty() &&
      answer->body->size() <= gzip_bytes_max && accepts_gzip(*accepts);
  if (compress)
    out.headers.add_own("Content-Encoding: gzip\r\n");
  out.body = compress ? answer->compressed() : answer->body;
  return out;
}

} // namespace praetor::http
