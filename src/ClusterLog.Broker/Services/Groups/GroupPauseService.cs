using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Pauses and resumes groups, on any broker. A share group is paused through its subscriptions.</summary>
internal sealed class GroupPauseService(ClientServices services)
{
    private readonly PauseLink _coordinators = new(services);

    public async Task SetAsync(ServiceRequest request, string group, bool isPaused, int timeoutMs)
    {
        Admit(request, group, AclOperation.AlterConfigs);
        request.AuditChange($"group:{group}", isPaused ? "pause the group" : "resume the group");
        FeatureGate.Require(FeatureLevel.Operations, "pausing a group", services.Metadata);
        var subscriptions = ShareSubscriptions.OwnedBy(services.Metadata.Snapshot, group).ToArray();
        if (subscriptions.Length == 0)
        {
            var action = isPaused ? PauseAction.Pause : PauseAction.Resume;
            await _coordinators.AskAsync(new(group, action, timeoutMs), request.Caller.Closed);
        }

        foreach (var name in subscriptions.Select(static one => one.Name))
        {
            var change = SubscriptionSettingsText.ParseChange(
                name, [new(SubscriptionSetting.Paused, isPaused ? "true" : "false")]);
            await new CatalogService(services).CommitAsync(request, new AlterQueueCommand(name, change, []), timeoutMs);
        }
    }

    /// <summary>Throws what <see cref="SetAsync"/> would, and changes nothing.</summary>
    public async Task PreviewAsync(ServiceRequest request, string group)
    {
        Admit(request, group, AclOperation.AlterConfigs);
        FeatureGate.Require(FeatureLevel.Operations, "pausing a group", services.Metadata);
        if (!ShareSubscriptions.OwnedBy(services.Metadata.Snapshot, group).Any())
        {
            await _coordinators.RequireGroupAsync(group, request.Caller.Closed);
        }
    }

    /// <summary>False for a group that does not exist.</summary>
    public async Task<bool> IsPausedAsync(ServiceRequest request, string group)
    {
        Admit(request, group, AclOperation.DescribeConfigs);
        var snapshot = services.Metadata.Snapshot;
        return ShareSubscriptions.OwnedBy(snapshot, group).Any()
            ? ShareSubscriptions.ArePaused(snapshot, group)
            : snapshot.FeatureLevel >= FeatureLevel.Operations
                && snapshot.Coordinators() is not null
                && await _coordinators.AskAsync(new(group, PauseAction.Read, TimeoutMs: 0), request.Caller.Closed);
    }

    private void Admit(ServiceRequest request, string group, AclOperation operation)
    {
        request.Access.Group(group, operation);
        GroupRouter.RequireName(group);
        services.RequireCaughtUp();
    }
}
