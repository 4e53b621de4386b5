#pragma once

// The kinds of jobs that several files report.

#include "actors/messages/job_board.hpp"

namespace praetor::actors {

inline constexpr job_kind anti_entropy_job{
    .name = "anti-entropy",
    .problem = "Failed to sync services and checks to the catalog",
    .advice = "The catalog is outdated for this node. Correct the named "
              "registration, or the policy of its token or of the agent token. "
              "The agent retries automatically.",
    .grace = std::chrono::seconds(8),
    .must_recur = true};

inline constexpr job_kind data_dir_job{
    .name = "data-dir",
    .problem = "Failed to write to the data directory",
    .advice = "Check the free space and the permissions of data_dir. Then "
              "repeat any registration that has failed.",
    .grace = {},
    .expiry = std::chrono::minutes(5)};

inline constexpr job_kind waiting_hosts_job{
    .name = "waiting-hosts",
    .problem =
        "Hosts that are enrolled in another cluster wait for its servers",
    .advice = "They can neither write nor register. If these servers replace "
              "lost ones, restore a backup: praetor snapshot restore FILE. "
              "Otherwise, or if that is done, run 'praetor cluster join' on "
              "those hosts with a token of this cluster, or stop their agents.",
    .level = health::severity::error,
    .grace = std::chrono::seconds(10),
    .expiry = std::chrono::seconds(30),
    .must_recur = true};

inline constexpr job_kind leader_write_job{
    .name = "leader-tasks",
    .problem = "The leader fails to commit its own changes",
    .advice = "Check the servers' disks, and their health: praetor operator "
              "autopilot state",
    .expiry = std::chrono::seconds(30),
    .is_leader_only = true,
    .must_recur = true};

inline constexpr job_kind bootstrap_entries_job{
    .name = "bootstrap-config",
    .problem = "Failed to apply config_entries.bootstrap",
    .advice = "Correct the entry in the configuration, and create it: praetor "
              "config write FILE",
    .grace = std::chrono::seconds(5)};

inline constexpr job_kind retry_join_job{
    .name = "join",
    .problem = "Failed to join",
    .advice = "Check retry_join or retry_join_wan, the gossip encryption key, "
              "and that the gossip port of those addresses is open."};

} // namespace praetor::actors
