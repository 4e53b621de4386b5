// Writes the shapes of a picture as SVG.

#include "actors/sim/diagram/picture.hpp"

#include "actors/sim/diagram/picture_layout.hpp"
#include "actors/sim/diagram/picture_style.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <cmath>

namespace praetor::actors::sim {
namespace {

// One digit after the point, in every locale.
std::string number(double value) {
  auto tenths = std::llround(value * 10);
  auto sign = tenths < 0 ? "-" : "";
  tenths = std::abs(tenths);
  auto text = sign + std::to_string(tenths / 10);
  if (tenths % 10 != 0)
    text += "." + std::to_string(tenths % 10);
  return text;
}

// For content and attributes. What XML 1.0 does not allow becomes '?'.
std::string escape(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    auto rune = decode_rune(text);
    auto c = rune.value;
    if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else if (c == '&')
      out += "&amp;";
    else if (c == '"')
      out += "&quot;";
    else if (!rune.valid || c < 0x20 || (c >= 0x7F && c < 0xA0) ||
             (c & 0xFFFE) == 0xFFFE)
      out += '?';
    else
      out += text.substr(0, rune.width);
    text.remove_prefix(rune.width);
  }
  return out;
}

std::string attribute(const char* name, double value) {
  return std::string(" ") + name + "=\"" + number(value) + "\"";
}

std::string end_of(const char* element, const std::string& hint) {
  if (hint.empty())
    return "/>\n";
  return "><title>" + escape(hint) + "</title></" + element + ">\n";
}

std::string to_svg(const page_box& one) {
  return "<rect class=\"" + one.look + "\"" + attribute("x", one.x) +
         attribute("y", one.y) + attribute("width", one.width) +
         attribute("height", one.height) + end_of("rect", one.hint);
}

// The head of an arrow, or the cross of a lost message, at the end.
std::string to_svg(const page_line& one) {
  auto point = [](const char* how, double x, double y) {
    return how + number(x) + " " + number(y);
  };
  auto path = point("M", one.x1, one.y1) + point("L", one.x2, one.y2);
  auto length = std::hypot(one.x2 - one.x1, one.y2 - one.y1);
  if (one.has_head && length > 0) {
    auto x = (one.x2 - one.x1) / length;
    auto y = (one.y2 - one.y1) / length;
    path += point("M", one.x2 - 5 * x + 2.2 * y, one.y2 - 5 * y - 2.2 * x) +
            point("L", one.x2, one.y2) +
            point("L", one.x2 - 5 * x - 2.2 * y, one.y2 - 5 * y + 2.2 * x);
  }
  if (one.is_lost)
    path += point("M", one.x2 - 2.5, one.y2 - 2.5) + "l5 5m0 -5l-5 5";
  return "<path class=\"" + one.look + "\" d=\"" + path + "\"" +
         end_of("path", one.hint);
}

// The given length keeps texts apart in every font.
std::string to_svg(const page_text& one) {
  return "<text class=\"" + one.look + "\"" + attribute("x", one.x) +
         attribute("y", one.y) + attribute("textLength", one.width) +
         " lengthAdjust=\"spacingAndGlyphs\">" + escape(one.text) +
         (one.hint.empty() ? "" : "<title>" + escape(one.hint) + "</title>") +
         "</text>\n";
}

} // namespace

std::string draw(const recorded_run& run, const picture_options& options) {
  auto page = lay_out(run, options);
  auto size = number(page_width) + " " + number(page.height);
  auto out = "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + size +
             "\" width=\"" + number(page_width) + "\" height=\"" +
             number(page.height) + "\">\n<style>" + picture_style() +
             "</style>\n" + std::string(picture_patterns) +
             "<rect class=\"ground\" width=\"100%\" height=\"100%\"/>\n";
  for (auto& one : page.boxes)
    out += to_svg(one);
  for (auto& one : page.lines)
    out += to_svg(one);
  for (auto& one : page.texts)
    out += to_svg(one);
  return out + "</svg>\n";
}

std::string draw_page(const recorded_run& run, const picture_options& options) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
         "<title>" +
         escape(run.title) + "</title>\n" + std::string(page_head) +
         draw(run, options) + std::string(page_script) + "</html>\n";
}

} // namespace praetor::actors::sim
