using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Invariants;

/// <summary>
/// Checks <see cref="Invariant.AdminChangesHold"/> whenever a broker has new metadata, whether from its log, a
/// checkpoint or a leader's snapshot.
/// </summary>
internal sealed class AdminChanges : IObserver
{
    private readonly Dictionary<string, (LogIndex From, Predicate<MetadataSnapshot> Holds)> _expected = [];
    private readonly Dictionary<int, MetadataSnapshot> _checked = [];

    /// <summary>A change was acknowledged, and must show from this version of the metadata on.</summary>
    public void Expect(string name, LogIndex from, Predicate<MetadataSnapshot> holds)
    {
        _expected[name] = (from, holds);
        _checked.Clear();
    }

    /// <summary>Another change is about to replace this one.</summary>
    public void Forget(string name) => _expected.Remove(name);

    public void OnStep(SimulatedBroker broker)
    {
        if (_expected.Count == 0
            || broker.Life?.Metadata.Snapshot is not { } snapshot
            || ReferenceEquals(snapshot, _checked.GetValueOrDefault(broker.Id)))
        {
            return;
        }

        _checked[broker.Id] = snapshot;
        foreach (var (name, (from, holds)) in _expected)
        {
            if (snapshot.Version >= from && !holds(snapshot))
            {
                throw new ViolationException(
                    nameof(Invariant.AdminChangesHold),
                    $"broker {broker.Id} lacks {name} in version {snapshot.Version}; it was acknowledged at {from}");
            }
        }
    }
}
