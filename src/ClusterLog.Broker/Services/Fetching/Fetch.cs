using System.Diagnostics;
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

/// <summary>
/// Serves a fetch: asks the partitions' shards for what they hold in memory, reads from disk, off the shards, what has
/// left it, and waits where there is too little. Has room for all that this takes, and serves another request afterwards.
/// </summary>
/// <remarks>
/// It goes in steps, each on whatever thread has ended what it waited for, and never two at a time: the last thing that a step does
/// is to let the next one come, or to answer. Only a whole answer leads back to the spares, when the reply has been sent: by then
/// no shard has any of its places. One that fails before that may still be with a shard, and is left to the collector.
/// </remarks>
internal sealed class Fetch : IThreadPoolWorkItem, IDisposable
{
    /// <summary>About what one without places takes.</summary>
    private const int EmptyBytes = 1 << 10;

    /// <summary>While many read from disk, an answer with so much reads no further partition: each of them costs one read's memory.</summary>
    private const int CrowdedAnswerBytes = 512 << 10;

    private readonly ClientServices _services;
    private readonly SizedSpares<Fetch> _spares;
    private readonly FetchWaiter _waiter;
    private readonly List<FetchPartition> _wanted = [];
    private readonly HashSet<(string, int)> _seen = [];
    private readonly List<FetchPlace> _places = [];
    private readonly FetchAnswer _answer = new();
    private readonly ReadBuffers _coldMemory;
    private ServiceRequest? _request;
    private string? _rack;
    private Step _step;
    private int _minBytes;
    private int _bytesMax;
    private TimeSpan _wait;
    private long _restingSince;
    private int _unanswered;

    public Fetch(ClientServices services, SizedSpares<Fetch> spares)
    {
        _services = services;
        _spares = spares;
        _coldMemory = services.ColdFetches.NewBuffers();
        _waiter = new FetchWaiter(services.Time);
    }

    private enum Step
    {
        Begin,
        Gather,
        Answer,
        AskAgain,
    }

    /// <summary>Begins to serve a request.</summary>
    public void Start(ServiceRequest request, ReadOnlySpan<FetchPartition> partitions, int maxWaitMs, int minBytes, int maxBytes, string? rack)
    {
        _wanted.AddRange(partitions);
        var limits = _services.Options.Limits;
        var wait = TimeSpan.FromMilliseconds(Math.Max(0, maxWaitMs));
        _wait = wait < limits.FetchWaitMax ? wait : limits.FetchWaitMax;
        _bytesMax = Math.Clamp(maxBytes, 1, limits.FetchBytesMax);
        (_minBytes, _rack, _request, _step) = (minBytes, rack, request, Step.Begin);
        Execute();
    }

    /// <summary>Takes the next step.</summary>
    public void Execute()
    {
        var request = _request!;
        var current = Activity.Current;
        try
        {
            // What is logged on the way names the trace.
            Activity.Current = request.Span ?? current;
            Take(_step, request);
        }
        catch (Exception exception)
        {
            // No read is under way, and shards never touch these.
            _coldMemory.Dispose();
            _waiter.End();
            request.FailWith(exception);
        }
        finally
        {
            Activity.Current = current;
        }
    }

    /// <summary>The reply is sent, or never will be: gives back what it was made of, and becomes a spare.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _request, null) is null)
        {
            return;
        }

        ClearAnswer();
        _wanted.Clear();
        _rack = null;
        long bytes = EmptyBytes;
        foreach (var place in _places)
        {
            bytes += place.RoomBytes;
        }

        _spares.GiveBack(this, bytes);
    }

    private void Take(Step step, ServiceRequest request)
    {
        switch (step)
        {
            case Step.Begin:
                RefuseRepeated();
                request.Weigh(_bytesMax);
                Ask();
                break;
            case Step.Gather:
                Gather(request);
                break;
            case Step.Answer:
                Answer(request);
                break;
            default:
                _waiter.End();
                request.HasWaited(_restingSince);
                request.Caller.Closed.ThrowIfCancellationRequested();
                Ask();
                break;
        }
    }

    /// <summary>A partition asked for twice would be read twice: a short request must not make the broker do so without end.</summary>
    private void RefuseRepeated()
    {
        foreach (var wanted in _wanted)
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

    private void Ask()
    {
        while (_places.Count < _wanted.Count)
        {
            _places.Add(new FetchPlace(_services, Answered));
        }

        _answer.Reset(_bytesMax);
        var snapshot = _services.Metadata.Snapshot;
        var rack = _rack is { Length: > 0 } && snapshot.FeatureLevel >= FeatureLevel.Distance ? new ConsumerRack(_rack, snapshot, _request!.CanReach) : default;
        var wait = _waiter.Begin();

        // One more than there are places: the next step must not come while this one still asks, nor once it has thrown.
        (_step, _unanswered) = (Step.Gather, _wanted.Count + 1);
        for (var i = 0; i < _wanted.Count; i++)
        {
            var wanted = _wanted[i];
            if (_request!.Access.Refuse(AclResourceType.Topic, wanted.Topic, AclOperation.Read) is { } refusal)
            {
                _places[i].Refuse(wanted, refusal);
                continue;
            }

            var partition = snapshot.FindPartition(wanted.Topic, wanted.Partition, wanted.TopicId);
            if (partition is not null)
            {
                _request.Caller.Uses?.Record(ResourceUse.Consumer(partition.Topic));
            }

            _places[i].Ask(wanted, partition, _bytesMax, _minBytes, wait, rack, _request);
        }

        Answered();
    }

    private void Answered()
    {
        if (Interlocked.Decrement(ref _unanswered) == 0)
        {
            FollowUps.Add(this);
        }
    }

    /// <summary>Goes on with the answer where it has got to; is called again after each read from disk.</summary>
    private void Gather(ServiceRequest request)
    {
        while (_answer.Count < _wanted.Count)
        {
            var place = _places[_answer.Count];
            if (place.IsCold && _answer.Bytes >= CrowdedAnswerBytes && _services.ColdFetches.IsCrowded)
            {
                _answer.Close();
            }

            if (place.IsCold && _answer.BytesLeft > 0)
            {
                // The request's place in its connection's window stands for the task.
                _unanswered = 1;
                _ = place.ReadColdAsync(_answer.BytesLeft, _coldMemory);
                return;
            }

            _answer.Add(place);
            _minBytes = place.WasRemote ? 0 : _minBytes;
        }

        var left = _wait - _services.Time.GetElapsedTime(request.StartedAt);
        if (_answer.BytesLeft <= 0 || _answer.Bytes >= _minBytes || _answer.IsUrgent || left <= TimeSpan.Zero || _services.IsStopping)
        {
            Answer(request);
            return;
        }

        ClearAnswer();
        request.ReleaseLarge();
        (_step, _restingSince) = (Step.AskAgain, _services.Time.GetTimestamp());
        _waiter.Rest(this, left, request.Caller.Closed);
    }

    private void Answer(ServiceRequest request)
    {
        _waiter.End();
        if (_answer.ConvertedBytesMax > 0 || !request.TryReserveLarge(_answer.Bytes))
        {
            // The request's place in its connection's window stands for the task.
            _ = _answer.ConvertedBytesMax > 0 ? ConvertAsync(request) : AskInTurnAsync(request, _answer.Bytes);
            return;
        }

        request.Hold(this);
        request.HoldRecords(_answer.Bytes);
        _answer.Report(_services, request.ApiName);
        request.Complete(_answer.Partitions);
    }

    private async Task ConvertAsync(ServiceRequest request)
    {
        try
        {
            _step = Step.Answer;
            await _answer.ConvertAsync(request.BatchBytesMax(_bytesMax), _coldMemory, request.Caller.Closed);
        }
        catch (Exception exception)
        {
            ClearAnswer();
            request.FailWith(exception);
            return;
        }

        Execute();
    }

    private async Task AskInTurnAsync(ServiceRequest request, long bytes)
    {
        try
        {
            ClearAnswer();
            (_step, _restingSince) = (Step.AskAgain, _services.Time.GetTimestamp());
            await request.ReserveLargeAsync(bytes);
        }
        catch (Exception exception)
        {
            request.FailWith(exception);
            return;
        }

        Execute();
    }

    private void ClearAnswer()
    {
        _answer.Reset(0);
        _coldMemory.Dispose();
        for (var i = 0; i < _wanted.Count; i++)
        {
            _places[i].Clear();
        }
    }
}
