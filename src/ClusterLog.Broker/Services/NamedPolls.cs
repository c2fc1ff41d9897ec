using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Services;

/// <summary>A connection's receives that have a poll id. A later receive with the same id ends the earlier one's wait. Thread safe.</summary>
internal sealed class NamedPolls
{
    /// <summary>What a waiting receive takes, about.</summary>
    private const int PollBytes = 4096;

    private readonly Dictionary<long, Poll> _polls = [];

    /// <summary>Counts the request against the broker's memory instead of its connection's window, which must stay open for the interrupt.</summary>
    public Poll Begin(ServiceRequest request, long id)
    {
        request.HoldRecords(PollBytes);
        request.Shelve();
        var poll = new Poll(this, id);
        Poll? earlier;
        lock (_polls)
        {
            _polls.Remove(id, out earlier);
            _polls.Add(id, poll);
        }

        earlier?.Interrupt();
        return poll;
    }

    internal sealed class Poll(NamedPolls owner, long id) : IDisposable
    {
        private ReceiveWaiter? _waiter;
        private volatile bool _isInterrupted;

        /// <summary>Registers the waiter that an interrupt wakes. False if the receive must not wait any more.</summary>
        public bool TryWait(ReceiveWaiter waiter)
        {
            Interlocked.Exchange(ref _waiter, waiter);
            return !_isInterrupted;
        }

        public void Interrupt()
        {
            _isInterrupted = true;
            Interlocked.Exchange(ref _waiter, null)?.Wake();
        }

        public void Dispose()
        {
            lock (owner._polls)
            {
                if (owner._polls.GetValueOrDefault(id) == this)
                {
                    owner._polls.Remove(id);
                }
            }
        }
    }
}
