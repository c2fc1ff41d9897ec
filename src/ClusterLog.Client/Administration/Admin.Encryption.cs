using ClusterLog.Client.Managing;

namespace ClusterLog.Client;

public sealed partial class Admin
{
    /// <summary>
    /// Reports what is still in plaintext or under an old key, on the brokers' disks and in the object store. A broker
    /// that is unreachable or too old is reported as unknown. Needs Describe on the cluster.
    /// </summary>
    public Task<EncryptionStatus> DescribeEncryptionAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(token => EncryptionCollector.CollectAsync(_access, token), cancellationToken);
}
