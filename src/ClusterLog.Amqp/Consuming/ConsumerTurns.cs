namespace ClusterLog.Amqp.Consuming;

/// <summary>
/// Shares a channel's credit among its acknowledging consumers. When it runs out they stop polling, and then ask their
/// queues one at a time. If all asked at once, the fastest queue would always win and the others would starve.
/// Callers hold the connection's gate.
/// </summary>
internal sealed class ConsumerTurns(Deliveries deliveries)
{
    private readonly List<LinkedListNode<Consumer>> _members = [];
    private readonly LinkedList<Consumer> _waiting = [];

    /// <summary>The only consumer that may start to receive, or null if all may.</summary>
    public Consumer? Current => _waiting.First?.Value;

    public void Add(Consumer consumer) => _members.Add(new(consumer));

    public void Remove(Consumer consumer)
    {
        End(consumer);
        _waiting.Remove(consumer);
        _members.RemoveAll(member => member.Value == consumer);
    }

    /// <summary>Ends the consumer's turn, if it has one.</summary>
    public void End(Consumer consumer)
    {
        if (Current == consumer)
        {
            _waiting.RemoveFirst();
            deliveries.WakeConsumers();
        }
    }

    /// <summary>Call after the channel's credit has decreased.</summary>
    public void PauseIfOutOfCredit()
    {
        if (deliveries.Left > 0)
        {
            return;
        }

        foreach (var member in _members)
        {
            member.Value.InterruptReceive();
            if (member.List is null && _members.Count > 1)
            {
                _waiting.AddLast(member);
            }
        }
    }
}
