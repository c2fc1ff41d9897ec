using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Connections;

/// <summary>The bit sets that tell a client what it may do with a resource.</summary>
internal static class AuthorizedOperations
{
    public const int NotRequested = int.MinValue;

    public static int Of(ServiceRequest call, AclResourceType type, string name, bool isRequested) => !isRequested
        ? NotRequested
        : OperationsOn(type)
            .Where(operation => call.Access.Mode != AuthorizationMode.Enforce || call.Access.Allows(type, name, operation))
            .Sum(static operation => 1 << (int)operation);

    /// <summary>Kafka reports no operation on the cluster to a caller who may not describe it.</summary>
    public static int OfCluster(ServiceRequest call, bool isRequested) =>
        isRequested && !call.Access.CanSee(AclResourceType.Cluster, SecurityNames.Any)
            ? 0
            : Of(call, AclResourceType.Cluster, SecurityNames.Any, isRequested);

    private static AclOperation[] OperationsOn(AclResourceType type) => type switch
    {
        AclResourceType.Group =>
        [
            AclOperation.Read, AclOperation.Describe, AclOperation.Delete,
            AclOperation.DescribeConfigs, AclOperation.AlterConfigs,
        ],
        AclResourceType.Topic => AllBut(AclOperation.ClusterAction, AclOperation.IdempotentWrite),
        _ => AllBut(AclOperation.Read, AclOperation.Write, AclOperation.Delete),
    };

    private static AclOperation[] AllBut(params AclOperation[] others) => [.. Enum.GetValues<AclOperation>().Except([AclOperation.All, .. others])];
}
