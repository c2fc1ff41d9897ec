using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Sets or removes single limits of a user's quota, and quota hints, in one change.</summary>
/// <param name="ChangeId">As in <see cref="AlterSecurityCommand"/>.</param>
/// <param name="User">A name or <c>*</c>. May be empty if no limit changes.</param>
/// <param name="Limits">A null limit stays, and <see cref="Remove"/> removes it.</param>
/// <param name="Hints">An empty value removes the hint.</param>
[Command(152, Level = FeatureLevel.KafkaTools, Feature = "changing quotas with a Kafka client")]
internal sealed partial record AlterQuotaCommand(
    long ChangeId, string User, Quota Limits, IReadOnlyList<QuotaHint> Hints) : MetadataCommand
{
    public const long Remove = -1;

    public Applied ApplyTo(MetadataSnapshot before)
    {
        var state = before.Security;
        if (state.RecentChanges.Contains(ChangeId))
        {
            return Applied.Done(before);
        }

        var limits = Limits.Or(state.Quotas.GetValueOrDefault(User)).Limits();
        limits = Array.ConvertAll(limits, static limit => limit == Remove ? null : limit);
        var quota = new Quota(limits[0], limits[1], limits[2], limits[3]);
        var next = state with
        {
            Quotas = quota == default ? state.Quotas.Remove(User) : state.Quotas.SetItem(User, quota),
            QuotaHints = Merge(state.QuotaHints, Hints),
        };
        var isOverLimit = next.Quotas.Count > Math.Max(state.Quotas.Count, SecurityLimits.QuotasMax)
            || next.QuotaHints.Length > Math.Max(state.QuotaHints.Length, SecurityLimits.QuotasMax);
        return isOverLimit
            ? Applied.Refuse(
                before, ErrorCode.InvalidArgument, $"A cluster has at most {SecurityLimits.QuotasMax} quotas.")
            : Applied.Done(before with { Security = next.Remember(ChangeId) });
    }

    /// <summary>Replaces the hints that have the entity and key of a change.</summary>
    public static ImmutableArray<QuotaHint> Merge(IEnumerable<QuotaHint> hints, IEnumerable<QuotaHint> changes) =>
    [
        .. changes.UnionBy(hints, static hint => (hint.User, hint.ClientId, hint.Key))
            .Where(static hint => hint.Value.Length > 0),
    ];
}
