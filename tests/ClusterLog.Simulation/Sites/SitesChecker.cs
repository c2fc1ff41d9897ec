using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;
using static ClusterLog.Simulation.Sites.SiteLayout;

namespace ClusterLog.Simulation.Sites;

/// <summary>
/// Observes both sites. It checks the standby after each of its commits, because a failover could come at any of them.
/// </summary>
internal sealed class SitesChecker(World source, SitesPlan plan) : IObserver
{
    // The last one is the source's present, and the others were lost in rollbacks.
    private readonly List<SiteHistory> _histories = [new()];
    private readonly SiteHistory _standby = new();

    public SiteHistory Source => _histories[^1];

    /// <summary>Whether the standby has all of the source's consumer progress.</summary>
    public bool HasProgress =>
        _standby.GroupOffset >= Source.GroupOffset && _standby.DoneJobs.IsSupersetOf(Source.DoneJobs);

    /// <summary>Whether every input at the standby is done.</summary>
    public bool IsDrained => _standby.GroupOffset == _standby[Events].Count
        && _standby[Jobs].Index().All(job => job.Item is null || _standby.DoneJobs.Contains(job.Index));

    /// <summary>Whether the standby has only one of a transaction's two records.</summary>
    public bool HasSplitTransaction => FindSplitTransactions().Count > 0;

    public void OnRolledBack(SiteHistory copy) => _histories.Add(copy);

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.World == source)
        {
            Source.Observe(broker);
        }
        else if (_standby.Observe(broker))
        {
            CheckPrefixes();
            CheckOutputs();
        }
    }

    public bool HasCaughtUp(TopicPartition partition) => _standby[partition].Count == Source[partition].Count;

    /// <summary>Says how a mirror that has not stopped differs from the source's present; null if none does.</summary>
    public string? FindUnnoticed(LinkDescription link) => All
        .Where(partition => !IsStopped(link, partition))
        .Select(partition => FindDifference(partition, Source))
        .FirstOrDefault(static difference => difference is not null);

    public static bool IsStopped(LinkDescription link, TopicPartition partition) =>
        link.Mirrors.Any(mirror => mirror.Topic == partition.Topic && mirror.State == MirrorState.Stopped);

    public void CheckStops(LinkDescription link)
    {
        if (_histories.Count == 1 && link.Mirrors.FirstOrDefault(static one => one.StopReason != 0) is { } mirror)
        {
            Fail(Invariant.MirrorsArePrefixes, $"{mirror.Topic} stopped without a rollback: {mirror.Message}");
        }
    }

    public void CheckTransactions(LinkDescription failedOver)
    {
        var names = failedOver.Findings.Where(static one => one.Kind == "transaction").Select(static one => one.Name);
        foreach (var name in FindSplitTransactions().Select(Application.NameTransaction))
        {
            source.Trace.Note($"the failover has split the transaction of {name}");
            if (!names.Contains(name))
            {
                Fail(
                    Invariant.SplitTransactionsAreNamed,
                    $"Only one record of {name} is here; findings name [{string.Join(", ", names)}].");
            }
        }
    }

    private HashSet<long> FindSplitTransactions()
    {
        var split = _standby[Ledger[0]].OfType<long>().ToHashSet();
        split.SymmetricExceptWith(_standby[Ledger[1]].OfType<long>());
        return split;
    }

    private void CheckPrefixes()
    {
        foreach (var partition in All)
        {
            if (_histories.TrueForAll(history => FindDifference(partition, history) is not null))
            {
                var differences = _histories.Select(history => FindDifference(partition, history));
                Fail(Invariant.MirrorsArePrefixes, $"No history of the source fits: {string.Join("; ", differences)}.");
            }
        }
    }

    private string? FindDifference(TopicPartition partition, SiteHistory history)
    {
        var position = _standby.Mirrors.GetValueOrDefault(partition);
        var here = _standby[partition];
        var there = history[partition];
        if (position.End > there.Count)
        {
            return $"{partition} ends at {position.End}, and its source at {there.Count}";
        }

        var deletesAcked = partition == Jobs && plan.DeletesAcked;
        for (var offset = deletesAcked ? (int)position.Start : 0; offset < position.End; offset++)
        {
            // The source may delete an acked job before the link has read it.
            var isDeleted = deletesAcked && here[offset] is null && _histories.Exists(IsDone);
            if (here[offset] != there[offset] && !isDeleted)
            {
                return $"{partition} has '{here[offset]}' at offset {offset}, and its source '{there[offset]}'";
            }

            bool IsDone(SiteHistory one) => one.DoneJobs.Contains(offset);
        }

        return null;
    }

    private void CheckOutputs()
    {
        if (_standby.GroupOffset > _standby[Events].Count)
        {
            Fail(Invariant.DoneInputsHaveOutput, $"The group is at {_standby.GroupOffset}, beyond the mirror's end.");
        }

        var outputs = _standby[Results].ToHashSet();
        Check(Events, Enumerable.Range(0, (int)_standby.GroupOffset));
        Check(Jobs, _standby.DoneJobs);

        void Check(TopicPartition inputs, IEnumerable<int> done)
        {
            var records = _standby[inputs];
            foreach (var offset in done.Where(offset => records[offset] is { } input && !outputs.Contains(input)))
            {
                Fail(Invariant.DoneInputsHaveOutput, $"Offset {offset} of {inputs} is done, and has no output.");
            }
        }
    }

    private static void Fail(Invariant invariant, string message) =>
        throw new ViolationException($"{invariant}", message);
}
