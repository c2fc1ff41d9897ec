using System.Diagnostics;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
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

    private readonly ClientServices _services;
    private readonly SizedSpares<Fetch> _spares;
    private readonly FetchWaiter _waiter;
    private readonly FetchPlaces _places;
    private readonly FetchAnswer _answer = new();
    private readonly ReadBuffers _coldMemory;
    private ServiceRequest? _request;
    private FetchSet? _set;
    private FetchLimits _limits;
    private Step _step;
    private TimeSpan _wait;
    private long _restingSince;

    public Fetch(ClientServices services, SizedSpares<Fetch> spares)
    {
        _services = services;
        _spares = spares;
        _places = new(services, this);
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
    /// <param name="set">Takes the place of the partitions. The fetch exits it.</param>
    public void Start(ServiceRequest request, ReadOnlySpan<FetchPartition> partitions, FetchSet? set, FetchLimits asked)
    {
        _places.Wanted.AddRange(partitions);
        var limits = _services.Options.Limits;
        var wait = TimeSpan.FromMilliseconds(Math.Max(0, asked.MaxWaitMs));
        _wait = wait < limits.FetchWaitMax ? wait : limits.FetchWaitMax;
        _limits = asked with { MaxBytes = Math.Clamp(asked.MaxBytes, 1, limits.FetchBytesMax) };
        _set = set;
        _request = request;
        _step = Step.Begin;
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
            Fail(request, exception);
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
        _places.Wanted.Clear();
        _limits = default;
        _spares.GiveBack(this, EmptyBytes + _places.RoomBytes);
    }

    private void Take(Step step, ServiceRequest request)
    {
        switch (step)
        {
            case Step.Begin:
                _places.RefuseRepeated();
                request.Weigh(_limits.MaxBytes);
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

    private void Ask()
    {
        _answer.Reset(_limits.MaxBytes);
        _step = Step.Gather;
        _places.Ask(_request!, _limits, _waiter.Begin(), _set);
    }

    /// <summary>Goes on with the answer where it has got to; is called again after each read from disk.</summary>
    private void Gather(ServiceRequest request)
    {
        if (!_places.TryFill(_answer, _coldMemory))
        {
            return;
        }

        var left = _wait - _services.Time.GetElapsedTime(request.StartedAt);
        var hasEnough = _answer.BytesLeft <= 0 || _answer.Bytes >= _limits.MinBytes || _places.WasRemote;
        if (hasEnough || _answer.IsUrgent || left <= TimeSpan.Zero || _services.IsStopping)
        {
            Answer(request);
            return;
        }

        _set?.EndRound(_answer.Partitions);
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
        var results = _set is null ? _answer.Partitions : _answer.MergeInto(_set);
        ExitSet();
        request.Complete(results);
    }

    private void Fail(ServiceRequest request, Exception exception)
    {
        ExitSet();
        request.FailWith(exception);
    }

    private void ExitSet()
    {
        _set?.Exit();
        _set = null;
    }

    private async Task ConvertAsync(ServiceRequest request)
    {
        try
        {
            _step = Step.Answer;
            await _answer.ConvertAsync(request.BatchBytesMax(_limits.MaxBytes), _coldMemory, request.Caller.Closed);
        }
        catch (Exception exception)
        {
            ClearAnswer();
            Fail(request, exception);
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
            Fail(request, exception);
            return;
        }

        Execute();
    }

    private void ClearAnswer()
    {
        _answer.Reset(0);
        _coldMemory.Dispose();
        _places.Clear();
    }
}
