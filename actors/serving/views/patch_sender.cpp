#include "actors/serving/views/patch_sender.hpp"

#include "actors/serving/cache/response_cache.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "http/json/base64.hpp"
#include "http/options.hpp"
#include "http/replies.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/views/list_store.hpp"
#include "storage/state/views/record_patch.hpp"

namespace praetor::actors {
namespace {

// Sending a shorter list costs less than the round trip for an inventory.
constexpr std::size_t resent_list_bytes_max = 8U << 10;

long_read inventory_job(const patch_base& held,
                        const model::record_set_ptr& target) {
  return {.run = [text = held.inventory, target](const cancel_check&) {
    auto hashes = http::decode_base64(*text);
    return http::text_reply(storage::make_patch_for_inventory(
        hashes ? *hashes : "", storage::as_list(*target)));
  }};
}

long_read difference_job(const std::optional<storage::record_list>& base,
                         const model::record_set_ptr& target) {
  return {.run =
              [base, target](const cancel_check&) {
                return http::text_reply(storage::make_patch(
                    base ? &*base : nullptr, storage::as_list(*target)));
              },
          .key = "patch " + to_key(target->identity) +
                 (base ? to_key(base->identity) : ""),
          .is_reusable = true};
}

} // namespace

std::optional<patch_base> patch_base_of(const http::request& request,
                                        bool may_block) {
  const auto* header = request.find_header(view_protocol::records_header);
  if (header == nullptr)
    return std::nullopt;
  const std::string_view position = *header;
  auto slash = position.find('/');
  auto index = http::parse_uint(position.substr(0, slash));
  auto digest = http::parse_uint(position.substr(slash + 1));
  if (!index || !digest)
    return std::nullopt;
  patch_base held{{.index = *index, .digest = *digest}};
  const auto* inventory = request.find_header(view_protocol::inventory_header);
  if (inventory != nullptr && !may_block)
    held.inventory = std::make_shared<const std::string>(*inventory);
  return held;
}

void send_patch(const open_request& call, response_cache& cache,
                const patch_base& held, const http::rendered& response,
                const http::read_source& source) {
  auto head = std::make_shared<http::rendered>(response);
  auto records = std::exchange(head->records, nullptr);
  head->content_type = view_protocol::patch_type;
  const auto& target = static_cast<const storage::stored_list&>(*records);
  auto base = target.history->find(held.identity);
  if (!base && !held.inventory && held.identity.index > 0 &&
      target.encoded_size > resent_list_bytes_max) {
    // The agent verifies the digest, and sends its inventory if it differs.
    base = target.history->find_at(held.identity.index).value_or(target);
  }
  auto job = held.inventory ? inventory_job(held, records)
                            : difference_job(base, records);
  auto cost = base ? base->distance_to(target) : target.cost();
  job.size = [cost] { return size_of_body_job(cost); };
  job.client = call.account();
  cache.derive(
      call,
      {.key = job.key,
       .is_quick = !held.inventory && cost <= storage::quick_bytes_max},
      job, [call, head, source](const http::rendered_ptr& patch) {
        head->body = patch->body;
        if (patch->status == 200)
          call.answer(head, &source);
        else
          call.answer(patch);
      });
}

} // namespace praetor::actors
