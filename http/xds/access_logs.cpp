#include "http/xds/access_logs.hpp"

#include "http/json/read.hpp"
#include "http/xds/format_string.hpp"

namespace praetor::http::xds {

bool overrides_log_file(const model::access_logs_config& merged,
                        const model::access_logs_config& central) {
  return merged.type == "file" && (merged.path != central.path ||
                                   merged.text_format != central.text_format ||
                                   merged.json_format != central.json_format);
}

std::string access_log_json(const model::access_logs_config& logs) {
  const bool is_file = logs.type == "file";
  if (!logs.enabled || !log_format_fault(logs).empty() ||
      (is_file && logs.path.empty()))
    return {};
  boost::json::object format;
  if (const auto& text = logs.text_format; !text.empty()) {
    format["textFormatSource"].emplace_object()["inlineString"] =
        text.ends_with('\n') ? text : text + "\n";
  } else {
    auto line = parse_json(logs.json_format.empty() ? usual_log_line
                                                    : logs.json_format);
    if (!line || !line->is_object())
      return {};
    format["jsonFormat"] = *line;
  }
  const char* stream = logs.type == "stderr" ? "stream.v3.StderrAccessLog"
                                             : "stream.v3.StdoutAccessLog";
  boost::json::object log;
  log["name"] = "access_log";
  auto& config = log["typedConfig"].emplace_object();
  config["@type"] =
      std::string("type.googleapis.com/envoy.extensions.access_loggers.") +
      (is_file ? "file.v3.FileAccessLog" : stream);
  config["logFormat"] = std::move(format);
  if (is_file)
    config["path"] = logs.path;
  return canonical_json(log);
}

} // namespace praetor::http::xds
