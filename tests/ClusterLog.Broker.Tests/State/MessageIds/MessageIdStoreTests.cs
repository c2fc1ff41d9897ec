using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.MessageIds;

public sealed class MessageIdStoreTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-ids-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Forget_IdThatWasUsedAgain_KeepsItForItsNewWindow()
    {
        using var store = new MessageIdStore(_folder.FullName, 1_000, cipher: null);
        var group = new GroupId(1);
        var reused = KeyDigest.Of("reused"u8);
        var other = KeyDigest.Of("other"u8);
        store.Add(group, [(reused, new(1, 0)), (other, new(2, 0))], goesAt: 10);
        store.Add(group, [(reused, new(3, 0))], goesAt: 20);

        store.Forget(now: 10);
        Assert.Equal(new MessageIdPlace(3, 0), store.Find(group, reused));
        Assert.Null(store.Find(group, other));

        store.Forget(now: 20);
        Assert.Null(store.Find(group, reused));
    }
}
