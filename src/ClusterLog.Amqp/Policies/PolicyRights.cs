using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Policies;

/// <summary>Explains the rights on a whole virtual host. The broker's own denial names only the first one.</summary>
internal static class PolicyRights
{
    /// <summary>Says what to grant for a change of an entry of <see cref="PolicyEntries"/>.</summary>
    public static ClusterLogException Denial(CatalogKey key, ClusterLogException cause)
    {
        var what = key.Kind == PolicyEntries.HostKind ? "the default queue type" : "a policy";
        var names = PolicyEntries.PrefixOf(key.Resource) is [_, ..] prefix ? $"the prefix '{prefix}'" : "the name '*'";
        var more = key.Kind == PolicyEntries.OperatorKind ? " An operator policy also needs Alter on the cluster." : "";
        return new(
            ErrorCode.AccessDenied,
            $"Changing {what} needs Read, Create, Alter and Delete on all topics and subscriptions of the vhost, and "
                + $"Write on its topics. Grant All on {names} for both, with no deny rule inside it.{more}",
            cause);
    }
}
