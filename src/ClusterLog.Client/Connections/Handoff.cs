using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Connections;

/// <summary>
/// Lets a loop leave its thread to one that it has woken, since to wake another thread takes longer than a small answer does. That happens
/// only once the first loop waits, and can go on on any thread: so the second may run code of the application, and that may block.
/// For one loop.
/// </summary>
internal sealed class Handoff : IDisposable
{
    private LoopSignal? _next;

    /// <summary>Whether a loop waits for this thread.</summary>
    public bool IsPending => _next is not null;

    /// <summary>Gives the signal. Only the last loop that is woken gets this thread; others get the pool's.</summary>
    public void Wake(LoopSignal loop)
    {
        if (loop.TryWake())
        {
            LeaveToPool();
            _next = loop;
        }
    }

    /// <summary>Goes on on the pool, whatever thread has called.</summary>
    public static ConfiguredTaskAwaitable ToPool() => Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>Awaits something, and leaves the thread meanwhile. Where there is no wait, the loop that was woken gets the pool's.</summary>
    public Wait While(ValueTask task)
    {
        var awaiter = task.ConfigureAwait(false).GetAwaiter();

        // Where sockets complete inline, this thread may be the one that all of them wait for.
        if (awaiter.IsCompleted || !Thread.CurrentThread.IsThreadPoolThread)
        {
            LeaveToPool();
        }

        (var next, _next) = (_next, null);
        return new Wait(awaiter, next);
    }

    /// <summary>The loop ends.</summary>
    public void Dispose() => LeaveToPool();

    private void LeaveToPool()
    {
        if (_next is { } next)
        {
            _next = null;
            ThreadPool.UnsafeQueueUserWorkItem(next, preferLocal: false);
        }
    }

    /// <summary>What <see cref="While"/> gives to await.</summary>
    public readonly struct Wait(ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter awaiter, LoopSignal? next) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => next is null && awaiter.IsCompleted;

        public Wait GetAwaiter() => this;

#pragma warning disable RS0030 // Part of the awaiter pattern: await calls it after completion.
        public void GetResult() => awaiter.GetResult();
#pragma warning restore RS0030

        public void OnCompleted(Action continuation) => throw new NotSupportedException("Only async methods await it.");

        public void UnsafeOnCompleted(Action continuation)
        {
            var loop = next;
            awaiter.UnsafeOnCompleted(continuation);
            loop?.Execute();
        }
    }
}
