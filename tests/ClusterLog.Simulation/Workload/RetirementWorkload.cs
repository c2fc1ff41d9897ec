using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world in which queues are created, filled with records that die, and deleted in every way before their
/// letters are stored. Each name is used again at once. Checks <see cref="Invariant.OwedLettersArrive"/> and
/// <see cref="Invariant.UsedQueuesDoNotExpire"/>.
/// </summary>
internal sealed class RetirementWorkload : IWorkload
{
    public const string Name = "retirement";

    private const string Letters = "letters";
    private const int NameCount = 3;
    private const long IdleMs = 1_000;

    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private readonly HashSet<long> _owed = [];
    private readonly HashSet<long> _arrived = [];
    private readonly Dictionary<LogIndex, (long Version, long SeenAt)> _uses = [];
    private MetadataSnapshot _newest = MetadataSnapshot.Empty;
    private string? _missing = "the queues are still in use";
    private long _nextNumber;
    private long _nextId = 10;
    private long _lettersRead;

    private RetirementWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
    }

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new RetirementWorkload(world));

    public async void Start(World world)
    {
        await UntilAsync(
            () => _newest.Topics.ContainsKey(Letters), Propose(new CreateTopicCommand(Letters, 1, 3, 1, [])));
        await Task.WhenAll(Enumerable.Range(0, NameCount).Select(number => UseNameAsync($"queue-{number}")));
        while ((_missing = FindLeftOver()) is not null)
        {
            _calls.SendLate(Letters, ReadLettersAsync);
            await _calls.PauseAsync(300);
        }
    }

    public void OnStep(SimulatedBroker broker)
    {
        if (broker.Life is not { } life)
        {
            return;
        }

        life.Sessions.Start();
        if (life.Metadata.Snapshot.Version > _newest.Version)
        {
            var before = _newest;
            _newest = life.Metadata.Snapshot;
            CheckUses(before);
        }
    }

    public string? MissingForLiveness(World world) => _missing;

    private static Func<BrokerLife, Task> Propose(MetadataCommand command) =>
        life => life.MetadataService.ProposeAsync(command, default);

    private static void Require(bool condition, string text) =>
        TransactionHistory.Require(condition, Invariant.OwedLettersArrive, text);

    private async Task UseNameAsync(string name)
    {
        do
        {
            var queue = await CreateAsync(name, (QueueEnd)_random.Next(1, 5));
            for (var steps = _random.Next(2, 8); steps > 0 && Exists(queue); steps--)
            {
                await _calls.SendAsync(name, at => ProduceAsync(at, queue));
                await _calls.SendAsync(name, at => RejectAsync(at, queue));
            }

            await DeleteAsync(queue);
            if (queue.Info.Settings.AwaitsLetterTopic)
            {
                await GiveLetterTopicAsync(queue.Info.Id);
            }

            _calls.SendLate(Letters, ReadLettersAsync);
        }
        while (!_world.IsHealed);
    }

    private async Task<Queue> CreateAsync(string name, QueueEnd end)
    {
        var id = ++_nextId;
        var hasLetterTopic = _random.Chance(750);
        var settings = new SubscriptionSettings
        {
            DeadLetterTopic = hasLetterTopic ? Letters : "",
            LetterRefusal = hasLetterTopic ? LetterRefusal.None : LetterRefusal.Denied,
            Policy = new(
                DeadLettersDiscards: hasLetterTopic ? true : null,
                IdleMs: end == QueueEnd.IdleTimeout ? IdleMs : null,
                AutoDeletes: end == QueueEnd.AutoDelete ? true : null),
        };
        var role = end == QueueEnd.Disconnect ? AttachmentRole.Owner : AttachmentRole.Consumer;
        var attachment = new Attachment(name, id, role, Attachment.TimeoutMsMax);
        CatalogChange[] changes = end == QueueEnd.IdleTimeout ? [] : [CatalogChange.Put(attachment.ToEntry())];
        var create = new CreateQueueCommand(new(name, 1, 3, id, []), new(name, name, id, [], settings), changes);

        // A late retry of an earlier creation can have brought its queue back.
        await UntilAsync(
            () => _newest.Subscriptions.GetValueOrDefault(name)?.CreationId == id,
            life => Propose(_newest.Subscriptions.GetValueOrDefault(name) is { } old && old.CreationId < id
                ? new DeleteQueueCommand(name, old.Id, IfIdle: false)
                : create)(life));
        var created = _newest.Subscriptions[name];
        return new(created, _newest.Topics[name].Partitions[0].Group, end, attachment);
    }

    private async Task DeleteAsync(Queue queue)
    {
        var (name, id) = (queue.Info.Name, queue.Info.Id);
        if (queue.End == QueueEnd.IdleTimeout)
        {
            // Uses that come about when the controller finds the queue idle race with its deletion.
            for (var uses = _random.Next(4); uses > 0 && Exists(queue); uses--)
            {
                await _world.Delay((IdleMs + _random.Between(0, 600)) * WorldSettings.Millisecond);
                AtAnyBroker(life => TouchAsync(life, queue));
            }

            await UntilAsync(() => !Exists(queue), static _ => Task.CompletedTask);
        }
        else if (queue.End == QueueEnd.Request)
        {
            queue.IsBeingDeleted = true;
            await UntilAsync(() => !Exists(queue), async life =>
            {
                var snapshot = life.Metadata.Snapshot;
                if (snapshot.Subscriptions.GetValueOrDefault(name) is { } known && known.Id == id)
                {
                    var retires = await life.Services.Shared.RetiredQueues.MustRetireAsync(snapshot, known, default);
                    await Propose(new DeleteQueueCommand(name, id, IfIdle: false) { Retires = retires })(life);
                }
            });
        }
        else
        {
            var detach = new AttachQueueCommand(id, (queue.Attachment with { Role = AttachmentRole.None }).ToEntry());
            await UntilAsync(() => !Exists(queue), Propose(detach));
        }
    }

    /// <summary>The controller has had time to look at the retired queue, and must have kept its letters.</summary>
    private async Task GiveLetterTopicAsync(LogIndex id)
    {
        await _world.Delay(IdleMs * WorldSettings.Millisecond);
        if (FindParking() is { Name: var name })
        {
            var change = SubscriptionSettingsText.ParseChange(
                name, [new(SubscriptionSetting.DeadLetterTopic, Letters)]);
            await UntilAsync(() => FindParking() is null, Propose(new AlterSubscriptionCommand(name, change)));
        }

        SubscriptionInfo? FindParking() =>
            _newest.Subscriptions.Values.FirstOrDefault(queue => queue.Id == id && queue.Settings.AwaitsLetterTopic);
    }

    private static Task<long> TouchAsync(BrokerLife life, Queue queue)
    {
        var touch = new Attachment(queue.Info.Name, Id: 0, AttachmentRole.None, TimeoutMs: 0);
        return new QueueService(life.Services.Shared).AttachAsync(new SimulatedRequest(life), touch, 0, timeoutMs: 0);
    }

    private async Task<bool> ProduceAsync(TransactionRequests at, Queue queue)
    {
        if (at.Partition.Group != queue.Group)
        {
            return false;
        }

        using var builder = new RecordBatchBuilder();
        var now = at.Life.Time.GetUtcNow().ToUnixTimeMilliseconds();
        List<long> expiring = [];
        for (var left = _random.Next(1, 12); left > 0; left--)
        {
            var (number, expires) = (_nextNumber++, _random.Chance(500));
            var delivery = new DeliveryAttributes { ExpiresAt = expires ? now + _random.Next(5_000) : 0 };
            builder.Append(now, "key"u8.ToArray(), BitConverter.GetBytes(number), delivery: delivery);
            expiring.AddRange(expires ? [number] : []);
        }

        await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false);

        // Whoever deletes a queue gives up the records that have not died yet.
        if (queue.End != QueueEnd.Request && Exists(queue) && !queue.Info.Settings.AwaitsLetterTopic)
        {
            _owed.UnionWith(expiring);
        }

        return true;
    }

    /// <summary>Leaves some leases behind, which outlast the world.</summary>
    private async Task<bool> RejectAsync(TransactionRequests at, Queue queue)
    {
        if (at.Partition.Group != queue.Group)
        {
            return false;
        }

        var (leases, records) = await at.ReceiveAsync(
            at.NewReceive(_random.Next(1, 8), (int)SubscriptionSettings.DurationMsMax));
        var rejected = leases.FindAll(_ => _random.Chance(800));
        var work = at.Life.NewSettle(
            at.Partition,
            queue.Info,
            rejected.ConvertAll(
                lease => new SettledItem(lease.First, lease.Count, lease.Token, SettleVerb.Reject, 0, "")));
        at.Life.Post(at.Partition.Group, work);
        var errors = await work.Answer;
        foreach (var lease in rejected.Where((_, index) => errors[index] == ErrorCode.None))
        {
            if (Exists(queue) && !queue.IsBeingDeleted)
            {
                _owed.UnionWith(Enumerable.Range(0, lease.Count).Select(index => records[lease.First + index].Number));
            }
        }

        return true;
    }

    private async Task<bool> ReadLettersAsync(TransactionRequests at)
    {
        var (_, end, letters) = await at.FetchAsync(_lettersRead);
        foreach (var (_, letter) in letters.Where(letter => letter.Key >= _lettersRead))
        {
            Require(_arrived.Add(letter.Number), $"record {letter.Number} is dead-lettered twice");
        }

        _lettersRead = Math.Max(_lettersRead, end);
        return true;
    }

    private void CheckUses(MetadataSnapshot before)
    {
        foreach (var queue in _newest.Subscriptions.Values)
        {
            var use = _uses.GetValueOrDefault(queue.Id);
            if (QueueUse.IsAfter(_newest, queue.Name, use.Version))
            {
                _uses[queue.Id] = ((long)_newest.Version.Value, _world.Now);
            }
            else if (queue.Settings.RetiredBy == QueueEnd.IdleTimeout && !before.Subscriptions.ContainsKey(queue.Name))
            {
                // Half of the timeout allows for clocks that run fast.
                TransactionHistory.Require(
                    use.Version == 0 || _world.Now - use.SeenAt > IdleMs / 2 * WorldSettings.Millisecond,
                    Invariant.UsedQueuesDoNotExpire,
                    $"{queue.FormerName} has expired just after its use at version {use.Version}");
            }
        }
    }

    private string? FindLeftOver()
    {
        if (_newest.Subscriptions.Values.FirstOrDefault(static queue => queue.Settings.IsRetired) is { } retired)
        {
            return $"{retired.Name} is not deleted";
        }

        var group = _newest.Topics[Letters].Partitions[0].Group;
        if (Faults.Leaders.Find(_world, group) is not { IsReadyToServe: true } leader
            || _lettersRead < leader.Log.NextOffset)
        {
            return "the letters are not read";
        }

        Require(_owed.IsSubsetOf(_arrived), $"no letter for the records {string.Join(", ", _owed.Except(_arrived))}");
        return null;
    }

    private bool Exists(Queue queue) => _newest.Subscriptions.GetValueOrDefault(queue.Info.Name)?.Id == queue.Info.Id;

    private async Task UntilAsync(Func<bool> isDone, Func<BrokerLife, Task> request)
    {
        while (!isDone())
        {
            AtAnyBroker(life => isDone() ? Task.CompletedTask : request(life));
            await _calls.PauseAsync(200);
        }
    }

    private void AtAnyBroker(Func<BrokerLife, Task> request)
    {
        _world.Clients.Call(_random.Next(1, _world.Brokers.Count + 1), Serve, static () => { });

        async void Serve(SimulatedBroker broker, ClientCall call)
        {
            var life = broker.Life!;
            try
            {
                await request(life);
            }
            catch (Exception error)
                when (error is BrokerException || (error is OperationCanceledException && life.IsDead))
            {
                _world.Trace.Note($"client: retirement: {error.Message}");
            }
        }
    }

    private sealed record Queue(SubscriptionInfo Info, GroupId Group, QueueEnd End, Attachment Attachment)
    {
        /// <summary>A reject from then on may come after the broker has looked for letters.</summary>
        public bool IsBeingDeleted { get; set; }
    }
}
