// Finds EC2 instances and ECS tasks by tag.

#include "http/cloud/aws_account.hpp"
#include "http/cloud/documents.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::http::cloud {
namespace {

// The element of DescribeInstances that holds an `addr_type`.
const char* ec2_address_path(const std::string& type) {
  if (type == "public_v4")
    return "/instancesSet/item/ipAddress";
  if (type == "public_v6")
    return "/ipv6AddressesSet/item/ipv6Address";
  return "/instancesSet/item/privateIpAddress";
}

struct aws_search {
  const join_arguments& args;
  const external_io& io;
  aws_account account;
  address_list addresses = {};

  result<std::string> send(const std::string& service,
                           external_request& call) const {
    call.url = first_nonempty(
        {args["endpoint"], aws_endpoint(service, account.region, io)});
    auto signing = sign_aws_request(call, account, service, io.unix_seconds());
    return signing ? io.fetch(call) : signing.failure();
  }

  status find_instances() {
    return for_each_page([&](const std::string& cursor) -> result<std::string> {
      auto call = form_post("", {{"Action", "DescribeInstances"},
                                 {"Version", "2016-11-15"},
                                 {"Filter.1.Name", "tag:" + args["tag_key"]},
                                 {"Filter.1.Value.1", args["tag_value"]},
                                 {"Filter.2.Name", "instance-state-name"},
                                 {"Filter.2.Value.1", "running"},
                                 {"MaxResults", "1000"},
                                 {"NextToken", cursor}});
      auto xml = send("ec2", call);
      if (!xml)
        return xml;
      for (auto& address : xml_texts(*xml, ec2_address_path(args["addr_type"])))
        add_address(addresses, address);
      return xml_text(*xml, "/nextToken");
    });
  }

  result<boost::json::value> call_ecs(const std::string& action,
                                      const boost::json::object& input) const {
    external_request call{
        "POST",
        "",
        {{"content-type", "application/x-amz-json-1.1"},
         {"x-amz-target", "AmazonEC2ContainerServiceV20141113." + action}},
        canonical_json(input)};
    auto body = send("ecs", call);
    return body ? client::parse_response(call, *body) : body.failure();
  }

  status list_ecs(
      const std::string& action, boost::json::object input,
      const std::function<status(const boost::json::value&)>& on_page) const {
    return for_each_page([&](const std::string& cursor) -> result<std::string> {
      if (!cursor.empty())
        input["nextToken"] = cursor;
      auto page = call_ecs(action, input);
      if (auto read = page ? on_page(*page) : page.failure(); !read)
        return read.failure();
      return text_at_path(*page, "nextToken");
    });
  }

  void add_task(const boost::json::value& task) {
    bool has_tag =
        std::ranges::any_of(items_of(member_of(task, "tags")), [&](auto& tag) {
          return text_at_path(tag, "key") == args["tag_key"] &&
                 text_at_path(tag, "value") == args["tag_value"];
        });
    if (!has_tag || text_at_path(task, "desiredStatus") != "RUNNING")
      return;
    for (auto& attachment : items_of(member_of(task, "attachments")))
      for (auto& detail : items_of(member_of(attachment, "details")))
        if (text_at_path(detail, "name") == "privateIPv4Address")
          add_address(addresses, text_at_path(detail, "value"));
  }

  status find_tasks_in(const std::string& cluster) {
    boost::json::object filter{{"cluster", cluster},
                               {"desiredStatus", "RUNNING"}};
    if (args.has("ecs_family"))
      filter["family"] = args["ecs_family"];
    // A page has at most 100 tasks, which is also the limit of DescribeTasks.
    return list_ecs("ListTasks", filter, [&](auto& page) -> status {
      auto& arns = member_of(page, "taskArns");
      if (items_of(arns).empty())
        return {};
      auto described = call_ecs("DescribeTasks",
                                {{"cluster", cluster},
                                 {"tasks", arns},
                                 {"include", boost::json::array(1, "TAGS")}});
      if (!described)
        return described.failure();
      for (auto& task : items_of(member_of(*described, "tasks")))
        add_task(task);
      return {};
    });
  }

  status find_tasks() {
    if (args.has("ecs_cluster"))
      return find_tasks_in(args["ecs_cluster"]);
    return list_ecs("ListClusters", {}, [&](auto& page) -> status {
      for (auto& arn : items_of(member_of(page, "clusterArns")))
        if (auto found = find_tasks_in(text_at_path(arn, "")); !found)
          return found;
      return {};
    });
  }
};

} // namespace

status check_aws(const join_arguments& args) {
  if (!args.has("tag_key") || !args.has("tag_value"))
    return bad_input("tag_key and tag_value are required");
  if (args.has("access_key_id") != args.has("secret_access_key"))
    return bad_input(
        "access_key_id and secret_access_key must be set together");
  if (!consists_of(args["region"], "-"))
    return bad_input("region must consist of letters, digits and hyphens");
  return {};
}

std::vector<std::string> aws_warnings(const join_arguments& args) {
  std::vector<std::string> warnings;
  bool is_ecs = args["service"] == "ecs";
  if (args.has("service") && !is_ecs && args["service"] != "ec2")
    warnings.emplace_back("service must be ec2 or ecs; using ec2");
  auto type = first_nonempty({args["addr_type"], "private_v4"});
  if (type != "private_v4" &&
      (is_ecs || (type != "public_v4" && type != "public_v6")))
    warnings.emplace_back("addr_type must be private_v4 or, for EC2, public_v4 "
                          "or public_v6; using private_v4");
  if (!is_ecs && (args.has("ecs_cluster") || args.has("ecs_family")))
    warnings.emplace_back(
        "ecs_cluster and ecs_family have no effect without service=ecs");
  return warnings;
}

result<address_list> discover_aws(const join_arguments& args,
                                  const external_io& io) {
  auto account = find_aws_account(args, io);
  if (!account)
    return account.failure();
  aws_search search{args, io, *std::move(account)};
  auto found =
      args["service"] == "ecs" ? search.find_tasks() : search.find_instances();
  if (!found)
    return found.failure();
  return std::move(search.addresses);
}

} // namespace praetor::http::cloud
