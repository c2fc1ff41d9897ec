using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Tests.Shares;

/// <summary>A share session on the wire, for all partitions of some topics.</summary>
internal sealed class RawShareMember(KafkaCluster cluster, string group, string[] topics, int broker = 1) : IDisposable
{
    public RawClient Client { get; } = cluster.Connect(broker);

    public string Id { get; init; } = NewName();

    public int Epoch { get; set; }

    public ShareTopic[] Topics { get; } = Array.ConvertAll(topics, name =>
    {
        var topic = cluster.Hosts[broker - 1].Metadata.Snapshot.Topics[name];
        var partitions = topic.Partitions.Select(one => new ShareTopic.Partition(one.Partition, []));
        return new ShareTopic(topic.Id, [.. partitions]);
    });

    /// <summary>Creates a topic, and a subscription and thus a share group of the same name.</summary>
    public static async Task<string> CreateQueueAsync(KafkaCluster cluster, params string[] settings)
    {
        var name = await cluster.CreateTopicAsync();
        var all = settings.Concat(["backoff=0s", "crash.isolation=false"]).Select(setting => setting.Split('=', 2));
        await cluster.Native.Admin.CreateSubscriptionAsync(
            name, name, new() { Settings = all.ToDictionary(pair => pair[0], pair => pair[1]) }, Cancelled);
        await cluster.SettleAsync();
        return name;
    }

    /// <summary>The acquired offsets with their delivery counts, such as "0:1 1:1".</summary>
    public static string Describe(ShareFetchResponse response) => string.Join(' ',
        from topic in response.Topics
        from partition in topic.Partitions
        from range in partition.Acquired
        from offset in Enumerable.Range((int)range.First, (int)(range.Last - range.First + 1))
        select $"{offset}:{range.Deliveries}");

    /// <summary>The next request. Its acknowledgements are for partition 0 of the first topic.</summary>
    public ShareFetchRequest NextFetch(params AcknowledgedRange[] ranges) => new(
        group, Id, Epoch++, 60_000, 1, 1 << 20, 500, 500, 0, false, ranges.Length > 0 ? Of(ranges) : Topics, []);

    public Task<ShareFetchResponse> AskAsync(ShareFetchRequest request) => Client.AskAsync<ShareFetchResponse>(request);

    /// <summary>Waits for records, and describes them.</summary>
    public async Task<string> FetchAsync(int recordsMax = 500)
    {
        var described = "";
        await UntilAsync(async () =>
            (described = Describe(await AskAsync(NextFetch() with { MaxRecords = recordsMax }))).Length > 0);
        return described;
    }

    /// <summary>Describes the records that are ready now.</summary>
    public async Task<string> FetchReadyAsync() => Describe(await AskAsync(NextFetch() with { MaxWaitMs = 0 }));

    public Task<ShareAcknowledgeResponse> SendAsync(
        AcknowledgedRange[] ranges,
        bool renews = false,
        int? epoch = null) => Client.AskAsync<ShareAcknowledgeResponse>(
            new ShareAcknowledgeRequest(group, Id, epoch ?? Epoch++, renews, Of(ranges)));

    public async Task<KafkaError> AcknowledgeAsync(long first, long last, params AcknowledgeType[] types)
    {
        var response = await SendAsync([new(first, last, types)], types.Contains(AcknowledgeType.Renew));
        Assert.Equal(KafkaError.None, response.Error);
        return response.Topics.Single().Partitions.Single().Error;
    }

    public void Dispose() => Client.Dispose();

    private ShareTopic[] Of(AcknowledgedRange[] ranges) => [new(Topics[0].Id, [new(0, ranges)])];
}
