#include "http/cloud/documents.hpp"

#include "http/cloud/provider.hpp"
#include "protocol/base/ascii.hpp"

#include <charconv>

namespace praetor::http::cloud {

std::vector<std::string> xml_texts(std::string_view xml,
                                   std::string_view suffix) {
  std::vector<std::string> texts;
  std::string path;
  while (!xml.empty()) {
    auto text = take_until(xml, '<');
    auto tag = take_until(xml, '>');
    if (tag.empty() || tag.front() == '?' || tag.front() == '!' ||
        tag.back() == '/')
      continue;
    if (tag.front() != '/') {
      path.append("/").append(tag.substr(0, tag.find_first_of(" \t\r\n")));
    } else if (!path.empty()) {
      if (path.ends_with(suffix))
        texts.emplace_back(trimmed(text));
      path.resize(path.rfind('/'));
    }
  }
  return texts;
}

std::string xml_text(std::string_view xml, std::string_view suffix) {
  auto texts = xml_texts(xml, suffix);
  return texts.empty() ? std::string() : texts.front();
}

std::string xml_unescaped(std::string_view text) {
  static const std::map<std::string_view, char> entities{
      {"amp", '&'}, {"apos", '\''}, {"gt", '>'}, {"lt", '<'}, {"quot", '"'}};
  std::string plain(take_until(text, '&'));
  while (!text.empty()) {
    auto name = take_until(text, ';');
    char decoded = '?';
    if (auto entity = entities.find(name); entity != entities.end())
      decoded = entity->second;
    else if (name.starts_with("#x"))
      std::from_chars(name.data() + 2, name.data() + name.size(), decoded, 16);
    else if (name.starts_with('#'))
      std::from_chars(name.data() + 1, name.data() + name.size(), decoded);
    plain.append(1, decoded).append(take_until(text, '&'));
  }
  return plain;
}

} // namespace praetor::http::cloud
