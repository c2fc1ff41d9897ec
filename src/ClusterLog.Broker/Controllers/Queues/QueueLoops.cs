using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Does something for the queues of partitions that this broker leads, off their shards: for each queue one step after the other, for as
/// long as there is anything to do. Safe to use from any thread.
/// </summary>
internal sealed class QueueLoops : IAsyncDisposable
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private readonly Func<GroupId, LogIndex, bool, CancellationToken, Task<QueueStep>> _step;
    private readonly TimeProvider _time;
    private readonly Dictionary<(GroupId Group, LogIndex Subscription), Loop> _loops = [];
    private readonly CancellationTokenSource _stopping = new();

    /// <param name="step">
    /// Does the next thing for a partition's group and a subscription; told whether the last step has failed. Throws only what is to end
    /// the loop: <see cref="OperationCanceledException"/>, when the broker stops.
    /// </param>
    /// <param name="time">For the pauses after failures.</param>
    public QueueLoops(Func<GroupId, LogIndex, bool, CancellationToken, Task<QueueStep>> step, TimeProvider time) =>
        (_step, _time) = (step, time);

    /// <summary>There is something to do for a queue. To say so again does no harm.</summary>
    public void Call(GroupId group, LogIndex subscription)
    {
        lock (_loops)
        {
            if (_stopping.IsCancellationRequested)
            {
                return;
            }

            if (_loops.TryGetValue((group, subscription), out var known))
            {
                known.HasNews = true;
                return;
            }

            var loop = new Loop(group, subscription);
            _loops.Add((group, subscription), loop);
            loop.Running = RunAsync(loop);
        }
    }

    /// <summary>Ends what is under way.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task[] running;
        lock (_loops)
        {
            running = [.. _loops.Values.Select(static loop => loop.Running)];
        }

        await Task.WhenAll(running);
        _stopping.Dispose();
    }

    private async Task RunAsync(Loop loop)
    {
        try
        {
            await ProcessAsync(loop);
        }
        catch (OperationCanceledException)
        {
            // The broker stops.
        }
    }

    private async Task ProcessAsync(Loop loop)
    {
        var pause = PauseMin;
        while (true)
        {
            switch (await _step(loop.Group, loop.Subscription, pause > PauseMin, _stopping.Token))
            {
                case QueueStep.None when TryEnd(loop):
                    return;
                case QueueStep.Failed:
                    await Task.Delay(pause, _time, _stopping.Token);
                    pause = 2 * pause < PauseMax ? 2 * pause : PauseMax;
                    break;
                default:
                    pause = PauseMin;
                    break;
            }
        }
    }

    private bool TryEnd(Loop loop)
    {
        lock (_loops)
        {
            // There may be something since the step has looked.
            var mayEnd = !loop.HasNews;
            loop.HasNews = false;
            return mayEnd && _loops.Remove((loop.Group, loop.Subscription));
        }
    }

    private sealed class Loop(GroupId group, LogIndex subscription)
    {
        public GroupId Group { get; } = group;

        public LogIndex Subscription { get; } = subscription;

        public bool HasNews { get; set; }

        public Task Running { get; set; } = Task.CompletedTask;
    }
}
