using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Adds and removes a link's ACLs in one step. An ACL is removed when the last link that added it drops it. One that an
/// operator or a deleted link added is never removed. Safe to repeat.
/// </summary>
/// <param name="Added">Validated by the proposer.</param>
[Command(190, Level = FeatureLevel.Links, Feature = "copying ACLs")]
internal sealed partial record CopyAclsCommand(
    long LinkId, IReadOnlyList<AclEntry> Added, IReadOnlyList<AclEntry> Removed) : MetadataCommand
{
    /// <summary>The ACLs that a link's allow rules leave free, for deny rules and for operators.</summary>
    public const int Reserve = 500;

    /// <summary>Whether the link has ended, so that its ACLs no longer change.</summary>
    public static bool HasEnded(LinkInfo link) => (link.IsEnding || !link.Mirrors.IsEmpty)
        && link.Mirrors.Values.All(static mirror => mirror.State == MirrorState.Promoted);

    /// <summary>The ACLs that no link may remove.</summary>
    public static HashSet<AclEntry> FindPermanent(MetadataSnapshot snapshot)
    {
        var running = snapshot.Links.Values.Select(static link => link.Id).ToHashSet();
        var copied = snapshot.Security.CopiedAcls.ToLookup(static one => one.Acl, static one => one.LinkId);
        var acls = snapshot.Security.Acls.Entries;
        return [.. acls.Where(acl => !copied.Contains(acl) || !copied[acl].All(running.Contains))];
    }

    public Applied ApplyTo(MetadataSnapshot before)
    {
        if (before.Links.Values.FirstOrDefault(one => one.Id == LinkId) is not { } link || HasEnded(link))
        {
            return Applied.Refuse(before, ErrorCode.CatalogConflict, "The link has ended, so its ACLs stay.");
        }

        var (state, permanent) = (before.Security, FindPermanent(before));
        var copied = state.CopiedAcls.Except(Removed.Select(Own)).Union(Added.Select(Own));
        copied = copied.Except(copied.Where(one => permanent.Contains(one.Acl)));
        var kept = copied.Select(static one => one.Acl).Concat(permanent).ToHashSet();
        var acls = new AclSet([.. state.Acls.Entries.Union(Added).Where(kept.Contains)]);
        var limit = SecurityLimits.AclsMax - (Added.All(static acl => acl.IsDeny) ? 0 : Reserve);
        return acls.Entries.Length > Math.Max(limit, state.Acls.Entries.Length)
            ? Applied.Refuse(before, ErrorCode.InvalidArgument, $"A link fills the cluster up to {limit} ACLs.")
            : Applied.Done(before with { Security = state with { Acls = acls, CopiedAcls = copied } });
    }

    private (long LinkId, AclEntry Acl) Own(AclEntry acl) => (LinkId, acl);
}
