using ClusterLog.Cli.Measurement;
using ClusterLog.Peers.Load;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterLog.Peers.PubSub;

/// <summary>
/// Publishes through the first port, and at the same time pulls and acknowledges through the last. It counts the
/// messages that the subscriber has handled.
/// </summary>
/// <param name="usesApiClients">
/// False for PublisherClient and SubscriberClient with default settings. True for the thinner clients under them.
/// </param>
internal sealed class PubSubPipeline(int[] ports, PeerLoad load, bool usesApiClients)
{
    private const int BatchMessages = 1_000;

    private readonly string _id = $"bench-{Guid.NewGuid():N}";
    private long _published;
    private long _handled;

    private TopicName Topic => new("bench", _id);

    private SubscriptionName Subscription => new("bench", _id);

    private string Front => $"127.0.0.1:{ports[0]}";

    private string Back => $"127.0.0.1:{ports[^1]}";

    public async Task<PeerJson> RunAsync(TimeProvider time)
    {
        var plain = ChannelCredentials.Insecure;
        var topics =
            await new PublisherServiceApiClientBuilder { Endpoint = Front, ChannelCredentials = plain }.BuildAsync();
        var queues =
            await new SubscriberServiceApiClientBuilder { Endpoint = Back, ChannelCredentials = plain }.BuildAsync();
        await topics.CreateTopicAsync(Topic);
        await queues.CreateSubscriptionAsync(Subscription, Topic, pushConfig: null, ackDeadlineSeconds: 60);
        using var stop = new CancellationTokenSource();
        var pulling = usesApiClients ? StreamAsync(queues, stop.Token) : SubscribeAsync(stop.Token);
        var publish = await CreatePublisherAsync(topics);

        await PublishForAsync(publish, load.WarmUp, pulling, time);
        var before = _published;
        var span = await MeasuredSpan.OfAsync(
            time,
            () => Volatile.Read(ref _handled) - before,
            () => PublishForAsync(publish, load.Duration, pulling, time));

        await stop.CancelAsync();
        await pulling;
        await queues.DeleteSubscriptionAsync(Subscription);
        await topics.DeleteTopicAsync(Topic);
        return _handled == _published
            ? PeerJson.From(_published - before, load.RecordBytes, span)
            : throw new InvalidDataException($"{_handled} messages came for {_published} that were published.");
    }

    /// <summary>Returns what publishes one batch.</summary>
    private async Task<Func<Task>> CreatePublisherAsync(PublisherServiceApiClient topics)
    {
        var data = new byte[load.RecordBytes];
        new Random(1).NextBytes(data);
        var batch = Enumerable.Repeat(new PubsubMessage { Data = ByteString.CopyFrom(data) }, BatchMessages).ToArray();
        if (usesApiClients)
        {
            return () => topics.PublishAsync(Topic, batch);
        }

        var builder = new PublisherClientBuilder { TopicName = Topic, Endpoint = Front };
        builder.ChannelCredentials = ChannelCredentials.Insecure;
        var publisher = await builder.BuildAsync();
        return () => Task.WhenAll(batch.Select(publisher.PublishAsync));
    }

    /// <summary>
    /// Keeps up to a window of messages between publisher and subscriber, and ends when all are handled.
    /// </summary>
    private async Task PublishForAsync(Func<Task> publish, TimeSpan duration, Task pulling, TimeProvider time)
    {
        var (started, batches) = (time.GetTimestamp(), new List<Task>());
        while (time.GetElapsedTime(started) < duration || Volatile.Read(ref _handled) < _published)
        {
            if (time.GetElapsedTime(started) < duration && _published - Volatile.Read(ref _handled) < load.Window)
            {
                batches.Add(publish());
                _published += BatchMessages;
                continue;
            }

            // A failure of either side ends the run.
            batches.RemoveAll(static one => one.IsCompletedSuccessfully);
            await (batches.Append(pulling).FirstOrDefault(static one => one.IsFaulted)
                ?? Task.Delay(TimeSpan.FromMilliseconds(2), time));
        }

        await Task.WhenAll(batches);
    }

    private async Task SubscribeAsync(CancellationToken stop)
    {
        var builder = new SubscriberClientBuilder { SubscriptionName = Subscription, Endpoint = Back };
        builder.ChannelCredentials = ChannelCredentials.Insecure;
        var (subscriber, ack) = (await builder.BuildAsync(stop), Task.FromResult(SubscriberClient.Reply.Ack));
        var running = subscriber.StartAsync((_, _) =>
        {
            Interlocked.Increment(ref _handled);
            return ack;
        });
        await running.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await subscriber.DisposeAsync();
        await running;
    }

    /// <summary>A message counts when its ack is confirmed.</summary>
    private async Task StreamAsync(SubscriberServiceApiClient queues, CancellationToken stop)
    {
        using var stream = queues.StreamingPull();
        await stream.WriteAsync(new()
        {
            SubscriptionAsSubscriptionName = Subscription,
            StreamAckDeadlineSeconds = 60,
            MaxOutstandingMessages = load.Window,
        });
        var (responses, acks) = (stream.GetResponseStream(), new List<Task>());
        using var closing = stop.Register(() => acks.Add(stream.WriteCompleteAsync()));
        while (await responses.MoveNextAsync(CancellationToken.None))
        {
            acks.Add(AckAsync([.. responses.Current.ReceivedMessages.Select(static one => one.AckId)]));
        }

        await Task.WhenAll(acks);

        async Task AckAsync(string[] ids)
        {
            await queues.AcknowledgeAsync(Subscription, ids, CancellationToken.None);
            Interlocked.Add(ref _handled, ids.Length);
        }
    }
}
