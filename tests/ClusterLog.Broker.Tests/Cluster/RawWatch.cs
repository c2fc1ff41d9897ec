using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Follows topics at one broker by the book, and keeps what it is told.</summary>
internal sealed class RawWatch(RawClient client, params string[] topics)
{
    private const int LongMs = 300_000;

    /// <summary>What is known of each topic; those that do not exist are not there.</summary>
    public Dictionary<string, SortedDictionary<int, MetadataPartition>> Topics { get; } = [];

    /// <summary>Every name that was ever told of.</summary>
    public HashSet<string> Heard { get; } = [];

    public WatchMetadataResponse? Last { get; private set; }

    /// <summary>What a broker is asked next.</summary>
    public WatchMetadataRequest Next => Last is null
        ? new WatchMetadataRequest(0, 0, [], topics, LongMs)
        : new WatchMetadataRequest(Last.Source, Last.Version, topics, [], LongMs);

    public bool HasLeaders(string topic) =>
        Topics.TryGetValue(topic, out var partitions) && partitions.Values.All(static partition => partition.LeaderId != 0);

    /// <summary>Asks again and again until what is known is as wanted. One caller at a time.</summary>
    public async Task UntilAsync(Func<bool> isWanted)
    {
        while (!isWanted())
        {
            Take(await client.AskAsync<WatchMetadataRequest, WatchMetadataResponse>(Next));
        }
    }

    /// <summary>Asks again and again until the broker stops: it says so, if the answer still gets through.</summary>
    public async Task UntilStoppedAsync()
    {
        while (true)
        {
            try
            {
                await client.SendAsync(1, Next);
            }
            catch (IOException)
            {
                // It has stopped between the last answer and this question.
                return;
            }

            var reply = await client.ReceiveAsync();
            if (reply is not { Error: ErrorCode.None })
            {
                Assert.Equal(ErrorCode.ShuttingDown, reply?.Error ?? ErrorCode.ShuttingDown);
                return;
            }

            Take(reply.Body<WatchMetadataResponse>());
        }
    }

    private void Take(WatchMetadataResponse answer)
    {
        Last = answer;
        foreach (var topic in answer.Metadata.Topics)
        {
            Heard.Add(topic.Name);
            if (topic.Error != ErrorCode.None)
            {
                Assert.Equal(ErrorCode.UnknownTopic, topic.Error);
                Topics.Remove(topic.Name);
                continue;
            }

            if (!Topics.TryGetValue(topic.Name, out var known))
            {
                Topics.Add(topic.Name, known = []);
            }

            foreach (var partition in topic.Partitions)
            {
                known[partition.Partition] = partition;
            }
        }
    }
}
