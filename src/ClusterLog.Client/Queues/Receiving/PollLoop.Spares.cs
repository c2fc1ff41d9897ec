using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;

namespace ClusterLog.Client.Queues;

/// <content>
/// Where records come one by one, a broker gets two polls that share what is wanted of it. One of them waits there while the answer
/// to the other is on its way, so that the next record is leased in its own commit too (ADR 0029).
/// </content>
internal sealed partial class PollLoop
{
    // Brokers whose last answer had some records, and room for as many again.
    private readonly HashSet<BrokerAddress> _trickling = [];

    private void NoteTrickle(LeasePoll poll)
    {
        var isTrickle = _options.Prefetch > 0 && poll.Given.Count > 0 && 2 * poll.RecordCount < poll.RecordsMax;
        _ = isTrickle ? _trickling.Add(poll.Broker) : _trickling.Remove(poll.Broker);
    }

    private LeasePoll? SpareAt(BrokerAddress broker) => _underWay.Find(poll => poll.Broker == broker && poll.IsSpare);

    /// <summary>How many of the records that are wanted of a broker its spare poll has asked for, or is going to; 0 for none.</summary>
    private int SpareRecordsOf(BrokerAddress broker, int wanted) =>
        SpareAt(broker)?.RecordsMax ?? (_trickling.Contains(broker) ? wanted / 2 : 0);

    private void StartSpares(int wantedOfEach, long now)
    {
        foreach (var broker in _trickling)
        {
            if (_underWay.FindAll(poll => poll.Broker == broker) is [{ IsSpare: false } alone] && wantedOfEach > alone.RecordsMax)
            {
                var endsAt = Math.Max(alone.EndsAt, _access.Time.GetTimestampIn(LeasePoll.ShortWait));
                Send(new LeasePoll(broker, alone.Partitions, now, endsAt) { RecordsMax = wantedOfEach - alone.RecordsMax, IsSpare = true });
            }
        }
    }
}
