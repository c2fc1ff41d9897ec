using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Reports to the metadata that partitions' logs say what durability they have.</summary>
internal sealed class DurabilityReports(IMetadataGroup group, MetadataService metadata, TimeProvider time, ILogger logger)
    : ReachedReports(group, metadata, time)
{
    protected override bool IsAwaited(PartitionInfo partition, LogIndex at) =>
        partition.IsDurabilityPending && partition.DurabilityAt == at;

    protected override MetadataCommand Report(GroupId group, LogIndex at) => new ReachDurabilityCommand(group, at);

    protected override void OnReported(GroupId group, LogIndex at) =>
        SettingsLog.DurabilityReported(logger, group, NameOf(group), at);

    protected override void OnRefused(GroupId group, LogIndex at, string reason) =>
        SettingsLog.DurabilityReportRetried(logger, group, NameOf(group), at, reason);
}
