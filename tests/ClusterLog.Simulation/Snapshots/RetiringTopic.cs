using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Snapshots;

/// <summary>
/// Takes a topic and its subscriptions from creation through retirement to deletion, and checks
/// <see cref="Invariant.RetiredTopicsServeTheirSubscriptions"/> on every version of the metadata.
/// </summary>
internal sealed class RetiringTopic(World world, SimulatedRandom random, TransactionCalls calls)
{
    public const string FirstName = "events";
    public const string Subscription = "work";

    private MetadataSnapshot _newest = MetadataSnapshot.Empty;
    private Guid _id;
    private bool _isEnding;

    /// <summary>The topic under its current name; null before its creation and after its deletion.</summary>
    public TopicInfo? Current => _newest.Topics.Values.FirstOrDefault(topic => topic.Id == _id);

    public void Observe(MetadataSnapshot snapshot)
    {
        if (snapshot.Version <= _newest.Version)
        {
            return;
        }

        _newest = snapshot;
        foreach (var topic in snapshot.Topics.Values.Where(static topic => topic.Config.IsRetired))
        {
            Require(topic.Id == _id && topic.Name != FirstName, $"the wrong topic is retired, as {topic.Name}");
            Require(!topic.Subscriptions.IsEmpty, $"{topic.Name} has outlived its last subscription");
        }

        if (_id != Guid.Empty && !_isEnding)
        {
            var served = Current?.Partitions[0].Subscriptions ?? [];
            Require(served.Any(static one => one.Name == Subscription), "the subscription has lost its topic");
        }
    }

    public async Task CreateAsync()
    {
        while (_newest.FeatureLevel < FeatureLevel.Streams)
        {
            await calls.PauseAsync(300);
        }

        await CreateTopicAsync(creationId: 1);
        await SubscribeAsync(Subscription, FirstName, new() { FailuresMax = 0 });
        _id = _newest.Topics[FirstName].Id;
    }

    public Task CreateSnapshotAsync(string name) => SubscribeAsync(
        name, Current!.Name, new() { FailuresMax = 0, IsPaused = true, SnapshotExpiresAt = long.MaxValue / 2 });

    public Task DeleteSubscriptionAsync(string name) =>
        ChangeAsync(new DeleteSubscriptionCommand(name), () => !_newest.Subscriptions.ContainsKey(name));

    /// <summary>Retires the topic, and creates another one under the name that this frees.</summary>
    public async Task RetireAsync()
    {
        var retire = new DeleteTopicCommand(FirstName) { Guard = TopicGuard.Of(FirstName, _id), Retires = true };
        await ChangeAsync(retire, () => Current!.Config.IsRetired);
        await CreateTopicAsync(creationId: 2);
        Require(
            _newest.Topics[FirstName].Subscriptions.All(static one => one.Name != Subscription),
            "the new topic feeds the old subscription");
    }

    /// <summary>Deletes the subscriptions until the topic is gone. A late retry can bring a snapshot back.</summary>
    public async Task DeleteAsync()
    {
        _isEnding = true;
        while (Current is { } topic)
        {
            await DeleteSubscriptionAsync(topic.Subscriptions[random.Next(topic.Subscriptions.Length)].Name);
        }

        Require(_newest.Topics.ContainsKey(FirstName), "the new topic was deleted with the retired one");
    }

    private static void Require(bool condition, string message) =>
        TransactionHistory.Require(condition, Invariant.RetiredTopicsServeTheirSubscriptions, message);

    private Task CreateTopicAsync(long creationId) => ChangeAsync(
        new CreateTopicCommand(FirstName, 1, 3, creationId, [])
        {
            Config = TopicConfigText.Parse([new("cleanup", "acked")]),
        },
        () => _newest.Topics.ContainsKey(FirstName));

    private Task SubscribeAsync(string name, string topic, SubscriptionSettings settings) => ChangeAsync(
        new CreateSubscriptionCommand(name, topic, 1, [], settings), () => _newest.Subscriptions.ContainsKey(name));

    private async Task ChangeAsync(MetadataCommand command, Func<bool> isDone)
    {
        for (; !isDone(); await calls.PauseAsync(300))
        {
            var target = random.Next(1, world.Brokers.Count + 1);
            world.Clients.Call(target, (broker, _) => Propose(broker.Life!), static () => { });
        }

        async void Propose(BrokerLife life)
        {
            try
            {
                await (isDone() ? Task.CompletedTask : life.MetadataService.ProposeAsync(command, default));
            }
            catch (BrokerException error)
            {
                world.Trace.Note($"client: {command.GetType().Name} failed: {error.Message}");
            }
        }
    }
}
