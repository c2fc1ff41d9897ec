using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Makes all topics of a restore available at once, together with the ACLs that protect them. Existing users and quotas stay.</summary>
[Command(83, Level = FeatureLevel.ObjectStorage, Feature = "a restore")]
internal sealed partial record FinishRestoreCommand(
    long RestoreId, [WireCodec(typeof(SecurityCodec))] SecuritySnapshot Accounts) : MetadataCommand
{
    /// <summary>The Unix time for <see cref="ExpiryRules"/>, from feature level 31 on.</summary>
    [WireOptional]
    public long NowMs { get; init; }

    public override (int Level, string What) NeededByValues() =>
        !Accounts.CopiedAcls.IsEmpty ? (FeatureLevel.Links, "restoring the ACLs of links")
        : !Accounts.QuotaHints.IsEmpty ? (FeatureLevel.KafkaTools, "restoring Kafka quotas")
        : Accounts.Tenants.IsEmpty && Accounts.DelegatedAcls.IsEmpty ? FeatureGate.None
        : FeatureGate.Tenants;

    public Applied ApplyTo(MetadataSnapshot before)
    {
        var existing = before.Security;
        var present = existing.Acls.Entries.ToHashSet();
        var isEmpty = Accounts is { Users.IsEmpty: true, Acls.Entries.IsEmpty: true, Quotas.IsEmpty: true };
        var merged = isEmpty && Accounts.Tenants.IsEmpty && Accounts.QuotaHints.IsEmpty ? existing : existing with
        {
            Users = existing.Users.AddRange(Accounts.Users.Values.Where(user => !existing.Users.ContainsKey(user.Name))
                .Select(user => KeyValuePair.Create(user.Name, user with { CredentialVersion = (long)before.Version.Value, CreatedVersion = 0 }))),
            AccessKeys = existing.AccessKeys.SetItems(Accounts.AccessKeys.Where(key => !existing.Users.ContainsKey(key.Value.User))),
            Acls = new([.. existing.Acls.Entries.Union(Accounts.Acls.Entries)]),
            Quotas = Accounts.Quotas.SetItems(existing.Quotas),
            QuotaHints = AlterQuotaCommand.Merge(Accounts.QuotaHints, existing.QuotaHints),
            DelegatedAcls = existing.DelegatedAcls.Except(Accounts.Acls.Entries.Except(Accounts.DelegatedAcls))
                .Union(Accounts.DelegatedAcls.Except(existing.Acls.Entries)),
            CopiedAcls = existing.CopiedAcls.Union(Accounts.CopiedAcls.Where(one => !present.Contains(one.Acl))),
            Tenants = new(existing.Tenants.All.Concat(Accounts.Tenants.All.Where(tenant =>
                existing.Tenants.Find(tenant.Name) is null && existing.Tenants.FindOverlap(tenant) is null))),
        };

        // A backup at the limit of users must still fit beside the new cluster's admin.
        if (merged.Users.Count > 2 * SecurityLimits.UsersMax || merged.Acls.Entries.Length > SecurityLimits.AclsMax || merged.Quotas.Count > SecurityLimits.QuotasMax)
        {
            return Applied.Refuse(before, ErrorCode.InvalidArgument, "The cluster would have too many users, ACLs or quotas. Remove its own, then resume.");
        }

        return Applied.Done(before.Topics.Values.Where(topic => topic.CreationId == RestoreId && topic.Config.IsRestoring).Aggregate(
            before with { Security = merged },
            Open));
    }

    private MetadataSnapshot Open(MetadataSnapshot before, TopicInfo topic)
    {
        var opened = TopicConfigRules.WithConfig(before, topic, topic.Config with { IsRestoring = false });

        // A mirror cannot expire before its promotion, and its link must still own the entry.
        return topic.Config.IsMirror ? opened : ExpiryRules.Postpone(opened, topic.Name, NowMs);
    }
}
