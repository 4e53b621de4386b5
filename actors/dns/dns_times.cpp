#include "actors/dns/dns_times.hpp"

#include "actors/metrics/metrics.hpp"
#include "dns/message.hpp"

namespace praetor::actors {
namespace {

class timed_reply_port final : public dns_reply_port {
public:
  timed_reply_port(std::shared_ptr<dns_reply_port> client, const char* metric,
                   metrics_registry& metrics, const clock& time)
      : client_(std::move(client)), metric_(metric), metrics_(metrics),
        time_(time), began_(time.now()) {}

  void send(std::string bytes) override {
    if (auto now = time_.now(); metric_)
      metrics_.time(metric_, now - began_, now);
    client_->send(std::move(bytes));
  }
  void cancel() { metric_ = nullptr; }

private:
  std::shared_ptr<dns_reply_port> client_;
  const char* metric_;
  metrics_registry& metrics_;
  const clock& time_;
  instant began_;
};

} // namespace

dns_question timed_query(dns_question query, metrics_registry& metrics,
                         const clock& time) {
  dns::query_message message;
  if (dns::decode_query(*query.packet, message) != dns::decoded::query)
    return query;
  auto* metric =
      message.type == dns::type::ptr ? "dns.ptr_query" : "dns.domain_query";
  query.from = std::make_shared<timed_reply_port>(std::move(query.from), metric,
                                                  metrics, time);
  return query;
}

void cancel_timing(const dns_question& query) {
  if (auto* port = dynamic_cast<timed_reply_port*>(query.from.get()))
    port->cancel();
}

} // namespace praetor::actors
