using System.Security.Cryptography;
using ClusterLog.PubSub.Wire;
using Grpc.Core;

namespace ClusterLog.PubSub.Delivery;

/// <summary>
/// This broker's streams, so that an ack in another call frees its stream's credit at once. Thread safe.
/// </summary>
internal sealed class OpenStreams(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, (string Subscription, StreamCredit Credit)> _streams = [];

    public StreamCredit Open(string subscription, Demand limit)
    {
        lock (_gate)
        {
            while (_streams.Count < PubSubLimits.StreamsMax)
            {
                var credit = new StreamCredit(RandomNumberGenerator.GetInt32(1, int.MaxValue), limit, time);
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

    public StreamCredit? Find(string subscription, int id)
    {
        lock (_gate)
        {
            return _streams.TryGetValue(id, out var found) && found.Subscription == subscription ? found.Credit : null;
        }
    }
}
