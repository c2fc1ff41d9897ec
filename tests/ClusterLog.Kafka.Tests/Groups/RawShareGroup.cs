using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Groups;

/// <summary>Sends a share group's requests to its coordinator. It has at most one member.</summary>
internal sealed class RawShareGroup(RawClient client, string name) : IDisposable
{
    public RawClient Client => client;

    public string Name => name;

    public int Epoch { get; private set; }

    public static async Task<RawShareGroup> OpenAsync(KafkaCluster cluster, string? name = null)
    {
        name ??= NewName();
        using var any = cluster.Connect();
        return new(cluster.Connect(await FindCoordinatorAsync(any, name)), name);
    }

    public static async Task<int> FindCoordinatorAsync(RawClient any, string name)
    {
        var (request, broker) = (new FindCoordinatorRequest("", 0, [name]), -1);
        await UntilAsync(async () =>
            (broker = (await any.AskAsync<FindCoordinatorResponse>(request)).Coordinators[0].NodeId) > 0);
        return broker;
    }

    /// <summary>Retries while the coordinator is loading.</summary>
    public async Task<ShareGroupHeartbeatResponse> BeatAsync(string[]? topics = null, int? epoch = null)
    {
        var request = new ShareGroupHeartbeatRequest(name, "m", epoch ?? Epoch, null, topics);
        ShareGroupHeartbeatResponse response = null!;
        await UntilAsync(async () => (response = await client.AskAsync<ShareGroupHeartbeatResponse>(request)).Error
            is not (KafkaError.CoordinatorNotAvailable or KafkaError.NotCoordinator));
        Epoch = response.Error == KafkaError.None ? Math.Max(0, response.MemberEpoch) : Epoch;
        return response;
    }

    /// <summary>Sends heartbeats until the member has that many partitions.</summary>
    public Task UntilAssignedAsync(int partitions, params string[] topics) => UntilAsync(async () =>
    {
        var response = await BeatAsync(topics.Length > 0 ? topics : null);
        Assert.True(response.Error == KafkaError.None, $"{response.Error}: {response.Message}");
        return response.Assignment!.Topics.Sum(topic => topic.Partitions.Length) == partitions;
    });

    public async Task LeaveAsync() => Assert.Equal(KafkaError.None, (await BeatAsync(epoch: -1)).Error);

    /// <summary>The start offset and lag in each partition, by topic and number.</summary>
    public async Task<(long Start, long Lag)[]> OffsetsAsync()
    {
        SharePartitionOffset[] found = [];
        await UntilAsync(async () =>
        {
            var request = new DescribeShareGroupOffsetsRequest([new(name, null)]);
            var group = (await client.AskAsync<DescribeShareGroupOffsetsResponse>(request)).Groups.Single();
            found = [.. group.Topics.SelectMany(topic => topic.Partitions)];
            return found.Select(one => one.Error).Append(group.Error).All(error => error == KafkaError.None);
        });
        return Array.ConvertAll(found, one => (one.StartOffset, one.Lag));
    }

    public Task<AlterShareGroupOffsetsResponse> AlterAsync(string topic, params SharePartitionStart[] starts) =>
        client.AskAsync<AlterShareGroupOffsetsResponse>(new AlterShareGroupOffsetsRequest(name, [new(topic, starts)]));

    public Task<DeleteShareGroupOffsetsResponse> DeleteOffsetsAsync(string topic) =>
        client.AskAsync<DeleteShareGroupOffsetsResponse>(new DeleteShareGroupOffsetsRequest(name, [new(topic)]));

    public async Task<DescribedShareGroup> DescribeAsync() =>
        (await client.AskAsync<ShareGroupDescribeResponse>(new ShareGroupDescribeRequest([name], false))).Groups[0];

    public async Task<KafkaError> DeleteAsync() =>
        (await client.AskAsync<DeleteGroupsResponse>(new DeleteGroupsRequest([name]))).Groups[0].Error;

    public async Task<GroupListing?> FindListedAsync(string state, string type) =>
        (await client.AskAsync<ListGroupsResponse>(new ListGroupsRequest([state], [type]))).Groups
            .SingleOrDefault(one => one.Group == name);

    public void Dispose() => client.Dispose();
}
