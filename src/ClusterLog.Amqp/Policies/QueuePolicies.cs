using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Policies;

/// <summary>The one policy and the one operator policy that apply to a queue.</summary>
internal readonly record struct QueuePolicies(StoredPolicy? Regular, StoredPolicy? Operator)
{
    public bool AreAppliedTo(QueueDefinition queue) =>
        queue.Policy == Regular?.Policy.Mark && queue.OperatorPolicy == Operator?.Policy.Mark;

    /// <summary>The queue's effective definition. It keeps its dead-letter buffer.</summary>
    public QueueDefinition ApplyTo(QueueDefinition queue) => queue.WithPolicy(Merge()) with
    {
        Policy = Regular?.Policy.Mark,
        OperatorPolicy = Operator?.Policy.Mark,
        DeadLetterBuffer = queue.DeadLetterBuffer,
    };

    /// <summary>Of two limits the stricter counts. Otherwise the operator's value does.</summary>
    public FieldTable Merge()
    {
        var merged = FieldTable.Decode(Regular?.Policy.Definition ?? default);
        foreach (var (key, value) in Operator?.Policy.Table ?? [])
        {
            // Only a delivery limit can be negative, which means none.
            var keepsOwn = key != "queue-version"
                && merged.Find(key).Integer is >= 0 and var own
                && (own < value.Integer || value.Integer < 0);
            if (key == PolicyKeys.RetryMin)
            {
                keepsOwn = merged.Find(key).Integer > value.Integer;
            }

            if (!keepsOwn)
            {
                merged[key] = value;
            }
        }

        return merged;
    }
}
