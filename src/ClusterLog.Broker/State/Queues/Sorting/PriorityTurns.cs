using System.Numerics;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>
/// Lets every priority have its turn, in proportion to it plus one, and spread evenly: the smooth weighted round robin of nginx. Owned
/// by its <see cref="Backlog"/>.
/// </summary>
internal sealed class PriorityTurns
{
    private readonly int[] _credits = new int[DeliveryAttributes.PriorityMax + 1];

    /// <summary>Whose turn it is.</summary>
    /// <param name="ready">A bit for each priority that has something, at least one.</param>
    public int Next(uint ready)
    {
        var next = BitOperations.Log2(ready);
        var sum = 0;
        for (var priority = next; priority >= 0; priority--)
        {
            if ((ready & (1u << priority)) != 0)
            {
                _credits[priority] += priority + 1;
                sum += priority + 1;
                next = _credits[priority] > _credits[next] ? priority : next;
            }
        }

        _credits[next] -= sum;
        return next;
    }
}
