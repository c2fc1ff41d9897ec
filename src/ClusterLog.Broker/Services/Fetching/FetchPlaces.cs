using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>The partitions that a <see cref="Fetch"/> reads in one round. One thread at a time.</summary>
/// <param name="next">Runs when all shards, or all reads from disk, have answered.</param>
internal sealed class FetchPlaces(ClientServices services, IThreadPoolWorkItem next)
{
    /// <summary>While many read from disk, an answer of this size reads no further partition.</summary>
    private const int CrowdedAnswerBytes = 512 << 10;

    /// <summary>Leaves half of the broker's reads to other fetches.</summary>
    private const int ColdReadsMax = ColdFetches.ReadsMax / 2;

    private readonly HashSet<(string, int)> _seen = [];
    private readonly List<FetchPlace> _places = [];
    private int _unanswered;

    public List<FetchPartition> Wanted { get; } = [];

    /// <summary>Whether any has read from the object store.</summary>
    public bool WasRemote { get; private set; }

    public long RoomBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var place in _places)
            {
                bytes += place.RoomBytes;
            }

            return bytes;
        }
    }

    /// <summary>A short request must not make the broker read one partition many times.</summary>
    public void RefuseRepeated()
    {
        foreach (var wanted in Wanted)
        {
            if (!_seen.Add((wanted.Topic, wanted.Partition)))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"A fetch must list each partition once; {PrintableText.Shorten(wanted.Topic)}/{wanted.Partition} "
                    + "is repeated.");
            }
        }

        _seen.Clear();
    }

    /// <summary>Asks the shards. With a set, its active partitions become <see cref="Wanted"/>.</summary>
    public void Ask(ServiceRequest request, FetchLimits limits, FetchWait wait, FetchSet? set)
    {
        var snapshot = services.Metadata.Snapshot;
        if (set is not null)
        {
            var mayWait = limits.MaxWaitMs > 0 && limits.MinBytes > 0;
            set.Revalidate(snapshot.Security, request.ReadsUncommitted, limits.Rack, mayWait);
            set.BeginRound(wait);
            Wanted.Clear();
            for (var i = 0; i < set.Active.Count; i++)
            {
                Wanted.Add(set.Active[i].Wanted);
            }
        }

        while (_places.Count < Wanted.Count)
        {
            _places.Add(new FetchPlace(services, Answered));
        }

        var rack = limits.Rack is { Length: > 0 } && snapshot.FeatureLevel >= FeatureLevel.Distance
            ? new ConsumerRack(limits.Rack, snapshot, request.CanReach)
            : default;

        // One more than there are places: the next step must not come while this one asks, nor once it has thrown.
        _unanswered = Wanted.Count + 1;
        for (var i = 0; i < Wanted.Count; i++)
        {
            var wanted = Wanted[i];
            if (request.Access.Refuse(AclResourceType.Topic, wanted.Topic, AclOperation.Read) is { } refusal)
            {
                _places[i].Refuse(wanted, refusal);
                continue;
            }

            var partition = snapshot.FindPartition(wanted.Topic, wanted.Partition, wanted.TopicId);
            if (partition is not null)
            {
                request.Caller.Uses?.Record(ResourceUse.Consumer(partition.Topic));
            }

            var own = set?.Active[i].BeginWait() ?? wait;
            _places[i].Ask(wanted, partition, limits.MaxBytes, limits.MinBytes, own, rack, request);
        }

        Answered();
    }

    /// <summary>Continues the answer. False if it has begun to read from disk, and is to be called again.</summary>
    public bool TryFill(FetchAnswer answer, ReadBuffers memory)
    {
        while (answer.Count < Wanted.Count)
        {
            var place = _places[answer.Count];
            if (place.IsCold && answer.Bytes >= CrowdedAnswerBytes && services.ColdFetches.IsCrowded)
            {
                answer.Close();
            }

            if (place.IsCold && answer.BytesLeft > 0)
            {
                ReadCold(answer.Count, answer.BytesLeft, memory);
                return false;
            }

            answer.Add(place);
            WasRemote |= place.WasRemote;
        }

        return true;
    }

    public void Clear()
    {
        WasRemote = false;
        for (var i = 0; i < Wanted.Count; i++)
        {
            _places[i].Clear();
        }
    }

    /// <summary>Reads the next cold partitions side by side, as many as fit even if each reaches its limit.</summary>
    private void ReadCold(int first, int bytesLeft, ReadBuffers memory)
    {
        var reads = ColdReadsMax;
        var room = Math.Min(bytesLeft, services.ColdFetches.BytesUntilCrowded);
        _unanswered = 1;
        for (var i = first; i < Wanted.Count && reads > 0; i++)
        {
            var place = _places[i];
            if (!place.IsCold && !place.HasEntries)
            {
                continue;
            }

            var bytes = Math.Max(1, Wanted[i].MaxBytes);
            if (i > first && bytes > room)
            {
                break;
            }

            if (place.IsCold)
            {
                var buffers = services.ColdFetches.NewBuffers();
                memory.Keep(buffers);
                Interlocked.Increment(ref _unanswered);
                reads--;

                // The request's place in its connection's window stands for the task.
                _ = place.ReadColdAsync(bytesLeft, buffers);
            }

            room -= bytes;
        }

        Answered();
    }

    private void Answered()
    {
        if (Interlocked.Decrement(ref _unanswered) == 0)
        {
            FollowUps.Add(next);
        }
    }
}
