#include "http/records/render_records.hpp"

#include "http/records/render.hpp"

#include <deque>

namespace praetor::http {
namespace {

std::string_view list_ending(const model::list_form& form) {
  return form.is_pretty ? "\n]\n" : "]";
}

std::string render_element(const model::listed_record& record,
                           const model::list_form& form) {
  read_action read;
  read.query.kind = form.is_flat ? model::query_kind::catalog_service
                                 : model::query_kind::health_service;
  read.pretty = form.is_pretty;
  read.shows_wan_addresses = form.shows_wan_addresses;
  auto list = render(read, model::result_with(record.value))->body;
  return list->substr(1, list->size() - 1 - list_ending(form).size());
}

} // namespace

std::string render_records(const model::record_set& records) {
  const auto& form = records.form;
  if (records.size() == 0)
    return form.is_pretty ? "[]\n" : "[]";
  std::deque<std::string> in_other_form;
  std::vector<std::string_view> elements;
  elements.reserve(records.size());
  auto size = list_ending(form).size();
  records.each([&](const auto& record) {
    std::call_once(record->json_once, [&] {
      record->json_form = form;
      record->json = render_element(*record, form);
    });
    elements.emplace_back(
        record->json_form == form
            ? record->json
            : in_other_form.emplace_back(render_element(*record, form)));
    size += 1 + elements.back().size();
  });
  std::string body;
  body.reserve(size);
  for (auto element : elements)
    (body += body.empty() ? '[' : ',') += element;
  body += list_ending(form);
  return body;
}

} // namespace praetor::http
