#include "actors/raft/peers_file.hpp"

#include "actors/config/node_settings.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <boost/json.hpp>

#include <algorithm>

namespace praetor::actors {

const std::string_view peers_info = R"(Recovering from lost quorum
===========================

A majority of the servers is needed to elect a leader. If a majority is
permanently lost, the remaining servers wait forever unless you give them a new
list of servers. If the lost servers can still be started, start them instead.

1. Stop all remaining servers.
2. On each of them, create the file peers.json in the same directory as this
   file. It must have the same content everywhere and list exactly the remaining
   servers. The ID of a server is in the file node-id in its data directory.

   [
     {"id": "adf4238a-882b-9ddc-4a9d-5b6758e4159e",
      "address": "10.1.0.1:8300", "non_voter": false},
     {"id": "8b6dda82-3103-11e7-93ae-92361f002671",
      "address": "10.1.0.2:8300", "non_voter": false}
   ]

   A list of addresses, as in version 2 of the Raft protocol, also works:

   ["10.1.0.1:8300", "10.1.0.2:8300"]

3. Start the servers. Each one applies the file, logs that, and deletes it.

Writes that only the lost servers had received are lost. The remaining servers
begin a new generation of the cluster. A lost server that returns stops serving
when it meets one of them, and 'praetor doctor' then says how to add it again.
)";

namespace {

struct listed_peer {
  node_id id;
  bool votes = true;
};

result<listed_peer> read_peer_address(const boost::json::string& text,
                                      const server_addresses& known) {
  std::string address(text.data(), text.size());
  auto found = known.find(address);
  if (found == known.end())
    return fail(errc::bad_input, "no known server has the address \"" +
                                     address +
                                     "\": specify the server by its ID, as " +
                                     peers_info_name + " shows");
  return listed_peer{found->second};
}

// Go's decoder, which operators know, ignores the case of field names.
result<listed_peer> read_peer_object(const boost::json::object& from) {
  listed_peer made;
  for (auto& [key, value] : from) {
    std::string field(key.data(), key.size());
    auto name = model::fold(field);
    if (name == "id" && value.is_string())
      made.id =
          std::string(value.get_string().data(), value.get_string().size());
    else if (name == "non_voter" && value.is_bool())
      made.votes = !value.get_bool();
    else if ((name != "address" && name != "nonce") || !value.is_string())
      return fail(
          errc::bad_input,
          "\"" + field +
              "\" is unknown or has the wrong type: \"id\" and \"address\" "
              "must be strings, and \"non_voter\" must be a boolean");
  }
  if (made.id.empty())
    return fail(errc::bad_input, "a server entry has no \"id\"");
  return made;
}

result<listed_peer> read_peer(const boost::json::value& from,
                              const server_addresses& known) {
  if (auto* text = from.if_string())
    return read_peer_address(*text, known);
  if (auto* object = from.if_object())
    return read_peer_object(*object);
  return fail(errc::bad_input,
              "each server entry must be an address or an object");
}

} // namespace

result<raft::configuration> parse_peers(std::string_view text,
                                        const server_addresses& known) {
  auto value = http::parse_json_document(text);
  if (!value)
    return named("invalid JSON", value.failure());
  auto* list = value->if_array();
  if (!list)
    return bad_input("the file must contain a JSON array of servers");
  raft::configuration made;
  for (auto& one : *list) {
    auto read = read_peer(one, known);
    if (!read)
      return read.failure();
    if (made.has(read->id))
      return fail(errc::bad_input, "server " + read->id + " is listed twice");
    auto& into = read->votes ? made.voters : made.nonvoters;
    into.insert(std::upper_bound(into.begin(), into.end(), read->id), read->id);
  }
  if (made.voters.empty())
    return fail(errc::bad_input, "at least one server must be a voter");
  if (auto ok = raft::check_configuration(made); !ok)
    return ok.failure();
  return made;
}

std::string peers_nonce(std::string_view text) {
  const auto value = http::parse_json_document(text);
  return !value || http::items_of(*value).empty()
             ? ""
             : http::text_of(http::items_of(*value).front(), "nonce");
}

std::string format_peers(const std::vector<node_id>& servers,
                         const std::string& nonce) {
  std::string out = "[";
  for (auto& id : servers)
    out += (out.size() > 1 ? ",\n {" : "{\"nonce\": \"" + nonce + "\", ") +
           "\"id\": \"" + id + "\"}";
  return out + "]\n";
}

status apply_log(storage::state& to, const raft::log& log, log_index upto) {
  for (auto i = log_index{to.applied}.next(); i <= upto; i = i.next()) {
    auto& one = log.at(i);
    if (one.kind == raft::entry_kind::command) {
      model::change_set changes;
      if (auto command = model::decode_logged(one.bytes()))
        (void)storage::apply(to, i.value, command->what, changes,
                             command->when);
      else if (command.failure().code == errc::unsupported)
        return fail(errc::unsupported,
                    "Raft log entry " + std::to_string(i.value) +
                        " is from a newer release; upgrade praetor first");
    }
    to.applied = i.value;
  }
  return {};
}

server_addresses find_servers(const storage::state& state,
                              const raft::log& log) {
  auto newest = state;
  // A server stops at an entry of a newer release when it starts.
  (void)apply_log(newest, log, log.last_index());
  server_addresses found;
  for (auto& one : newest.catalog.instances(storage::server_service)) {
    auto entry = newest.catalog.entry_of(one);
    if (!entry.node->id.empty())
      found[host_and_port(entry.node->address, one->port)] = entry.node->id;
  }
  return found;
}

raft::configuration latest_members(const raft::configuration& of_snapshot,
                                   const raft::log& log) {
  for (auto i = log.last_index(); i > log.base_index(); --i.value)
    if (log.at(i).kind == raft::entry_kind::configuration)
      if (auto members = raft::decode_configuration(log.at(i).bytes()))
        return *std::move(members);
  return of_snapshot;
}

void void_members(std::vector<raft::entry>& entries, term upto) {
  for (auto& one : entries)
    if (one.kind == raft::entry_kind::configuration && one.in_term <= upto) {
      one.kind = raft::entry_kind::noop;
      one.data = nullptr;
    }
}

status replace_members(const raft::configuration& members,
                       snapshot_files& files, state_ptr& state,
                       raft::log& log) {
  PRAETOR_ASSERT(raft::check_configuration(members) && !members.voters.empty());
  PRAETOR_ASSERT(log.last_index().value > 0);
  // The first entry is the same on all servers: nobody is elected in its term.
  auto upto = std::max(log.base_index(), log_index{1});
  auto in_term = *log.term_at(upto);
  auto next = *state;
  if (auto ok = apply_log(next, log, upto); !ok)
    return ok;
  if (auto ok =
          storage::write_state(*files.disk, files.directory,
                               {upto, in_term, raft::encode(members)}, next);
      !ok)
    return ok;
  if (files.history)
    files.history->release(upto);
  auto later = log.slice(upto, log.last_index());
  void_members(later, log.last_term());
  auto voided = raft::log::recover(upto, in_term, later);
  if (!voided)
    return voided.failure();
  log = *std::move(voided);
  state = std::make_shared<const storage::state>(std::move(next));
  return {};
}

} // namespace praetor::actors
