#include "storage/state/enrollment/snapshot.hpp"

#include "protocol/model/enrollment/fields.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::storage {
namespace {

enum class enrollment_part : std::uint8_t {
  trust,
  token,
  host,
  revoked_host,
  forgotten_host
};

template <class Record>
std::string encode_enrollment_part(enrollment_part part, const Record& record) {
  return model::archive::written([&](model::archive::writer& writer) {
    writer.small(part, enrollment_part::forgotten_host);
    model::archive::fields(writer, record);
    if constexpr (!std::is_same_v<Record, model::cluster_trust>)
      model::archive::ephemeral_fields(writer, record);
  });
}

bool restore_enrollment_part(enrollment_table& table, enrollment_part part,
                             model::archive::reader& reader) {
  if (part == enrollment_part::trust) {
    auto trust = std::make_shared<model::cluster_trust>();
    model::archive::fields(reader, *trust);
    table.trust = trust;
    return model::check_trust(*trust).has_value();
  }
  if (part == enrollment_part::token) {
    model::join_token_record token;
    model::archive::fields(reader, token);
    model::archive::ephemeral_fields(reader, token);
    table.put(token);
    return true;
  }
  model::host_record host;
  model::archive::fields(reader, host);
  model::archive::ephemeral_fields(reader, host);
  if (!check_host_record(host) || table.hosts.get(host.id) ||
      table.revoked.get(host.id) || table.forgotten.get(host.id))
    return false;
  table.put(host);
  return true;
}

} // namespace

void each_enrollment_record_from(
    const state& source, std::string_view from,
    const std::function<bool(const std::string&, const std::string&)>& visit) {
  const auto& table = source.enrollment;
  if (!table)
    return;
  bool continues =
      !from.empty() ||
      visit("", encode_enrollment_part(enrollment_part::trust, *table->trust));
  auto visit_part = [&](enrollment_part part, const auto& records) {
    const std::string prefix(1, static_cast<char>(part));
    if (!continues || from.substr(0, 1) > prefix)
      return;
    records.each_from(from.starts_with(prefix) ? from.substr(1) : "",
                      [&](const std::string& key, const auto& record) {
                        continues =
                            visit(prefix + key,
                                  encode_enrollment_part(part, *record));
                        return continues;
                      });
  };
  visit_part(enrollment_part::token, table->tokens);
  visit_part(enrollment_part::host, table->hosts);
  visit_part(enrollment_part::revoked_host, table->revoked);
  visit_part(enrollment_part::forgotten_host, table->forgotten);
}

status restore_enrollment_record(state& into, std::string_view bytes) {
  model::archive::reader reader{byte_reader(bytes)};
  auto part = enrollment_part::trust;
  reader.small(part, enrollment_part::forgotten_host);
  auto table = into.enrollment ? *into.enrollment : enrollment_table();
  if ((part == enrollment_part::trust) != !into.enrollment ||
      !restore_enrollment_part(table, part, reader) || reader.failed() ||
      !reader.in.at_end())
    return fail(errc::corrupt,
                "state: an enrollment record is malformed or out of order");
  into.enrollment = std::make_shared<const enrollment_table>(std::move(table));
  return {};
}

} // namespace praetor::storage
