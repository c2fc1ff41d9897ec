using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>
/// Members that join, vanish, restart and subscribe otherwise, topics that come and go, plans that come late, answers that are lost and
/// heartbeats that arrive long after later ones: no partition is ever with two members that the group knows, and once it is quiet each
/// is where it belongs.
/// </summary>
public sealed class RandomGroupsTests
{
    private const int Steps = 400;

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Run_OfAnyEvents_NeverHasTwoConsumersOfAPartition(int seed)
    {
        var run = new Run(seed);
        for (var step = 0; step < Steps; step++)
        {
            run.Step();
        }

        run.Calm();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Run_WithSafeguards_StartsEveryAddedPartitionAtItsStart(int seed)
    {
        var run = new Run(seed) { Level = FeatureLevel.Safeguards };
        for (var step = 0; step < Steps; step++)
        {
            run.Step();
        }

        run.Calm();
    }

    public static TheoryData<int> Seeds() => [.. Enumerable.Range(1, 40)];

    private sealed class Run(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly GroupScript _script = new();
        private readonly List<ModelMember> _members = [];
        private readonly List<(ModelMember Member, Heartbeat Heartbeat)> _heartbeats = [];
        private readonly List<(ModelMember Member, MemberAssignment Answer)> _answers = [];
        private readonly List<PlanCommand> _plans = [];
        private readonly Dictionary<(string, int), long> _grants = [];
        private readonly Dictionary<(string, long), long> _topics = [];
        private readonly Dictionary<string, long> _seen = [];
        private readonly Dictionary<GroupTopic, (int Count, int? FirstAdded)> _firstPlans = [];
        private bool _isCalm;
        private int _lives;

        public int Level
        {
            get => _script.Topics.Snapshot.FeatureLevel;
            init => _script.Topics.SetLevel(value);
        }

        // Marking added partitions relies on the coordinator's rule that a group has one plan in flight.
        private bool MayPlan => Group is not null && (Level < FeatureLevel.Safeguards || _plans.Count == 0);

        private ConsumerGroup? Group => _script.Table.Groups.GetValueOrDefault("g");

        public void Step()
        {
            switch (_random.Next(20))
            {
                case 0:
                    Begin(new ModelMember($"m{++_lives}", _random.Next(2) == 0 ? "" : $"i{_random.Next(3)}"));
                    break;
                case 1 when Pick(_members) is { } member:
                    member.IsGone = _random.Next(2) == 0;
                    Beat(member);
                    break;
                case 2 when Group is { Members.Count: > 0 } group:
                    // A session has ended, whether its member lives or not.
                    _script.Leave(Pick([.. group.Members.Keys.Order()])!);
                    break;
                case 3:
                    ChangeTopics();
                    break;
                case 4 or 5 when MayPlan && _script.MakePlan() is { } plan:
                    _plans.Add(plan);
                    break;
                case 6 or 7 when Take(_plans) is { } plan:
                    _script.Apply(plan);
                    break;
                case 8 when Pick(_members) is { Finishing.Count: > 0 } member:
                    member.Finish(Pick([.. member.Finishing.Order()]));
                    break;
                case 9 when Pick(_members) is { Consuming.Count: > 0 } member:
                    Commit(member);
                    break;
                case >= 10 and < 13 when Pick(_members) is { } member:
                    Beat(member);
                    break;
                case >= 13 and < 17 when _heartbeats.Count > 0:
                    var (sender, heartbeat) = Take(_heartbeats);
                    Arrive(sender, heartbeat, isLost: _random.Next(4) == 0);
                    break;
                case >= 17 when _answers.Count > 0:
                    var (receiver, answer) = Take(_answers);
                    receiver.Hear(answer);
                    break;
                default:
                    break;
            }

            Check();
        }

        /// <summary>All that is under way arrives, and every member does what it is told.</summary>
        public void Calm()
        {
            _isCalm = true;
            for (var round = 0; round < 20; round++)
            {
                foreach (var member in _members.Where(static member => !member.IsGone).ToArray())
                {
                    foreach (var partition in member.Finishing.ToArray())
                    {
                        member.Finish(partition);
                    }

                    Beat(member);
                }

                for (; _heartbeats.Count > 0; _heartbeats.RemoveAt(0))
                {
                    Arrive(_heartbeats[0].Member, _heartbeats[0].Heartbeat, isLost: false);
                }

                if (Group is not null && _script.MakePlan() is { } plan)
                {
                    _script.Apply(plan);
                }

                _answers.ForEach(static arrived => arrived.Member.Hear(arrived.Answer));
                _answers.Clear();
                if (Group is { } group && group.Members.Keys.Except(_members.Where(static member => !member.IsGone).Select(static member => member.Id)).ToArray() is { Length: > 0 } silent)
                {
                    _script.Leave(silent);
                }

                Check();
            }

            if (Group is { Members.Count: > 0 } settled)
            {
                Assert.Equal(GroupState.Stable, settled.State);
                Assert.Null(_script.MakePlan());
                foreach (var partition in settled.Topics.Values.SelectMany(static topic => topic.Partitions.Take(topic.PlannedCount)))
                {
                    Assert.NotNull(partition.Owner);
                    var owner = _members.Single(member => member.Id == partition.Owner.Info.Id);
                    Assert.Equal(partition.GrantedAt, owner.Consuming[(partition.Topic.Name, partition.Number)]);
                }
            }
        }

        private void Begin(ModelMember member)
        {
            _members.Add(member);
            Beat(member);
        }

        private void Beat(ModelMember member)
        {
            var topics = _random.Next(4) switch { 0 => "t", 1 => "u", _ => "t u" };
            var info = Group?.Members.GetValueOrDefault(member.Id)?.Info;
            info = info is not null && (_isCalm || _random.Next(10) > 0)
                ? info
                : new MemberInfo(member.Id, member.Instance, "c", "h", "", 10_000, Subscription.Of(topics.Split(' '), ""));
            _heartbeats.Add((member, member.Beat(info)));
        }

        /// <summary>What the coordinator does with a heartbeat, without the waits.</summary>
        private void Arrive(ModelMember sender, Heartbeat heartbeat, bool isLost)
        {
            var id = heartbeat.Member.Id;
            if (Group?.Members.ContainsKey(id) != true && heartbeat.Epoch > 0)
            {
                sender.IsGone |= !isLost;
                return;
            }

            if (heartbeat.Epoch < _seen.GetValueOrDefault(id))
            {
                return;
            }

            _seen[id] = heartbeat.Epoch;
            if (Group?.Members.GetValueOrDefault(id)?.Info.DiffersFrom(heartbeat.Member) != false
                && _script.Apply(new JoinCommand("g", heartbeat.Member, _script.Now++, _script.Limits)).Error != ErrorCode.None)
            {
                sender.IsGone |= !isLost;
                return;
            }

            var member = Group!.Members[id];
            var owned = heartbeat.Owned.SelectMany(static topic => topic.Partitions.Select(partition => (topic.Topic, partition))).ToHashSet();
            var released = member.Held.Where(held => heartbeat.IsWithout(held, owned)).ToArray();
            if (released.Length > 0)
            {
                _script.Apply(new ReleaseCommand("g", [.. released.Select(static held => (held.Topic.Name, held.Number, held.GrantedAt))]));
            }

            if (!isLost)
            {
                _answers.Add((sender, _script.AnswerOf(id)));
            }
        }

        private void Commit(ModelMember member)
        {
            var ((topic, partition), epoch) = member.Consuming.OrderBy(static owned => owned.Key).ElementAt(_random.Next(member.Consuming.Count));
            var known = Group?.FindPartition(topic, partition);
            var result = _script.Apply(new CommitCommand(
                "g", member.Id, _script.Now++, _script.Limits, [new(topic, known?.Topic.CreatedAt ?? 1, partition, epoch, epoch, "")]));
            var isKept = result.Error == ErrorCode.None && result.Partitions[0] == ErrorCode.None;
            Assert.Equal(known?.Owner?.Info.Id == member.Id && known.GrantedAt == epoch, isKept);
        }

        private void ChangeTopics()
        {
            var name = _random.Next(2) == 0 ? "t" : "u";
            if (!_script.Topics.Snapshot.Topics.TryGetValue(name, out var known) || _random.Next(4) == 0)
            {
                _script.Topics.Set(name, _random.Next(1, 8), isNew: true);
            }
            else if (_random.Next(2) == 0)
            {
                _script.Topics.Set(name, known.Partitions.Length + 1);
            }
            else
            {
                _script.Topics.Delete(name);
            }
        }

        /// <summary>What a topic gains after its first plan is marked, the mark never moves, and lower feature levels have none.</summary>
        private void CheckAddedPartitions()
        {
            foreach (var topic in Group?.Topics.Values ?? [])
            {
                _firstPlans.TryAdd(topic, (topic.Partitions.Count, topic.FirstAdded));
                var first = _firstPlans[topic];
                var expected = Level < FeatureLevel.Safeguards ? null : first.FirstAdded ?? (topic.Partitions.Count > first.Count ? first.Count : null);
                Assert.Equal(expected, topic.FirstAdded);
            }
        }

        private void Check()
        {
            CheckAddedPartitions();
            foreach (var partition in Group?.Topics.Values.SelectMany(static topic => topic.Partitions) ?? [])
            {
                var key = (partition.Topic.Name, partition.Number);
                if (partition.Owner is not null)
                {
                    Assert.True(partition.GrantedAt >= _grants.GetValueOrDefault(key), $"seed {seed}: {key} was granted by a lower epoch");
                    _grants[key] = partition.GrantedAt;
                }

                // Of those that the group knows: who was taken for gone may go on for a while, but commits nothing. And of this topic:
                // what there was of an earlier one of its name is nobody's.
                var since = _topics.GetValueOrDefault((partition.Topic.Name, partition.Topic.CreatedAt), _script.Index);
                _topics[(partition.Topic.Name, partition.Topic.CreatedAt)] = since;
                var consumers = _members.Where(member => Group!.Members.ContainsKey(member.Id)
                    && member.Consuming.TryGetValue(key, out var epoch)
                    && epoch >= since).ToArray();
                Assert.True(consumers.Length <= 1, $"seed {seed}: {key} is with {string.Join(", ", consumers.Select(static member => member.Id))}");
                Assert.All(consumers, consumer => Assert.Equal(consumer.Id, partition.Owner?.Info.Id));
            }
        }

        private T? Pick<T>(List<T> from) => from.Count == 0 ? default : from[_random.Next(from.Count)];

        private T? Take<T>(List<T> from)
        {
            if (from.Count == 0)
            {
                return default;
            }

            var at = _random.Next(from.Count);
            var taken = from[at];
            from.RemoveAt(at);
            return taken;
        }
    }
}
