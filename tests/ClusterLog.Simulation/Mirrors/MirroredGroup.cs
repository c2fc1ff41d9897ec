using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>
/// Copies a group's offset, with resets and late copies, until a consumer commits here. Checks
/// <see cref="Invariant.CopiedOffsetsKeepTheirOrder"/>. A copy's number stands for the time at which it was chosen.
/// </summary>
internal sealed class MirroredGroup(TransactionCalls calls, SimulatedRandom random)
{
    private const string Group = "g";
    private const string Topic = MirrorWorkload.Topic;

    // A topic that is newer than any metadata is never dropped as deleted.
    private const long CreatedAt = long.MaxValue;

    private readonly List<long> _copies = [0];
    private readonly Dictionary<LogIndex, Stored?> _storedByEntry = [];
    private (LogIndex Entry, Stored? Value) _newest;
    private long? _local;

    public bool HasCommitted { get; private set; }

    /// <summary>Sends the source's next offset, and an earlier one again, as a deposed controller does.</summary>
    public async Task CopyAsync()
    {
        _copies.Add(random.Chance(150) ? _copies[^1] / 2 : _copies[^1] + random.Next(1, 10));
        var (newest, earlier) = (_copies.Count - 1, random.Next(1, _copies.Count));
        calls.SendLate(InternalTopics.Groups, at => ProposeAsync(at, machine => Copy(machine, earlier)));
        await calls.SendAsync(InternalTopics.Groups, at => ProposeAsync(at, machine => Copy(machine, newest)));
    }

    /// <summary>One attempt of a consumer here. Its offset may be below or above the copied ones.</summary>
    public async Task CommitAsync()
    {
        _local ??= random.Between(0, (2 * _copies[^1]) + 1);
        CommittedOffset offset = new(Topic, CreatedAt, 0, 0, _local.Value, "");
        var (error, _) = await calls.SendAsync(InternalTopics.Groups, at => ProposeAsync(
            at, machine => new CommitCommand(Group, "", machine.UnixNow, machine.Limits, [offset])));
        HasCommitted |= error == ErrorCode.None;
    }

    /// <summary>Checks a replica's applied state.</summary>
    public void Check(GroupCoordinator replica)
    {
        var entry = replica.Replica.Applied;
        var found = replica.Groups.GetValueOrDefault(Group)?.FindPartition(Topic, 0);
        Stored? stored = found is null ? null : new(found.Offset, found.IsCopied, found.CommittedAt);
        if (!_storedByEntry.TryAdd(entry, stored))
        {
            Require(_storedByEntry[entry] == stored, "replicas disagree", stored);
            return;
        }

        var isKnown = stored is not { } one || one.Offset == (one.IsCopied ? _copies[(int)one.At] : _local);
        Require(isKnown, "neither the link nor a consumer stored this offset", stored);
        if (entry > _newest.Entry)
        {
            var isInOrder = _newest.Value is not { } before
                || stored is { IsCopied: false }
                || (before.IsCopied && stored?.At >= before.At);
            Require(isInOrder, "a newer offset was replaced", stored);
            _newest = (entry, stored);
        }
    }

    private static Task<GroupResult> ProposeAsync(TransactionRequests at, Func<GroupCoordinator, GroupCommand> command)
    {
        var work = new KafkaGroupWork<GroupResult>(
            at.Partition, (self, machine) => self.Propose(command(machine), static result => result))
        {
            DeadlineMilliseconds = at.Deadline,
        };
        at.Life.Post(at.Partition.Group, work);
        return work.Answer;
    }

    private CopyOffsetsCommand Copy(GroupCoordinator machine, int number)
    {
        CopiedOffset offset = new(Topic, CreatedAt, 0, _copies[number], _copies[number], "");
        return new(new(Group, IsPaused: false, ChosenAt: number, [offset]), machine.UnixNow, machine.Limits);
    }

    private void Require(bool condition, string problem, Stored? stored)
    {
        if (!condition)
        {
            throw new ViolationException(
                $"{Invariant.CopiedOffsetsKeepTheirOrder}", $"{problem}: found {stored} after {_newest.Value}");
        }
    }

    private readonly record struct Stored(long Offset, bool IsCopied, long At);
}
