using ClusterLog.Storage.Tests.Compaction;

namespace ClusterLog.Storage.Tests.Encryption;

public sealed class EncryptedCorruptionTests : CorruptionTests
{
    protected override bool IsEncrypted => true;
}

public sealed class EncryptedLogCompactionTests : LogCompactionTests
{
    protected override bool IsEncrypted => true;
}
