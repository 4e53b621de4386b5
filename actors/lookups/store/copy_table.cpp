#include "actors/lookups/store/copy_table.hpp"

#include "storage/state/views/packed_list.hpp"

namespace praetor::actors {

namespace {

// Without the records, which the pool counts.
std::size_t bytes_of(const view_content& content) {
  constexpr std::size_t index_bytes = 128;
  constexpr std::size_t leaf_bytes = 128;
  const auto& response = *content.response();
  auto bytes = sizeof content + sizeof response + index_bytes +
               (response.body ? response.body->size() : 0) +
               (response.records ? response.records->size() * leaf_bytes : 0);
  for (const auto& header : response.headers)
    bytes += sizeof header + header.name.size() + header.value.size();
  return bytes;
}

} // namespace

bool is_packed(const view_content& content) {
  return content.response()->content_type == packed_type;
}

view_content_ptr packed_content(const http::rendered& head,
                                std::string_view patch) {
  auto packed = std::make_shared<http::rendered>();
  packed->content_type = packed_type;
  packed->headers = head.headers;
  packed->body = std::make_shared<const std::string>(storage::pack_list(patch));
  return std::make_shared<const view_content>(std::move(packed));
}

modify_index topic_copies::seen_by(const token_state& token) const {
  const auto found = seen_by_access.find(token.access());
  return found == seen_by_access.end() ? 0 : found->second;
}

bool topic_copies::note_seen(const token_state& token, modify_index index) {
  if (index <= seen_by(token))
    return false;
  // Rules come and go. Sweeping at twice the size takes constant time for each.
  if (seen_by_access.size() > 2 * copies.size()) {
    decltype(seen_by_access) used;
    for (const auto* copy : copies)
      used.emplace(copy->token->access(), seen_by(*copy->token));
    seen_by_access = std::move(used);
  }
  seen_by_access[token.access()] = index;
  return true;
}

stored_copy* copy_table::find(const token_state& token, std::string_view key) {
  auto found = copies_.find(key_buffer_.assign(token.digest).append(key));
  return found == copies_.end() ? nullptr : &found->second;
}

topic_copies* copy_table::find(notices::topic id) {
  auto found = topics_.find(id);
  return found == topics_.end() ? nullptr : &found->second;
}

stored_copy& copy_table::find_or_add(const token_handle& token,
                                     const store_request& request) {
  auto [item, is_new] = copies_.try_emplace(
      key_buffer_.assign(token->digest).append(request.key));
  auto& copy = item->second;
  if (!is_new)
    return copy;
  copy.full_key = item->first;
  copy.token = token;
  copy.in_token = token->copies.insert(token->copies.end(), &copy);
  copy.about = request.about;
  if (copy.about.topic != notices::topic::none) {
    copy.topic = &topics_[copy.about.topic];
    copy.topic->copies.push_back(&copy);
  }
  return copy;
}

void copy_table::charge(stored_copy& copy) {
  constexpr std::size_t index_bytes = 256;
  const auto& secret = copy.token->secret;
  const auto own_bytes = sizeof copy + index_bytes + copy.full_key.size() +
                         (secret ? secret->size() : 0) +
                         (copy.first_addresses.capacity() * sizeof(ip_address));
  auto content_bytes = copy.content ? bytes_of(*copy.content) : 0;
  if (content_bytes > bytes_max_ / 2) {
    records_.replace(copy.records(), nullptr);
    copy.content = nullptr;
    content_bytes = 0;
  }
  if (copy.content) {
    auto& [pooled, users] = *users_.try_emplace(copy.content).first;
    copy.content = pooled;
    bytes_ += users++ == 0 ? content_bytes : 0;
  }
  bytes_ += own_bytes;
  charged_.put(&copy, copy.share, own_bytes + content_bytes, own_bytes);
  if (auto records = copy.records())
    unpacked_.put(&copy, copy.share, 1 + records->weight);
}

// Leaves its place in the order of eviction.
void copy_table::discharge(stored_copy& copy) {
  const auto* own_bytes = charged_.peek(&copy);
  if (own_bytes == nullptr)
    return;
  bytes_ -= *own_bytes;
  if (!copy.content)
    return;
  if (copy.records())
    unpacked_.erase(&copy);
  auto pooled = users_.find(copy.content);
  PRAETOR_ASSERT(pooled != users_.end());
  if (--pooled->second == 0) {
    bytes_ -= bytes_of(*copy.content);
    users_.erase(pooled);
  }
}

void copy_table::set_content(stored_copy& copy, view_content_ptr content,
                             client_id share) {
  discharge(copy);
  if (std::exchange(copy.share, share) != share)
    charged_.erase(&copy);
  records_.replace(copy.records(),
                   content ? content->response()->records : nullptr);
  copy.content = std::move(content);
  if (copy.views == 0)
    charge(copy);
}

void copy_table::mark_used(stored_copy& copy) {
  charged_.find(&copy);
  unpacked_.find(&copy);
}

void copy_table::add_view(stored_copy& copy) {
  ++copy.views;
  discharge(copy);
  charged_.erase(&copy);
}

void copy_table::remove_view(stored_copy& copy) {
  PRAETOR_ASSERT(copy.views > 0);
  if (--copy.views == 0)
    charge(copy);
}

void copy_table::erase(stored_copy& copy) {
  if (copy.views > 0)
    return set_content(copy, nullptr, copy.share);
  on_erase_(copy);
  discharge(copy);
  charged_.erase(&copy);
  records_.replace(copy.records(), nullptr);
  copy.token->copies.erase(copy.in_token);
  if (copy.topic) {
    std::erase(copy.topic->copies, &copy);
    if (copy.topic->copies.empty())
      topics_.erase(copy.about.topic);
  }
  copies_.erase(key_buffer_.assign(copy.full_key));
}

void copy_table::trim() {
  while (records_.weight() > record_bytes_max_ && unpacked_.size() > 0)
    pack(*unpacked_.victim());
  while (bytes_ > bytes_max_) {
    // Otherwise the many small shares of expired tokens would stay forever.
    const bool has_large_share = charged_.largest_share() > charged_.cost() / 4;
    erase(has_large_share ? *charged_.victim() : *charged_.oldest());
  }
}

void copy_table::pack(stored_copy& copy) {
  const auto records = copy.records();
  if (!records || copy.views > 0)
    return;
  // Compressing more would hold up the readers for too long.
  const bool is_too_large = records->encoded_size > bytes_max_ / 2;
  set_content(
      copy,
      is_too_large
          ? nullptr
          : packed_content(*copy.content->response(),
                           make_patch(nullptr, storage::as_list(*records))),
      copy.share);
}

void copy_table::unpack(stored_copy& copy) {
  if (!copy.content || !is_packed(*copy.content))
    return;
  const auto& packed = *copy.content->response();
  auto records =
      records_.apply(nullptr, storage::unpack_list(*packed.body).value_or(""));
  if (!records)
    return set_content(copy, nullptr, copy.share);
  auto response = std::make_shared<http::rendered>();
  response->content_type = "application/json";
  response->headers = packed.headers;
  response->records = *std::move(records);
  set_content(copy, std::make_shared<const view_content>(std::move(response)),
              copy.share);
}

void copy_table::each(const std::function<void(stored_copy&)>& visit) {
  charged_.each([&](stored_copy* copy, std::size_t) { visit(*copy); });
  for (auto& [key, copy] : copies_)
    if (copy.views > 0)
      visit(copy);
}

} // namespace praetor::actors
