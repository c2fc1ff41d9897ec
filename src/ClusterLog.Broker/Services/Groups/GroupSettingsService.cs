using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Reads and changes the settings of Kafka groups. Any broker does.</summary>
internal sealed class GroupSettingsService(ClientServices services)
{
    /// <summary>The most groups that have settings. One more gets TooManyGroups.</summary>
    public const int GroupsMax = 10_000;

    private const int AttemptsMax = 10;

    public GroupSettings Describe(ServiceRequest request, string group)
    {
        Admit(request, group, AclOperation.DescribeConfigs);
        return GroupSettings.Of(services.Metadata.Snapshot, group);
    }

    /// <summary>The groups that have settings and that the caller may see.</summary>
    public IEnumerable<string> List(ServiceRequest request)
    {
        services.RequireCaughtUp();
        return
        [
            .. services.Metadata.Snapshot.Catalog.List(GroupSettings.Kind)
                .Select(static entry => entry.Key.Resource)
                .Where(group => request.Access.CanSee(AclResourceType.Group, group)),
        ];
    }

    /// <summary>Stores settings, then applies them to the group's subscriptions. Safe to repeat.</summary>
    /// <param name="changes">A null value resets a setting.</param>
    /// <param name="isReplacement">Whether the settings that are not named are reset.</param>
    public async Task AlterAsync(
        ServiceRequest request,
        string group,
        IReadOnlyList<(string Name, string? Value)> changes,
        bool isReplacement,
        bool isValidation)
    {
        Admit(request, group, AclOperation.AlterConfigs);
        FeatureGate.Require(FeatureLevel.KafkaTools, "a group setting", services.Metadata);
        if (changes.Any(static change => change.Name == GroupSetting.ParentsFirst.Name && change.Value is not null))
        {
            FeatureGate.Require(FeatureLevel.ExactGrowth, GroupSetting.ParentsFirst.Name, services.Metadata);
        }

        if (isValidation)
        {
            services.MetadataService.Preview(Prepare(request, group, changes, isReplacement));
            return;
        }

        var audited = changes.Select(static one => KeyValuePair.Create(one.Name, one.Value ?? SettingText.Default));
        request.AuditChange($"group:{group}", AuditDetails.With("alter the group", audited));
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var command = Prepare(request, group, changes, isReplacement);
                await new CatalogService(services).CommitAsync(request, command, timeoutMs: 0);
                break;
            }
            catch (BrokerException error) when (error.Code == ErrorCode.CatalogConflict && attempt < AttemptsMax)
            {
                // Another change came first, and this broker has applied it by now.
            }
        }

        // Only what the request names, so that a change made on the subscription itself stays.
        var named = GroupSetting.OfSubscriptions(services.Metadata.Snapshot.FeatureLevel)
            .Where(one => isReplacement || changes.Any(set => set.Name == one.Name));
        await ApplyAsync(request, group, [.. named]);
    }

    private void Admit(ServiceRequest request, string group, AclOperation operation)
    {
        request.Access.Group(group, operation);
        GroupRouter.RequireName(group);
        services.RequireCaughtUp();
    }

    private AlterCatalogCommand Prepare(
        ServiceRequest request, string group, IReadOnlyList<(string Name, string? Value)> changes, bool isReplacement)
    {
        var (snapshot, key) = (services.Metadata.Snapshot, GroupSettings.KeyOf(group));
        var settings = changes.Aggregate(
            isReplacement ? GroupSettings.None : GroupSettings.Of(snapshot, group),
            static (before, change) => before.With(change.Name, change.Value));
        var defaultSession = services.Options.Groups.KafkaSession;
        RequireInOrder(settings.ConsumerTiming(defaultSession), "consumer");
        RequireInOrder(settings.ShareTiming(defaultSession), "share");
        var version = snapshot.Catalog.Find(key)?.Version ?? CatalogChange.Absent;
        var isNew = version == CatalogChange.Absent && !settings.IsEmpty;
        if (isNew && snapshot.Catalog.List(GroupSettings.Kind).Count() >= GroupsMax)
        {
            throw new BrokerException(
                ErrorCode.TooManyGroups,
                $"At most {GroupsMax} groups can have settings. Reset those of unused groups.");
        }

        var change = settings.IsEmpty
            ? CatalogChange.Delete(key, version)
            : CatalogChange.Put(CatalogService.Stamp(request, new(key, settings.Encode())), version);
        return new(services.MetadataService.NextChangeId(), [change]);
    }

    private static void RequireInOrder(MemberTiming timing, string prefix)
    {
        if (timing.IntervalMs >= timing.SessionMs)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"{prefix}.heartbeat.interval.ms ({timing.IntervalMs}) must be less than {prefix}.session.timeout.ms "
                + $"({timing.SessionMs}).");
        }
    }

    // Reads the settings again after each step, so that concurrent changes end with the last one's values.
    private async Task ApplyAsync(ServiceRequest request, string group, GroupSetting[] named)
    {
        var attemptsMax = AttemptsMax * ShareSubscriptions.OwnedBy(services.Metadata.Snapshot, group).Count();
        for (var attempt = 0; attempt < attemptsMax; attempt++)
        {
            var snapshot = services.Metadata.Snapshot;
            var change = GroupSettings.Of(snapshot, group).ToChange(named);
            var stale = ShareSubscriptions.OwnedBy(snapshot, group)
                .FirstOrDefault(one => change.ApplyTo(one.Settings) != one.Settings);
            if (stale is null)
            {
                return;
            }

            await new CatalogService(services).CommitAsync(
                request, new AlterQueueCommand(stale.Name, change, []), timeoutMs: 0);
        }
    }
}
