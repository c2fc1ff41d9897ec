using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Groups;

public sealed class ResultFilesTopicIdTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-test-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public async Task Open_FilesWithoutAnId_AdoptOne_AndThenRefuseAnotherTopic(long otherEpoch)
    {
        await using var files = new ResultFiles(_folder.FullName);
        var partition = new AssignedPartition(new("t", 0), 10) { CommittedOffset = Offset.Zero };
        var id = Guid.NewGuid();
        foreach (var topicId in new[] { Guid.Empty, id, id, Guid.Empty })
        {
            await files.OpenAsync(partition with { TopicId = topicId }, Cancel);
            await files.FlushAsync(partition.Partition, new Offset(5), Cancel);
            await files.CloseAsync(partition.Partition);
        }

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => files.OpenAsync(partition with { TopicId = Guid.NewGuid(), Epoch = otherEpoch }, Cancel).AsTask());

        Assert.Contains(id.ToString(), error.Message, StringComparison.Ordinal);
    }
}
