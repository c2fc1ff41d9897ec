using System.Diagnostics;
using ClusterLog.Replication.Foundation.Threads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Drives one shard: takes whatever has arrived as one turn, ends the turn, and rests when nothing is left. One thread at a
/// time does so, and it is the one that has posted, if it can be.
/// </summary>
internal sealed class ShardLoop : IThreadPoolWorkItem, IAsyncDisposable
{
    /// <summary>Most works in one turn, so that under load the disk is kept busy instead of waiting for the inbox to empty.</summary>
    private const int WorksPerTurnMax = 512;

    // Nobody takes turns; somebody does, or will; and something was posted since that turn began.
    private const int Idle = 0;
    private const int Running = 1;
    private const int HasNews = 2;

    private readonly Shard _shard;
    private readonly Action _onAwake;
    private readonly Action<Exception> _onFailed;
    private readonly ILogger _logger;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _state;
    private volatile bool _isResting = true;

    /// <param name="onAwake">Told when <see cref="IsResting"/> has ended.</param>
    /// <param name="onFailed">Told when the loop itself breaks; the broker must stop then.</param>
    public ShardLoop(Shard shard, Action onAwake, Action<Exception> onFailed, ILogger logger)
    {
        _shard = shard;
        _onAwake = onAwake;
        _onFailed = onFailed;
        _logger = logger;
        _shard.Inbox.Changed = Wake;
        if (_shard.Inbox.HasWork)
        {
            Wake();
        }
    }

    public Shard Shard => _shard;

    /// <summary>Whether no replica needed ticks at the end of the last turn. Any thread.</summary>
    public bool IsResting => _isResting;

    /// <summary>Lets the shard finish what is in its inbox, then stops it.</summary>
    public async ValueTask DisposeAsync()
    {
        _shard.Inbox.Close();
        await _ended.Task;
    }

    /// <summary>Takes one turn. Where more has come meanwhile the next is the pool's, beside the follow-ups of this one.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        using var scope = FollowUps.Begin();
        try
        {
            // Whoever posts from now on is seen at the end of this turn at the latest.
            Interlocked.Exchange(ref _state, Running);
            TakeTurn(isBorrowed: !scope.IsOutermost);
            if (_shard.Inbox.IsFinished)
            {
                End();
            }
            else if (_shard.Inbox.HasWork || Interlocked.CompareExchange(ref _state, Idle, Running) != Running)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }
        catch (Exception exception)
        {
            _logger.ShardStopped(_shard.Id, exception);
            _onFailed(exception);
            End();
        }
    }

    private void Wake()
    {
        if (Interlocked.Exchange(ref _state, HasNews) == Idle)
        {
            FollowUps.Add(this);
        }
    }

    /// <param name="isBorrowed">Whether the thread is a socket's, or the log's: long works are not for it.</param>
    private void TakeTurn(bool isBorrowed)
    {
        var (works, started, paused) = (0, Stopwatch.GetTimestamp(), GC.GetTotalPauseDuration());
        while (works < WorksPerTurnMax && !(isBorrowed && _shard.Inbox.HasLongWork) && _shard.Inbox.TryTake(out var work))
        {
            _shard.Run(work);
            works++;
        }

        if (works > 0)
        {
            _shard.EndTurn();
            NoteRest();
            _shard.Services.ObserveTurn(Stopwatch.GetElapsedTime(started), paused);
        }
    }

    private void NoteRest()
    {
        var wasResting = _isResting;
        _isResting = _shard.IsResting;
        if (wasResting && !_isResting)
        {
            _onAwake();
        }
    }

    private void End()
    {
        try
        {
            _shard.Close();
        }
        finally
        {
            _ended.TrySetResult();
        }
    }
}
