using System.Runtime.InteropServices;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Protobuf.WellKnownTypes;

namespace ClusterLog.PubSub.Delivery;

/// <summary>Acknowledges messages and changes their deadlines. It answers after the commit. Thread safe.</summary>
internal sealed class Settling(OpenStreams streams, IGatewayPeers peers)
{
    /// <summary>Has the subscription's backoff decide when a failed record is redelivered.</summary>
    private const int ByRetryPolicy = -1;

    private const string AcksSubject = "pubsub.acks";

    private readonly RecentAcks _recent = ServeRecentAcks(peers);

    /// <summary>Acknowledge, or ModifyAckDeadline if there is a deadline.</summary>
    public async Task<Empty> SettleAsync(PubSubCall call, string subscription, IList<string> ackIds, int? seconds)
    {
        var name = ResourceName.Parse(subscription, ResourceName.Subscriptions);
        if (ackIds.Count == 0)
        {
            throw Statuses.Invalid("The request has no ack_ids.");
        }

        (await SettleAsync(call, name, [.. ackIds.Select(id => (id, seconds))]))?.ThrowIfFailed();
        return new();
    }

    /// <param name="items">Ack ids, each with its new deadline, or null for an ack.</param>
    /// <returns>Null without exactly-once delivery, where an id whose lease is over is no error.</returns>
    public Task<Settlement?> SettleAsync(PubSubCall call, ResourceName name, (string AckId, int? Seconds)[] items) =>
        call.ReadAsync(name, async subscription =>
        {
            var result = call.IsExactlyOnce(subscription) ? new Settlement() : null;
            var groups = Group(subscription, Parse(subscription, items, result), isExact: result is not null);
            var settles = groups.ConvertAll(group => ToSettle(subscription, group));
            await call.Client.SettleAsync(subscription.Name, settles);
            foreach (var (group, settle) in groups.Zip(settles))
            {
                if (settle.Failure is { } failure)
                {
                    throw failure;
                }

                for (var i = 0; result is not null && i < group.Count; i++)
                {
                    Classify(result, settle, i, group[i].Id).Add(group[i].Text);
                }
            }

            await (result is null ? Task.CompletedTask : FindRepeatsElsewhereAsync(call, groups, settles, result));
            return result;
        });

    private static RecentAcks ServeRecentAcks(IGatewayPeers peers)
    {
        var recent = new RecentAcks();
        peers.Serve<string[], string[]>(
            AcksSubject, asked => Array.FindAll(asked, text => AckId.Parse(text) is { } id && recent.Contains(id)));
        return recent;
    }

    /// <summary>A client that lost the answer to an ack may repeat it at another broker.</summary>
    private async Task FindRepeatsElsewhereAsync(
        PubSubCall call, List<List<Item>> groups, List<SettleCall> settles, Settlement result)
    {
        var acks = settles.FindIndex(static one => one.Verb == SettleVerb.Ack);
        if (acks < 0 || result.Invalid.Count == 0)
        {
            return;
        }

        var finished = groups[acks].Where((_, index) => !settles[acks].IsOutdated(index));
        var unknown = finished.Select(static one => one.Text).Intersect(result.Invalid).ToArray();
        var answers = await peers.AskAllAsync<string[]>(AcksSubject, unknown, call.Aborted);
        var repeats = answers.SelectMany(static one => one ?? []).ToHashSet();
        result.Invalid.RemoveAll(repeats.Contains);
        result.Done.AddRange(repeats);
    }

    private static List<Item> Parse(
        StoredSubscription subscription, (string AckId, int? Seconds)[] items, Settlement? result)
    {
        var (parsed, fingerprint) = (new List<Item>(items.Length), subscription.Fingerprint);
        foreach (var (text, seconds) in items)
        {
            if (seconds is < 0 or > PubSubLimits.AckDeadlineSecondsMax)
            {
                throw Statuses.Invalid($"An ack deadline must be from 0 to 600 seconds; found {seconds}.");
            }

            var id = AckId.Parse(text);
            if (id is null && (result is null || text.Length > PrintableText.ValueLengthMax))
            {
                throw Statuses.Invalid($"You have passed an invalid ack ID (ack_id={PrintableText.Shorten(text)}).");
            }

            if (id?.Subscription == fingerprint && id.Value.Partition < subscription.Topic.Partitions)
            {
                parsed.Add(new(text, id.Value, seconds));
            }
            else
            {
                result?.Invalid.Add(text);
            }
        }

        return parsed;
    }

    /// <summary>Tells the streams, and groups by deadline what the leaders have to know.</summary>
    private List<List<Item>> Group(StoredSubscription subscription, List<Item> items, bool isExact)
    {
        var groups = new Dictionary<int, List<Item>>();
        var seen = new HashSet<(AckId, int?)>(items.Count);
        var (stream, credit) = (0, default(StreamCredit));
        foreach (var item in items)
        {
            var (_, id, seconds) = item;
            (stream, credit) = (id.Stream, id.Stream == stream ? credit : streams.Find(subscription.Name, id.Stream));
            if (seconds is null or 0)
            {
                credit?.Free(id.Partition, id.Offset, id.Token);
            }
            else if (credit?.Covers(id.Partition, id.Offset, id.Token, seconds.Value) == true && !isExact)
            {
                continue;
            }

            if (seen.Add((id, seconds)))
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(groups, seconds ?? -1, out _) ??= []).Add(item);
            }
        }

        return [.. groups.Values];
    }

    private static SettleCall ToSettle(StoredSubscription subscription, List<Item> items)
    {
        var topic = subscription.Topic;
        var records = items.ConvertAll(item => new LeasedRecord(
            new(new(topic.Name, item.Id.Partition), new(item.Id.Offset), default, null, null, [])
            {
                TopicId = topic.Id,
            },
            item.Id.Token,
            Deliveries: 0,
            item.Id.Failures));
        return items[0].Seconds switch
        {
            null => new(records, SettleVerb.Ack),
            0 => new(records, SettleVerb.Fail, ByRetryPolicy, "negatively acknowledged"),
            { } seconds => new(records, SettleVerb.Extend, seconds * 1_000),
        };
    }

    private List<string> Classify(Settlement result, SettleCall settle, int index, AckId id)
    {
        var (isAck, isInQueue) = (settle.Verb == SettleVerb.Ack, settle.IsOutdated(index));
        if (settle.Errors[index] != ErrorCode.None)
        {
            return isAck && !isInQueue && (_recent.Contains(id) || settle.MayBeDone) ? result.Done : result.Invalid;
        }

        if (isAck)
        {
            _recent.Add(id);
        }

        return isInQueue ? result.Unordered : result.Done;
    }

    private readonly record struct Item(string Text, AckId Id, int? Seconds);
}
