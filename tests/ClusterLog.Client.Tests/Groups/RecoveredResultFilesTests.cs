using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>Results from before a recovery, which keeps topic ids and reuses offsets.</summary>
public sealed class RecoveredResultFilesTests : IDisposable
{
    private static readonly TopicPartition Partition = new("t", 0);
    private static readonly Guid TopicId = new("11111111-2222-3333-4444-555555555555");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-results-");

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(1, 2, 2, true)]
    [InlineData(1, 2, 4, true)]
    [InlineData(1, 2, 5, false)]
    [InlineData(1, 1, 2, false)]
    [InlineData(0, 2, 2, false)]
    public async Task Open_WithResultsUpToOffset4_IsRefusedOnlyIfTheirOffsetsMayBeReused(
        long writtenIn, long openedIn, long committed, bool isRefused)
    {
        await using (var earlier = new ResultFiles(_folder.FullName))
        {
            await earlier.OpenAsync(Grant(writtenIn, committed: 0), Cancelled);
            await earlier.AppendLineAsync(new(Partition, new Offset(4), default, null, null, []), "result", Cancelled);
            await earlier.FlushAsync(Partition, new Offset(3), Cancelled);
        }

        await using var files = new ResultFiles(_folder.FullName);
        var error = await Record.ExceptionAsync(() => files.OpenAsync(Grant(openedIn, committed), Cancelled).AsTask());

        Assert.Equal(isRefused ? typeof(InvalidOperationException) : null, error?.GetType());
        var path = Path.Combine(_folder.FullName, "t-0.results");
        Assert.Equal(["result"], await File.ReadAllLinesAsync(path, Cancelled));
    }

    private static AssignedPartition Grant(long clusterId, long committed) =>
        new(Partition, Epoch: 1) { TopicId = TopicId, ClusterId = clusterId, CommittedOffset = new Offset(committed) };
}
