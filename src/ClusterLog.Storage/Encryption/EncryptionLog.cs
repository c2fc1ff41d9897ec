using Microsoft.Extensions.Logging;

namespace ClusterLog.Storage.Encryption;

/// <summary>Log events of encryption at rest, ids 3800 to 3809.</summary>
internal static partial class EncryptionLog
{
    [LoggerMessage(3800, LogLevel.Information, "Data directory {Directory} is encrypted: master key {MasterKeyId:x8}, data key {DataKeyId:x8}")]
    public static partial void Enabled(ILogger logger, string directory, uint masterKeyId, uint dataKeyId);

    [LoggerMessage(3801, LogLevel.Warning, "Data written to {Directory} before encryption was enabled stays in plaintext until it is deleted")]
    public static partial void PlaintextRemains(ILogger logger, string directory);
}
