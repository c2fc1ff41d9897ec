using ClusterLog.Chaos.Workloads.Recreation;

namespace ClusterLog.Chaos.Judging;

/// <summary>Checks that clients which outlive their topic lose, skip and misread nothing in its successor.</summary>
internal static class RecreationCheck
{
    public static CheckResult Run(RunHistory history)
    {
        var findings = new Findings();
        foreach (var generation in history.Generations)
        {
            Check(generation, findings);
        }

        var records = history.Generations.Sum(static generation => generation.Acknowledged.Length);
        return findings.Conclude(
            "Re-created topics",
            "Clients that outlive their topic lose, skip and misread nothing in a new topic of the same name.",
            $"{history.Generations.Count:N0} generations, {records:N0} records",
            history.Generations.Count(static generation => generation.Number > 1));
    }

    private static void Check(Generation generation, Findings findings)
    {
        var number = generation.Number;
        if (generation.Acknowledged.Length == 0)
        {
            findings.Add($"generation {number}: no record was acknowledged");
        }

        foreach (var value in generation.Acknowledged.Except(generation.Stored))
        {
            findings.Add($"generation {number}: value {value} was acknowledged and is not stored");
        }

        foreach (var (value, count) in generation.Stored.CountBy(static value => value).Where(static copies => copies.Value > 1))
        {
            findings.Add($"generation {number}: value {value} is stored {count} times");
        }

        foreach (var (consumer, received) in generation.Received)
        {
            foreach (var value in generation.Acknowledged.Except(received))
            {
                findings.Add($"generation {number}: the {consumer} skipped value {value}");
            }
        }

        if (generation.OwnKey != number)
        {
            findings.Add($"generation {number}: get did not return the acknowledged value of its key");
        }

        if (generation.PreviousKey is { } stale)
        {
            findings.Add($"generation {number}: get returned value {stale} of the deleted topic");
        }
    }
}
