using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Raft;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.MessageIds;

[Trait("Category", "Sweep")]
public sealed class MessageIdArchiveTests : IDisposable
{
    private const long WindowMs = 1_000;
    private const int ChunkIds = 50_000;

    /// <summary>A question that is not answered by then never is.</summary>
    private const int HangsAfterMs = 60_000;

    private static readonly GroupId Group = new(3);

    private readonly HandTime _time = new();
    private readonly string _folder = Path.Combine(Directory.CreateTempSubdirectory("clusterlog-ids-").FullName, "message-ids");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_folder)!, recursive: true);

    [Fact]
    public async Task Find_OfMoreIdsThanMemoryHolds_KnowsEachOfTheWindow_AndNoOthers()
    {
        await using var archive = new MessageIdArchive(_folder, 10 * ChunkIds, _time, NullLogger.Instance);
        archive.Start();
        for (var chunk = 0; chunk < 10; chunk++)
        {
            archive.Add(Group, Chunk(chunk), WindowMs);
        }

        long?[] expected = [0, ChunkIds + 7, (9 * ChunkIds) + 1, null, null];
        Assert.Equal(expected, await FindAsync(archive, Group, [Digest(0), Digest(ChunkIds + 7), Digest((9 * ChunkIds) + 1), Digest(-1), default]));
        Assert.Equal([null], await FindAsync(archive, new GroupId(4), [Digest(0)]));
        Assert.True(archive.IsFull);

        _time.Advance(TimeSpan.FromMilliseconds(WindowMs));
        archive.Add(Group, Chunk(10), WindowMs);
        Assert.Equal([null, 10 * ChunkIds], await FindAsync(archive, Group, [Digest(0), Digest(10 * ChunkIds)]));
        Assert.False(archive.IsFull);
    }

    [Fact]
    public async Task Ids_WithAShortWindow_LeaveTheirRoomToOthers_ThoughSomeWithALongOneCameBefore()
    {
        await using var archive = new MessageIdArchive(_folder, 2 * ChunkIds, _time, NullLogger.Instance);
        archive.Start();
        archive.Add(Group, Chunk(0), windowMs: 100 * WindowMs);
        for (var chunk = 1; chunk < 5; chunk++)
        {
            archive.Add(Group, Chunk(chunk), WindowMs);
            Assert.Equal([0, chunk * ChunkIds], await FindAsync(archive, Group, [Digest(0), Digest(chunk * ChunkIds)]));
            Assert.True(archive.IsFull);

            // The second answer comes after all that the first question has brought about.
            _time.Advance(TimeSpan.FromMilliseconds(WindowMs));
            await FindAsync(archive, Group, []);
            Assert.Equal([0, null], await FindAsync(archive, Group, [Digest(0), Digest(chunk * ChunkIds)]));
            Assert.False(archive.IsFull);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Find_OfIdsInDamagedFiles_SaysThatTheyAreLost_AndTheArchiveGoesOn(bool isTruncated)
    {
        await using var archive = new MessageIdArchive(_folder, 20 * ChunkIds, _time, NullLogger.Instance);
        archive.Start();
        for (var chunk = 0; chunk < 12; chunk++)
        {
            archive.Add(Group, Chunk(chunk), WindowMs);
        }

        var life = archive.Life;
        Assert.Equal([12 * ChunkIds - 1], await FindAsync(archive, Group, [Digest((12 * ChunkIds) - 1)]));
        foreach (var file in Directory.GetFiles(_folder, "*", SearchOption.AllDirectories))
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            stream.SetLength(isTruncated ? 0 : stream.Length);
            stream.Write(new byte[stream.Length]);
        }

        Assert.NotEqual(life, await LifeAsync(archive, Digest(5)));
        archive.Add(Group, Chunk(0), WindowMs);
        Assert.Equal([5], await FindAsync(archive, Group, [Digest(5)]));
        Assert.NotEqual(life, archive.Life);
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task Find_WhileNoFilesCanBeMade_SaysThatIdsAreLost_AndTheArchiveGoesOnOnceTheyCan()
    {
        await File.WriteAllTextAsync(_folder, "in the way", TestContext.Current.CancellationToken);
        await using var archive = new MessageIdArchive(_folder, 10 * ChunkIds, _time, NullLogger.Instance);
        archive.Start();
        var life = archive.Life;
        archive.Add(Group, Chunk(0), WindowMs);
        Assert.True(await LifeAsync(archive, Digest(5)) > life);

        File.Delete(_folder);
        archive.Add(Group, Chunk(0), WindowMs);
        Assert.Equal([5], await FindAsync(archive, Group, [Digest(5)]));
    }

    private static (KeyDigest, MessageIdPlace)[] Chunk(int chunk) =>
        [.. Enumerable.Range(chunk * ChunkIds, ChunkIds).Select(id => (Digest(id), new MessageIdPlace(id, 0)))];

    private static KeyDigest Digest(long id) => KeyDigest.Of(BitConverter.GetBytes(id));

    private static async Task<long?[]> FindAsync(MessageIdArchive archive, GroupId group, KeyDigest[] ids)
    {
        var answer = new TaskCompletionSource<MessageIdPlace?[]>();
        archive.Find(group, ids, (places, _) => answer.SetResult(places));
        return Array.ConvertAll(await answer.Task, place => place?.Offset);
    }

    private static async Task<int> LifeAsync(MessageIdArchive archive, KeyDigest id)
    {
        var answer = new TaskCompletionSource<int>();
        archive.Find(Group, [id], (_, life) => answer.SetResult(life));
        return await answer.Task;
    }
}
