namespace ClusterLog.Protocol.Security;

/// <summary>What DescribeSecurity lists. Each section fits in a frame of the default size.</summary>
internal enum SecuritySection : byte
{
    Users = 1,
    Acls = 2,
    Quotas = 3,
    AccessKeys = 4,
}
