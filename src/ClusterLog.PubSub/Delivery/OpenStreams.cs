using System.Security.Cryptography;
using ClusterLog.PubSub.Wire;
using Grpc.Core;

namespace ClusterLog.PubSub.Delivery;

/// <summary>
/// This broker's streams, so that an ack in another call frees its stream's credit at once. Thread safe.
/// </summary>
internal sealed class OpenStreams
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, (string Subscription, StreamCredit Credit)> _streams = [];

    public StreamCredit Open(string subscription, Demand limit)
    {
        lock (_gate)
        {
            while (_streams.Count < PubSubLimits.StreamsMax)
            {
                var credit = new StreamCredit(RandomNumberGenerator.GetInt32(1, int.MaxValue), limit);
                if (_streams.TryAdd(credit.Id, (subscription, credit)))
                {
                    return credit;
                }
            }
        }

        throw Statuses.Of(StatusCode.ResourceExhausted, $"This broker has {PubSubLimits.StreamsMax} open streams.");
    }

    public void Close(StreamCredit credit)
    {
        lock (_gate)
        {
            _streams.Remove(credit.Id);
        }
    }

    public void Free(string subscription, IEnumerable<AckId> ids)
    {
        var (last, credit) = (0, default(StreamCredit));
        foreach (var id in ids)
        {
            if (id.Stream != last)
            {
                (last, credit) = (id.Stream, Find(subscription, id.Stream));
            }

            credit?.Free(id.Partition, id.Offset, id.Token);
        }
    }

    private StreamCredit? Find(string subscription, int id)
    {
        lock (_gate)
        {
            return _streams.TryGetValue(id, out var found) && found.Subscription == subscription ? found.Credit : null;
        }
    }
}
